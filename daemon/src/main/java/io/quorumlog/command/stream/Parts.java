package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.Progress;
import io.quorumlog.command.ReplicatedLog;
import io.quorumlog.command.stream.reply.WriteReply;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a connection's XACK, XDEL, DEL or XGROUP DELCONSUMER. One whose effects exceed a batch runs in parts, one per
 * iteration, and only each part is atomic.
 */
final class Parts implements Progress {
    /** Where the next part starts; 0 before the first one. */
    int position;

    private long total;
    private long term;
    private int changedParts;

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

    /** Returns null if the next part of a command that searches the table may run. */
    @Nullable
    Outcome begin(final Request request, final CommandContext context) {
        final Outcome uncertain = checkTerm(context);
        return uncertain != null ? uncertain : StreamChecks.search(request, context);
    }

    /** Fails the request if leadership was lost after a change. Before a change, a new term only restarts it. */
    @Nullable
    Outcome checkTerm(final CommandContext context) {
        final ReplicatedLog log = context.log();
        if (hasChanged() && (!log.isLeader() || log.term() != term)) {
            return context.fail(WriteReply.UNCERTAIN);
        }
        if (log.term() != term) {
            position = 0; // Earlier parts may have found nothing because of entries that were replaced since.
        }
        term = log.term();
        return null;
    }

    /** Stores the selected group if it has changed, and ends the part. */
    Outcome endOfGroup(final boolean isChanged, final long count, final boolean isLast, final CommandContext context) {
        if (isChanged) {
            context.log().streams().groups().writer().store();
        }
        return end(isChanged, count, isLast, context);
    }

    /** Ends a part's batch, and after the last part queues the sum of the counts as the reply. */
    Outcome end(final boolean isChanged, final long count, final boolean isLast, final CommandContext context) {
        total += count;
        if (isChanged) {
            changedParts++;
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
