package io.quorumlog.command.writer;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Completion;
import io.quorumlog.command.Errors;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.PendingReplies;
import io.quorumlog.command.ReplicatedLog;
import io.quorumlog.command.Transaction;
import io.quorumlog.status.LevelMessages;
import io.quorumlog.writer.RunSearch;
import io.quorumlog.writer.Writers;
import org.jspecify.annotations.Nullable;

/**
 * MULTI, EXEC and DISCARD: an atomic batch of appends. Below its feature level, MULTI is refused, and so is every command
 * until EXEC or DISCARD. Otherwise a library's transaction would fail with its entries in the log.
 */
public final class TransactionCommands {
    private TransactionCommands() {}

    /** The error for a command that may not follow MULTI; null if it is to be queued. */
    public static @Nullable String refusal(final @Nullable Command command, final CommandContext context) {
        if (!context.transaction().isSupported()) {
            return "ERR not executed: transactions are not supported; send EXEC or DISCARD to end the earlier MULTI";
        }
        return command == null || command.payloadArgument() > 0
                ? null
                : "ERR '" + command.lowerCaseName()
                        + "' is not allowed in a transaction, which may contain only APPEND,"
                        + " APPENDIF, APPENDONCE and APPENDIFONCE";
    }

    public static Outcome multi(final CommandContext context) {
        final ReplicatedLog log = context.log();
        // A node with an empty log does not know the level. EXEC will redirect the client, or check it.
        final boolean isSupported = log.nextLevel() >= Level.WRITERS || log.lastIndex() == 0;
        final Outcome outcome = isSupported
                ? Status.OK.send(context)
                : context.fail("ERR transactions are not supported: no command is executed until you send EXEC or"
                        + " DISCARD. " + LevelMessages.needed(log.status(), "MULTI", Level.WRITERS));
        if (outcome == Outcome.TAKEN) {
            context.transaction().begin(isSupported, log.nowNs());
        }
        return outcome;
    }

    /** Queues one of the append commands. */
    public static Outcome queue(final Command command, final Request request, final CommandContext context) {
        final boolean hasWriter = command == Command.APPENDONCE || command == Command.APPENDIFONCE;
        final long writer = hasWriter ? request.argumentAsLong(1) : 0;
        final long seq = hasWriter ? request.argumentAsLong(2) : 0;
        final String error = hasWriter ? WriterChecks.syntax(request, writer, seq) : null;
        if (error != null) {
            return context.fail(error);
        }
        final int payload = command.payloadArgument();
        final boolean hasCondition = command == Command.APPENDIF || command == Command.APPENDIFONCE;
        final long last = hasCondition ? request.argumentAsLong(payload - 1) : Transaction.UNCONDITIONAL;
        if (hasCondition && last == Request.NOT_A_NUMBER) {
            return context.fail(Errors.notInRange("last", request, payload - 1, 0, Long.MAX_VALUE));
        }
        if (context.pending().isFull()) {
            return Outcome.AFTER_FREE_SLOT;
        }
        final boolean isQueued = context.transaction()
                .add(
                        writer,
                        seq,
                        last,
                        request.buffer(),
                        request.argumentOffset(payload),
                        request.argumentLength(payload),
                        context.log().nowNs());
        return isQueued ? Status.QUEUED.send(context) : context.retryIn(WriterChecks.POLL_NS);
    }

    public static Outcome exec(final CommandContext context) {
        if (!context.isInTransaction()) {
            return context.fail("ERR EXEC without MULTI");
        }
        return endIfTaken(context.pending().isFull() ? Outcome.AFTER_FREE_SLOT : run(context), context);
    }

    private static Outcome run(final CommandContext context) {
        final Transaction transaction = context.transaction();
        if (!transaction.isSupported()) {
            return context.fail("EXECABORT transactions are not supported: nothing was executed");
        }
        if (transaction.failure() != null) {
            return context.fail("EXECABORT " + transaction.failure());
        }
        if (transaction.count() == 0) {
            return Status.EMPTY_ARRAY.send(context);
        }
        // The user's permissions may have changed since the appends were queued.
        final String denial = context.auth().refusal(Command.APPEND, 2);
        if (denial != null) {
            return context.fail(denial);
        }
        final ReplicatedLog log = context.log();
        final long writer = transaction.writer();
        final Outcome refusal = writer == 0
                ? WriterChecks.leader("MULTI", context)
                : WriterChecks.append("MULTI", writer, transaction.firstSeq(), context);
        if (refusal != null) {
            return refusal;
        }
        if (writer != 0 && transaction.firstSeq() <= log.writers().lastSeq()) {
            return repeat(transaction, context);
        }
        if (transaction.condition() != Transaction.UNCONDITIONAL && transaction.condition() != log.lastClientIndex()) {
            return DeferredReply.error(
                    "CONFLICT last is " + log.lastClientIndex(), writer, transaction.firstSeq(), context);
        }
        return append(transaction, context);
    }

    private static Outcome append(final Transaction transaction, final CommandContext context) {
        final ReplicatedLog log = context.log();
        final int count = transaction.count();
        final int effectBytes = transaction.writer() == 0 ? 0 : count * Writers.EFFECT_BYTES;
        if (!log.proposer().reserve(count, transaction.payloadBytes(), effectBytes)) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        transaction.forEach((seq, payload, offset, length, isLast) -> {
            if (seq != 0) {
                log.writers().record(seq);
            }
            log.proposer().appendInBatch(payload, offset, length, isLast);
        });
        return IndexReply.APPENDED.queue(log.lastIndex(), count, transaction.writer(), transaction.firstSeq(), context);
    }

    /** Answers a batch whose first number is used. It is a repeat if its last number is as far away in the log. */
    private static Outcome repeat(final Transaction transaction, final CommandContext context) {
        final long writer = transaction.writer();
        final long firstSeq = transaction.firstSeq();
        final long lastUsed = context.log().writers().lastSeq();
        final boolean areAllUsed = transaction.lastSeq() <= lastUsed;
        final long first = areAllUsed ? WriterChecks.find(0, firstSeq, context) : RunSearch.SKIPPED;
        final long last = areAllUsed ? WriterChecks.find(1, transaction.lastSeq(), context) : RunSearch.SKIPPED;
        if (first < 0 || last < 0 || (areAllUsed && first == RunSearch.SKIPPED && last == RunSearch.SKIPPED)) {
            return WriterChecks.notFound(Math.min(first, last), writer, firstSeq, context);
        }
        final long lastIndex = last + transaction.count() - 1 - transaction.lastSeqPosition();
        if (first == RunSearch.SKIPPED
                || lastIndex > context.log().lastClientIndex()
                || last == RunSearch.SKIPPED
                || last - first != transaction.lastSeqPosition() - transaction.firstSeqPosition()) {
            final String error = "EXECABORT the writer's last number is " + lastUsed + ", but numbers " + firstSeq
                    + " to " + transaction.lastSeq() + " were not appended as this batch; nothing was appended now";
            return DeferredReply.error(error, writer, firstSeq, context);
        }
        return IndexReply.REPEATED.queue(lastIndex, transaction.count(), writer, firstSeq, context);
    }

    public static Outcome discard(final CommandContext context) {
        return context.isInTransaction()
                ? endIfTaken(Status.OK.send(context), context)
                : context.fail("ERR DISCARD without MULTI");
    }

    public static Outcome watch(final CommandContext context) {
        return context.fail("ERR WATCH is not supported: use APPENDIF for a conditional append");
    }

    private static Outcome endIfTaken(final Outcome outcome, final CommandContext context) {
        if (outcome == Outcome.TAKEN) {
            context.transaction().end();
        }
        return outcome;
    }

    /** A reply that is known at once. It takes a slot, so that the next batch need not wait for this one's commit. */
    private enum Status implements Completion {
        OK,
        QUEUED,
        EMPTY_ARRAY;

        Outcome send(final CommandContext context) {
            if (context.replyTurn() == Outcome.TAKEN) {
                complete(context.pending(), context);
            } else if (context.pending().isFull()) {
                return Outcome.AFTER_FREE_SLOT;
            } else {
                context.pending().add(this, 0, 0);
            }
            return Outcome.TAKEN;
        }

        @Override
        public boolean complete(final PendingReplies slot, final CommandContext context) {
            switch (this) {
                case OK -> context.replies().ok();
                case QUEUED -> context.replies().queued();
                case EMPTY_ARRAY -> context.replies().arrayHeader(0);
            }
            return true;
        }
    }
}
