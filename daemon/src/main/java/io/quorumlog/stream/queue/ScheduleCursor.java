package io.quorumlog.stream.queue;

import io.quorumlog.stream.ScheduleKey;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.Streams;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the selected stream's scheduled messages in the order of moving. It hides the rows of canceled ones, which stay for a while. */
public final class ScheduleCursor {
    private final Streams streams;
    private final List<ScheduleRows.Entry> canceled = new ArrayList<>();
    private ScheduleRows.Entry position;
    private int rowsLeft;
    private boolean isAtEnd;

    /** Starts after a row, and examines at most this many. */
    public ScheduleCursor(final Streams streams, final ScheduleRows.Entry after, final int mostRows) {
        this.streams = streams;
        position = after;
        rowsLeft = mostRows;
    }

    /** The message that has a key; null if there is none. */
    public static ScheduleRows.@Nullable Entry holderOf(final ScheduleKey key, final Streams streams) {
        final ScheduleRows.Entry entry = streams.schedules().keys().find(key);
        return entry == null || isCanceled(entry, streams) ? null : entry;
    }

    private static boolean isCanceled(final ScheduleRows.Entry entry, final Streams streams) {
        return !streams.tree().contains(entry.id());
    }

    /** Null at the end, or once it has examined as many rows as it may. */
    public ScheduleRows.@Nullable Entry next() {
        return nextUntil(ScheduleRows.NEVER);
    }

    /** The same, with the end after this time. */
    ScheduleRows.@Nullable Entry nextUntil(final long timeMs) {
        while (rowsLeft-- > 0) {
            final ScheduleRows.Entry next = streams.schedules().after(position);
            if (next == null || next.timeMs() > timeMs) {
                isAtEnd = true;
                return null;
            }
            final boolean isCanceled = isCanceled(next, streams);
            position = next;
            if (!isCanceled) {
                return next;
            }
            canceled.add(next);
        }
        return null;
    }

    /** The last row that it has examined. */
    public ScheduleRows.Entry position() {
        return position;
    }

    public boolean isAtEnd() {
        return isAtEnd;
    }

    /** Deletes the rows that it has hidden, if Raft accepts that now. */
    void dropCanceled() {
        final ScheduleRows schedule = streams.schedules();
        if (!canceled.isEmpty() && schedule.reserve(canceled.size())) {
            canceled.forEach(schedule::remove);
            schedule.store();
        }
    }
}
