package io.quorumlog.command.transaction;

import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Completion;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.PendingReplies;
import io.quorumlog.command.ReplicatedLog;
import io.quorumlog.command.ReplyOutput;
import io.quorumlog.command.reply.PlannedReply;
import io.quorumlog.command.stream.reply.HeldReplies;
import io.quorumlog.command.writer.BatchAppends;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Sends a transaction's replies once its batch is committed. A transaction that changed nothing is a read: it waits for the
 * commit of the log's end, and until a majority has confirmed the leader.
 *
 * <p>Short replies take only a slot, so transactions can be pipelined. Others hold up the connection, and count as a read's
 * memory.
 */
final class TransactionReply implements Completion {
    private static final String UNCERTAIN = "UNCERTAIN leadership was lost before the transaction was committed:"
            + " it has taken effect either completely or not at all";

    /** Enough for an ID. Each pipelined command has taken a slot for its QUEUED, so the slots bound these bytes. */
    private static final int SHORT_BYTES_PER_COMMAND = 32;

    private static final byte[] NO_TEXT = {};

    private final CommandContext context;
    private final int appends;
    private final int messages;
    private final long writer;
    private final long firstSeq;
    private final @Nullable PlannedReply longReply;
    private final int replyBytes;
    private final byte[] text;

    /** The end of the log that a transaction without changes has seen; 0 for one with changes. */
    private long readIndex;

    TransactionReply(final HeldReplies replies, final int commands, final int messages, final CommandContext context) {
        this.context = context;
        this.messages = messages;
        appends = context.transaction().appends();
        writer = context.transaction().writer();
        firstSeq = context.transaction().firstSeq();
        final boolean isShort = !replies.hasMessages()
                && replies.bytes() <= Math.min(ReplyOutput.MAX_CLAIM_BYTES, commands * SHORT_BYTES_PER_COMMAND);
        text = isShort ? replies.text() : NO_TEXT;
        longReply = isShort ? null : replies.finish(context);
        replyBytes = replies.bytes();
    }

    /** Returns false if there is no memory for the replies. Otherwise {@link #queue} must follow. */
    boolean takeMemory() {
        return longReply == null || longReply.hold(replyBytes);
    }

    /** A slot must be free. */
    Outcome queue(final boolean hasChanges) {
        final ReplicatedLog log = context.log();
        readIndex = hasChanges ? 0 : log.lastIndex();
        context.pending().add(this, hasChanges ? log.lastIndex() : log.requestRead(), log.term());
        return longReply == null ? Outcome.TAKEN : context.continueWith(longReply);
    }

    @Override
    public boolean complete(final PendingReplies slot, final CommandContext unused) {
        final PendingReplies.Fate fate = readIndex == 0 ? slot.fate(context) : fateOfRead(slot);
        switch (fate) {
            case COMMITTED -> count();
            case REPLACED -> context.replies().notLeader(context.log());
            case TRIMMED, UNCERTAIN -> context.replies().error(UNCERTAIN);
            case OPEN -> {
                return false;
            }
        }
        final boolean isCommitted = fate == PendingReplies.Fate.COMMITTED;
        if (!isCommitted) {
            BatchAppends.onRefused(writer, firstSeq, context);
        }
        if (longReply != null && isCommitted) {
            longReply.startWriting();
        } else if (longReply != null) {
            longReply.cancel();
        } else if (isCommitted) {
            context.replies().bytes(new UnsafeBuffer(text), 0, text.length);
        }
        return true;
    }

    private void count() {
        context.node().traffic().countAppends(appends);
        for (int i = 0; i < messages; i++) {
            context.countMessage();
        }
    }

    private PendingReplies.Fate fateOfRead(final PendingReplies slot) {
        final ReplicatedLog log = context.log();
        if (!slot.isInLeadersTerm(log)) {
            return PendingReplies.Fate.REPLACED;
        }
        return log.confirmedRead() >= slot.number() && log.commitIndex() >= readIndex
                ? PendingReplies.Fate.COMMITTED
                : PendingReplies.Fate.OPEN;
    }
}
