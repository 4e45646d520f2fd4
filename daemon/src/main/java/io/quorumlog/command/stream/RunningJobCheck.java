package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.stream.JobSettings;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.PendingState;
import io.quorumlog.stream.index.Prefetcher;
import io.quorumlog.stream.index.StreamId;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Refuses an XACK or XACKDEL that names a running tracked job, because the job would end without an outcome. It checks all IDs before the
 * request's first part. It allocates only for a queue with JOBS.
 */
final class RunningJobCheck {
    /** Verifying this much of a message takes about one step of the work budget. */
    private static final int BYTES_PER_STEP = 16;

    private final OwnerCheck owner;
    private @Nullable CommandError refusal;

    RunningJobCheck(final OwnerCheck owner) {
        this.owner = owner;
    }

    /** What {@link #prefetch} has found. It aborts a transaction, or the job's follow-ups would be stored without its end. */
    @Nullable
    CommandError refusal() {
        return refusal;
    }

    /** Checks the IDs between two positions. Returns false to continue in the next iteration. */
    boolean prefetch(final Request request, final int from, final int to, final Call call) {
        refusal = null;
        final Streams streams = call.streams();
        if (streams.jobs().count() == 0 || call.parts().position() > 0 || !selectTrackedGroup(request, streams)) {
            return true;
        }
        final Prefetcher progress = call.parts().prefetcher();
        final ArgumentCursor ids = call.arguments(request, from + progress.done());
        final long endOfSlice = streams.work().endOfSlice();
        final StreamId id = new StreamId();
        // The command itself reports an invalid ID.
        while (ids.position() < to && ids.acceptId(id)) {
            if (isRunning(id, streams.groups()) && isTracked(id, streams)) {
                refusal = CommandError.aborting("ERR message " + id + " is a running tracked job, which "
                        + request.command() + " would leave without an outcome; nothing was acknowledged, so report"
                        + " its success with XJOBDONE, or drop it with XJOBCANCEL");
                break;
            }
            progress.advance();
            if (ids.position() < to
                    && (!streams.work().mayRead() || streams.work().steps() >= endOfSlice)) {
                return false;
            }
        }
        progress.reset(); // A request that has to wait is checked again.
        return true;
    }

    private static boolean selectTrackedGroup(final Request request, final Streams streams) {
        final JobSettings jobs =
                Lookups.select(request, 1, streams) ? streams.jobSettings().get() : null;
        return jobs != null
                && Lookups.selectGroup(request, 2, streams)
                && Arrays.equals(jobs.group().byteArray(), request.argumentBytes(2));
    }

    /** A slow worker may still be running a job that has timed out. Only a purge may drop that, and each purge pauses the group. */
    private boolean isRunning(final StreamId id, final Groups groups) {
        if (owner.isGiven()) {
            return groups.writer().isPendingFor(owner.consumer(groups), id);
        }
        final PendingState state = groups.stateOf(id);
        if (state == PendingState.RETRYING) {
            return !groups.row().isPaused() && groups.writer().consumerOfPending() != PendingCursor.RELEASED;
        }
        return state == PendingState.IN_FLIGHT || state == PendingState.EXHAUSTED;
    }

    private static boolean isTracked(final StreamId id, final Streams streams) {
        final long index = streams.tree().indexOf(id);
        if (index == 0) {
            return false;
        }
        final DirectBuffer fields = streams.reader().fields(index, id);
        streams.work().addSteps(fields.capacity() / BYTES_PER_STEP);
        final long queue = streams.row().number;
        return streams.jobs().ofMessage(queue, queue, id, fields) != null;
    }
}
