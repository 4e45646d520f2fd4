package io.quorumlog.stream.queue;

import io.quorumlog.codec.text.RuleText.Mode;
import io.quorumlog.stream.ScheduleRows.LastRun;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingState;
import io.quorumlog.stream.index.StreamId;
import org.agrona.DirectBuffer;

/** Decides whether a recurring message skips a run. It does so only if the last run stands in for it in every group of the target. */
final class RunOverlap {
    private final Streams streams;
    private final Groups groups;
    private final ScheduleSlice slice;

    RunOverlap(final Streams streams, final ScheduleSlice slice) {
        this.streams = streams;
        this.slice = slice;
        groups = streams.groups();
    }

    /** It may select the target, and wait for the disk. */
    boolean skips(final Mode mode, final LastRun last, final DirectBuffer target) {
        return mode != Mode.EVERY_RUN
                && streams.select(target, 0, target.capacity())
                && streams.row().number == last.streamNumber()
                && groups.hasAny()
                && isOpenInAllGroups(last.id(), mode)
                && streams.tree().contains(last.id());
    }

    private boolean isOpenInAllGroups(final StreamId run, final Mode mode) {
        groups.updateOutages();
        for (boolean has = groups.first(); has; has = groups.next()) {
            slice.onGroupExamined();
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
