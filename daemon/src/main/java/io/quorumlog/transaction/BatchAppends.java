package io.quorumlog.transaction;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.LogView;
import io.quorumlog.connection.WriterChecks;
import io.quorumlog.connection.reply.IndexReply;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Await;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Result;
import io.quorumlog.writer.RunSearch;
import io.quorumlog.writer.Writers;
import org.jspecify.annotations.Nullable;

/** The appends of a transaction: their conditions, their writer, and their consecutive entries. */
final class BatchAppends {
    private BatchAppends() {}

    /** The error for an append command with invalid arguments; null if it can be queued. */
    static @Nullable String syntax(final Command command, final ArgumentCursor arguments) {
        if (hasWriter(command)) {
            WriterChecks.id(arguments);
            WriterChecks.seq(arguments);
        }
        if (hasCondition(command)) {
            arguments.number("last", 0, Long.MAX_VALUE);
        }
        return arguments.error();
    }

    /** Queues an append. Returns false if it must wait for memory. */
    static boolean queue(final Command command, final Request request, final CommandContext context) {
        final int payload = command.payloadArgument();
        return Transaction.of(context)
                .add(
                        hasWriter(command) ? request.argumentAsLong(1) : 0,
                        hasWriter(command) ? request.argumentAsLong(2) : 0,
                        hasCondition(command) ? request.argumentAsLong(payload - 1) : Transaction.UNCONDITIONAL,
                        request.buffer(),
                        request.argumentOffset(payload),
                        request.argumentLength(payload),
                        context.consensus().nowNs());
    }

    private static boolean hasWriter(final Command command) {
        return command == Command.APPENDONCE || command == Command.APPENDIFONCE;
    }

    private static boolean hasCondition(final Command command) {
        return command == Command.APPENDIF || command == Command.APPENDIFONCE;
    }

    /** Returns the result of an EXEC whose appends are a repeat or can't be made now; null if they can be made. */
    static @Nullable Result refusal(final CommandContext context, final Result result) {
        final Transaction transaction = Transaction.of(context);
        final LogView log = context.log();
        final long writer = transaction.writer();
        final long firstSeq = transaction.firstSeq();
        if (writer != 0 && !context.writers().isReady()) {
            return result.outcome(Outcome.POLL_TABLE);
        }
        if (writer != 0 && !WriterChecks.select(writer, firstSeq, context, result)) {
            return result;
        }
        if (writer != 0 && firstSeq <= context.writers().lastSeq()) {
            return transaction.hasCommands() ? refuseRepeat(firstSeq, result) : repeat(transaction, context, result);
        }
        if (transaction.condition() != Transaction.UNCONDITIONAL && transaction.condition() != log.lastClientIndex()) {
            return result.error("CONFLICT last is " + log.lastClientIndex());
        }
        if (context.consensus().awaitsDisk(DiskUse.DELIVERIES, context.request().arrivedNs())) {
            return result.outcome(Outcome.POLL_SPACE);
        }
        final String noRoom = context.consensus().diskError(DiskUse.DELIVERIES, 0);
        return noRoom == null ? null : result.error(noRoom).atOnce();
    }

    /** Refuses a repeated transaction that has other commands than appends, because the log does not hold their replies. */
    private static Result refuseRepeat(final long firstSeq, final Result result) {
        final String error = "EXECABORT number " + firstSeq + " of this writer is used, so nothing was executed now;"
                + " OUTCOME tells whether an earlier attempt was committed";
        return result.error(error);
    }

    /** An upper bound on the encoded size of the changes to the writer's row. */
    static int effectBytes(final Transaction transaction) {
        return transaction.writer() == 0 ? 0 : transaction.appends() * Writers.EFFECT_BYTES;
    }

    /** Appends and answers a transaction that has only appends. */
    static Result append(final CommandContext context, final Result result) {
        final Transaction transaction = Transaction.of(context);
        final int count = transaction.appends();
        if (!context.proposer().reserve(count, transaction.payloadBytes(), effectBytes(transaction))) {
            return result.changed(false);
        }
        appendReserved(true, context);
        return IndexReply.APPENDED
                .of(count, transaction.writer(), transaction.firstSeq(), result)
                .changes(1);
    }

    /** Appends the entries. {@code endsReservation} is false if other entries or changes follow. */
    static void appendReserved(final boolean endsReservation, final CommandContext context) {
        final Transaction transaction = Transaction.of(context);
        if (transaction.writer() != 0) {
            context.writers().select(transaction.writer()); // Changes to streams may have moved its row.
        }
        transaction.forEachAppend((seq, payload, offset, length, isLast) -> {
            if (seq != 0) {
                context.writers().record(seq);
            }
            context.proposer().appendInBatch(payload, offset, length, isLast && endsReservation);
        });
    }

    /**
     * Answers a batch whose first sequence number is already used. It is a repeat if its first and last numbers are as
     * far apart in the log as in the batch.
     */
    private static Result repeat(final Transaction transaction, final CommandContext context, final Result result) {
        final long writer = transaction.writer();
        final long firstSeq = transaction.firstSeq();
        final long lastUsed = context.writers().lastSeq();
        final boolean areAllUsed = transaction.lastSeq() <= lastUsed;
        final long first = areAllUsed ? WriterChecks.find(0, firstSeq, context) : RunSearch.SKIPPED;
        final long last = areAllUsed ? WriterChecks.find(1, transaction.lastSeq(), context) : RunSearch.SKIPPED;
        if (first < 0 || last < 0 || (areAllUsed && first == RunSearch.SKIPPED && last == RunSearch.SKIPPED)) {
            return WriterChecks.notFound(Math.min(first, last), firstSeq, context, result);
        }
        final long lastIndex = last + transaction.appends() - 1 - transaction.lastSeqPosition();
        if (first == RunSearch.SKIPPED
                || lastIndex > context.log().lastClientIndex()
                || last == RunSearch.SKIPPED
                || last - first != transaction.lastSeqPosition() - transaction.firstSeqPosition()) {
            final String error = "EXECABORT the writer's last number is " + lastUsed + ", but numbers " + firstSeq
                    + " to " + transaction.lastSeq() + " were not appended as this batch; nothing was appended now";
            return result.error(error);
        }
        return IndexReply.REPEATED
                .of(transaction.appends(), writer, firstSeq, result)
                .after(Await.EARLIER_ENTRY, lastIndex);
    }
}
