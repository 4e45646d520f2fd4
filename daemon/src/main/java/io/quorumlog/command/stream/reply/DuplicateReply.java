package io.quorumlog.command.stream.reply;

import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Completion;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.PendingReplies;
import io.quorumlog.command.ReplicatedLog;
import io.quorumlog.stream.index.StreamId;

/**
 * The pipelined reply to an XADD whose idempotent ID is known. The first attempt may be uncommitted, and of an earlier term,
 * so this waits like a read.
 *
 * @param lastIndex the log's end at the time of the request
 */
public record DuplicateReply(long ms, long sequence, long lastIndex) implements Completion {
    /** A slot must be free. */
    public static Outcome queue(final StreamId id, final CommandContext context) {
        final ReplicatedLog log = context.log();
        final DuplicateReply reply = new DuplicateReply(id.ms(), id.sequence(), log.lastIndex());
        context.pending().add(reply, log.requestRead(), log.term());
        return Outcome.TAKEN;
    }

    @Override
    public boolean complete(final PendingReplies slot, final CommandContext context) {
        final ReplicatedLog log = context.log();
        if (!slot.isInLeadersTerm(log)) {
            context.replies().notLeader(log);
        } else if (log.confirmedRead() >= slot.number() && log.commitIndex() >= lastIndex) {
            IdText.write(context.output(), ms, sequence);
        } else {
            return false;
        }
        return true;
    }
}
