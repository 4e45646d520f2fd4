package io.quorumlog.command.stream.reply;

import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Completion;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.PendingReplies;
import io.quorumlog.command.ReplicatedLog;
import io.quorumlog.command.writer.DeferredReply;
import io.quorumlog.stream.StreamWriter;

/** The pipelined replies to commands that change streams. Only {@link #refuse} allocates. */
public enum WriteReply implements Completion {
    /** The details are the ID. */
    ID,
    /** The first detail is the number. */
    INTEGER,
    /** The same, for a command that was split into several batches, of which the first ones may be committed. */
    INTEGER_OF_PARTS,
    OK;

    public static final String UNCERTAIN =
            "UNCERTAIN leadership was lost before the change was committed: it may or may not have taken effect";

    /** Queues this reply, which is sent when the entry at {@code index} is committed. */
    public Outcome queue(final long index, final long first, final long second, final CommandContext context) {
        context.pending().add(this, index, context.log().term());
        context.pending().addDetails(first, second);
        return Outcome.TAKEN;
    }

    /** Stores the selected stream, and queues this reply. */
    public Outcome store(final long value, final CommandContext context) {
        final StreamWriter writer = context.log().streams().writer();
        writer.store();
        return queue(writer.endBatch(), value, 0, context);
    }

    /** Queues the reply 0 to a command that changed nothing. */
    public static Outcome unchanged(final CommandContext context) {
        final ReplicatedLog log = context.log();
        context.pending().add(Unchanged.ZERO, log.requestRead(), log.term());
        context.pending().addDetails(log.lastIndex(), 0);
        return Outcome.TAKEN;
    }

    /** Sends an error that depends on a stream's state, once that state is committed and known to be current. */
    public static Outcome refuse(final String error, final CommandContext context) {
        return DeferredReply.read(replies -> replies.error(error), context);
    }

    @Override
    public boolean complete(final PendingReplies slot, final CommandContext context) {
        final PendingReplies.Fate fate = slot.fate(context);
        if (fate == PendingReplies.Fate.COMMITTED) {
            write(slot, context);
        } else if (fate == PendingReplies.Fate.REPLACED && this != INTEGER_OF_PARTS) {
            context.replies().notLeader(context.log());
        } else if (fate != PendingReplies.Fate.OPEN) {
            context.replies().error(UNCERTAIN);
        }
        return fate != PendingReplies.Fate.OPEN;
    }

    private void write(final PendingReplies slot, final CommandContext context) {
        switch (this) {
            case ID -> {
                IdText.write(context.output(), slot.firstDetail(), slot.secondDetail());
                context.countMessage();
            }
            case INTEGER, INTEGER_OF_PARTS -> context.replies().integer(slot.firstDetail());
            case OK -> context.replies().ok();
        }
    }

    /** The slot's number is that of a read, and its first detail the log's last index at the time. */
    private enum Unchanged implements Completion {
        ZERO;

        @Override
        public boolean complete(final PendingReplies slot, final CommandContext context) {
            final ReplicatedLog log = context.log();
            if (!slot.isInLeadersTerm(log)) {
                context.replies().notLeader(log);
            } else if (log.confirmedRead() >= slot.number() && log.commitIndex() >= slot.firstDetail()) {
                context.replies().integer(0);
            } else {
                return false;
            }
            return true;
        }
    }
}
