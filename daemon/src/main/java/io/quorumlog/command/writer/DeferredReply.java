package io.quorumlog.command.writer;

import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Completion;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.PendingReplies;
import io.quorumlog.command.ReplicatedLog;
import io.quorumlog.command.Replies;
import java.util.function.Consumer;

/**
 * A reply that the leader has derived from its table, which includes uncommitted entries. It is sent once those are
 * committed. It waits for all earlier replies, so a connection holds at most one.
 */
public final class DeferredReply {
    private DeferredReply() {}

    /** Sends a reply to a request that changed nothing, after a majority has also confirmed that no newer leader exists. */
    public static Outcome read(final Consumer<Replies> reply, final CommandContext context) {
        return read(reply, 0, 0, context);
    }

    /** Like {@link #read}, for an append that failed. The writer is 0 if it has none. */
    static Outcome error(final String error, final long writer, final long seq, final CommandContext context) {
        return read(replies -> replies.error(error), writer, seq, context);
    }

    static Outcome read(
            final Consumer<Replies> reply, final long writer, final long seq, final CommandContext context) {
        final Outcome turn = context.replyTurn();
        if (turn == Outcome.TAKEN) {
            final ReplicatedLog log = context.log();
            context.pending().add(new Read(reply, log.lastIndex(), writer, seq), log.requestRead(), log.term());
        }
        return turn;
    }

    /** Sends the reply to a request whose change is the log's last entry. No earlier request may be pending. */
    static Outcome write(final Consumer<Replies> reply, final CommandContext context) {
        context.pending()
                .add(new Write(reply), context.log().lastIndex(), context.log().term());
        return Outcome.TAKEN;
    }

    private record Read(Consumer<Replies> reply, long lastIndex, long writer, long seq) implements Completion {
        @Override
        public boolean complete(final PendingReplies slot, final CommandContext context) {
            final ReplicatedLog log = context.log();
            if (!slot.isInLeadersTerm(log)) {
                context.replies().notLeader(log);
                WriterChecks.refused(writer, seq, context);
            } else if (log.confirmedRead() >= slot.number() && log.commitIndex() >= lastIndex) {
                reply.accept(context.replies());
            } else {
                return false;
            }
            return true;
        }
    }

    private record Write(Consumer<Replies> reply) implements Completion {
        @Override
        public boolean complete(final PendingReplies slot, final CommandContext context) {
            switch (slot.fate(context)) {
                case COMMITTED -> reply.accept(context.replies());
                case REPLACED -> context.replies().notLeader(context.log());
                case TRIMMED, UNCERTAIN -> context.replies().error(IndexReply.REPEAT_IT);
                case OPEN -> {
                    return false;
                }
            }
            return true;
        }
    }
}
