package io.quorumlog.command.stream;

import io.quorumlog.request.Replies;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.failure.Failure;
import io.quorumlog.stream.group.JobKey;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.PendingState;
import io.quorumlog.stream.group.RunStarts;
import org.agrona.concurrent.UnsafeBuffer;

/** What XINFO JOBS adds to a row of XINFO PENDING. */
enum JobDetails {
    SHORT,
    /** The last failure also has its reported limit, and names a consumer that has been deleted. */
    FULL;

    static final int VALUES = 2;

    /** For the message at the selected group's cursor. */
    void write(final PendingState state, final Streams streams, final Replies replies) {
        final JobKey job =
                JobKey.of(streams.groups().row(), streams.groups().pending().id());
        if (state == PendingState.IN_FLIGHT) {
            writeRun(job, streams, replies);
        } else {
            replies.nullBulk();
        }
        writeFailure(job, streams, replies);
    }

    private static void writeRun(final JobKey job, final Streams streams, final Replies replies) {
        final PendingCursor message = streams.groups().pending();
        final RunStarts.Run run =
                new RunStarts.Run(job, message.consumer(), message.deliveries(), message.deliveredMs());
        final RunStarts.Start start = streams.runStarts().startOf(run);
        replies.arrayHeader(2);
        replies.integer(Math.max(0, streams.nowMs() - start.timeMs()));
        replies.integer(start.isExact() ? 1 : 0);
    }

    private void writeFailure(final JobKey job, final Streams streams, final Replies replies) {
        final Failure failure = streams.failures().lastReported(job);
        if (failure == null) {
            replies.nullBulk();
            return;
        }
        final byte[] worker = failure.worker();
        final boolean showsWorker =
                this == FULL || streams.groups().consumer().select(new UnsafeBuffer(worker), 0, worker.length);
        replies.arrayHeader(this == FULL ? 5 : 4);
        replies.integer(failure.endedMs());
        replies.integer(failure.attempt());
        replies.bulk(streams.failures().text(failure, failure.reason()));
        replies.bulk(showsWorker ? worker : new byte[0]);
        if (this == FULL) {
            replies.integer(failure.limit());
        }
    }
}
