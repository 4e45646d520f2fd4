package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.Progress;
import io.quorumlog.command.ReplicatedLog;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a connection's XACK or XGROUP DELCONSUMER. One whose effects exceed a batch runs in parts, one per
 * iteration, and only each part is atomic.
 */
final class Parts implements Progress {
    /** Where the next part starts; 0 before the first one. */
    int position;

    private long total;
    private long term;
    private int changedParts;

    private Parts() {}

    static Parts of(final CommandContext context) {
        return context.progress(Parts.class, unused -> new Parts());
    }

    @Override
    public void reset() {
        position = 0;
        total = 0;
        changedParts = 0;
    }

    boolean hasChanged() {
        return changedParts > 0;
    }

    /** Returns null if the next part may run. */
    @Nullable
    Outcome begin(final Request request, final CommandContext context) {
        final ReplicatedLog log = context.log();
        if (hasChanged() && (!log.isLeader() || log.term() != term)) {
            return context.fail(WriteReply.UNCERTAIN);
        }
        if (log.term() != term) {
            position = 0; // Earlier parts may have found nothing because of entries that were replaced since.
        }
        term = log.term();
        return StreamChecks.search(request, context);
    }

    /** Ends a part's batch, and after the last part queues the sum of the counts as the reply. */
    Outcome end(final boolean isChanged, final long count, final boolean isLast, final CommandContext context) {
        total += count;
        if (isChanged) {
            changedParts++;
            context.log().streams().groups().writer().store();
            context.log().streams().writer().endBatch();
        }
        if (!isLast) {
            return context.retryIn(1);
        }
        if (!hasChanged()) {
            return WriteReply.unchanged(context);
        }
        final WriteReply reply = changedParts == 1 && isChanged ? WriteReply.INTEGER : WriteReply.INTEGER_OF_PARTS;
        return reply.queue(context.log().lastIndex(), total, 0, context);
    }
}
