package io.quorumlog.command.writer;

import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Completion;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.PendingReplies;
import io.quorumlog.command.Replies;

/**
 * The reply to a writer's append or to EXEC: an index, or an array of consecutive ones. The slot's number is the last index.
 * Its details are the writer together with the array's length, and the first sequence number.
 */
enum IndexReply implements Completion {
    APPENDED {
        @Override
        public boolean complete(final PendingReplies slot, final CommandContext context) {
            switch (slot.fate(context)) {
                case COMMITTED -> {
                    writeIndexes(slot, context.replies());
                    context.node().traffic().countAppends(Math.max(1, arrayLength(slot)));
                    return true;
                }
                case REPLACED -> context.replies().notLeader(context.log());
                case TRIMMED, UNCERTAIN ->
                    context.replies().error(writer(slot) != 0 ? REPEAT_IT : uncertainBatch(slot));
                case OPEN -> {
                    return false;
                }
            }
            WriterChecks.refused(writer(slot), slot.secondDetail(), context);
            return true;
        }
    },

    /** The first attempt may be of an earlier term, and uncommitted. The slot's term is that of the repeat. */
    REPEATED {
        @Override
        public boolean complete(final PendingReplies slot, final CommandContext context) {
            if (!slot.isInLeadersTerm(context.log())) {
                context.replies().notLeader(context.log());
                WriterChecks.refused(writer(slot), slot.secondDetail(), context);
            } else if (context.log().commitIndex() >= slot.number()) {
                writeIndexes(slot, context.replies());
            } else {
                return false;
            }
            return true;
        }
    };

    /** As the array's length: the reply is a single integer. */
    static final int NO_ARRAY = 0;

    static final String REPEAT_IT =
            "UNCERTAIN leadership was lost before this was committed: it may or may not take effect; repeat the request";

    private static final int LENGTH_BITS = 10;

    /** Queues this reply. A slot must be free. */
    Outcome queue(
            final long lastIndex,
            final int arrayLength,
            final long writer,
            final long firstSeq,
            final CommandContext context) {
        context.pending().add(this, lastIndex, context.log().term());
        context.pending().addDetails(writer << LENGTH_BITS | arrayLength, firstSeq);
        return Outcome.TAKEN;
    }

    private static long writer(final PendingReplies slot) {
        return slot.firstDetail() >>> LENGTH_BITS;
    }

    private static int arrayLength(final PendingReplies slot) {
        return (int) slot.firstDetail() & ((1 << LENGTH_BITS) - 1);
    }

    private static void writeIndexes(final PendingReplies slot, final Replies replies) {
        final int length = arrayLength(slot);
        if (length != NO_ARRAY) {
            replies.arrayHeader(length);
            for (int before = length - 1; before > 0; before--) {
                replies.integer(slot.number() - before);
            }
        }
        replies.integer(slot.number());
    }

    private static String uncertainBatch(final PendingReplies slot) {
        return "UNCERTAIN leadership was lost before entries " + (slot.number() - arrayLength(slot) + 1) + " to "
                + slot.number() + " of term " + slot.term()
                + " were committed: all or none of them are in the log; read those indexes before you retry";
    }
}
