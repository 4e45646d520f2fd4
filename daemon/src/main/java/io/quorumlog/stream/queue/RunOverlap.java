package io.quorumlog.stream.queue;

import io.quorumlog.codec.text.RuleText.Mode;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.ScheduleRows.LastRun;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.TableRoom;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingState;
import io.quorumlog.stream.index.StreamId;
import org.agrona.DirectBuffer;

/**
 * Decides whether a recurring message skips a run. It does so only if the last run stands in for it in every group of
 * the target.
 *
 * <p>The key's row names the last run, which is looked up when the next one is due, so deliveries and acknowledgments
 * do no extra work.
 */
final class RunOverlap {
    private final Streams streams;
    private final Groups groups;
    private final Runnable onGroupExamined;

    RunOverlap(final Streams streams, final Runnable onGroupExamined) {
        this.streams = streams;
        this.onGroupExamined = onGroupExamined;
        groups = streams.groups();
    }

    /** It may wait for the disk. */
    boolean skips(final Mode mode, final LastRun last, final DirectBuffer target) {
        return mode != Mode.EVERY_RUN && streams.keepingSelection(() -> isOpenIn(target, last, mode));
    }

    private boolean isOpenIn(final DirectBuffer target, final LastRun last, final Mode mode) {
        return streams.select(target, 0, target.capacity())
                && streams.row().number == last.streamNumber()
                && groups.hasAny()
                && isOpenInAllGroups(last.id(), mode)
                && streams.tree().contains(last.id());
    }

    /** The rule's rows with a new last run. A rule without a mode keeps that in case it gets one, but does not fill the table for it. */
    ScheduleRows.Entry afterRun(final ScheduleRows.Entry rule, final MessageCopy run) {
        final boolean hasRoom = rule.lastRun() != null || streams.room().has(TableRoom.Use.SCHEDULED_MESSAGE);
        return hasRoom ? rule.withLastRun(run.asLastRun()) : rule;
    }

    private boolean isOpenInAllGroups(final StreamId run, final Mode mode) {
        groups.updateOutages();
        for (boolean has = groups.first(); has; has = groups.next()) {
            onGroupExamined.run();
            if (!isOpen(run, mode)) {
                return false;
            }
        }
        return true;
    }

    private boolean isOpen(final StreamId run, final Mode mode) {
        final PendingState state = groups.stateOf(run);
        if (state == null) {
            return run.compare(groups.row().lastId()) > 0;
        }
        return switch (state) {
            case READY, WAITING_FOR_KEY -> true;
            case IN_FLIGHT, DELAYED, RETRYING -> mode == Mode.SKIP_IF_UNFINISHED;
            // No worker will finish it, so it would silence the rule for good.
            case EXHAUSTED -> false;
        };
    }
}
