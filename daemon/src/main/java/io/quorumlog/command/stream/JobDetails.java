package io.quorumlog.command.stream;

import io.quorumlog.request.Replies;
import io.quorumlog.stream.FailureReasons;
import io.quorumlog.stream.RunStarts;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.ConsumerRow;
import io.quorumlog.stream.group.JobKey;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.PendingState;

/** What XINFO JOBS adds to a row of XINFO PENDING, from the leader's memory. */
final class JobDetails {
    static final int VALUES = 2;

    private JobDetails() {}

    /** For the message at the selected group's cursor. */
    static void write(final PendingState state, final Streams streams, final Replies replies) {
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

    private static void writeFailure(final JobKey job, final Streams streams, final Replies replies) {
        final FailureReasons.Note failure = streams.failures().reasons().lastOf(job);
        if (failure == null) {
            replies.nullBulk();
            return;
        }
        final ConsumerRow consumer = streams.groups().consumer();
        final boolean exists = consumer.selectAfter(failure.consumer() - 1) && consumer.number() == failure.consumer();
        replies.arrayHeader(4);
        replies.integer(failure.timeMs());
        replies.integer(failure.attempt());
        replies.bulk(failure.reason().text());
        replies.bulk(exists ? consumer.name() : new byte[0]);
    }
}
