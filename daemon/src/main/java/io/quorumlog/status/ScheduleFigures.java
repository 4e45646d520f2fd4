package io.quorumlog.status;

import org.jspecify.annotations.NullMarked;

/**
 * The streams with a SCHEDULE, all together.
 *
 * @param messages those that have yet to move
 * @param errors messages that stay, because they have no valid time, or are too big for their target
 * @param overdueMs how late the most overdue message is
 * @param overdueStream the stream of that message, as in {@link GroupLags#text}
 */
@NullMarked
public record ScheduleFigures(long messages, long limit, long errors, long overdueMs, String overdueStream) {
    public static final ScheduleFigures NONE = new ScheduleFigures(0, 0, 0, 0, "");
}
