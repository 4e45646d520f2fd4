package io.quorumlog.command.writer;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Errors;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.ReplicatedLog;
import io.quorumlog.command.Replies;
import io.quorumlog.command.Transaction;
import io.quorumlog.writer.RunSearch;
import io.quorumlog.writer.Writers;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The appends of a transaction: their conditions, their writer, and their consecutive entries. */
public final class BatchAppends {
    private BatchAppends() {}

    /** The error for an append command with invalid arguments; null if it can be queued. */
    public static @Nullable String syntax(final Command command, final Request request) {
        final String error = hasWriter(command)
                ? WriterChecks.syntax(request, request.argumentAsLong(1), request.argumentAsLong(2))
                : null;
        final int last = command.payloadArgument() - 1;
        return error == null && hasCondition(command) && request.argumentAsLong(last) == Request.NOT_A_NUMBER
                ? Errors.notInRange("last", request, last, 0, Long.MAX_VALUE)
                : error;
    }

    /** Returns false if the append must wait for memory. */
    public static boolean queue(final Command command, final Request request, final CommandContext context) {
        final int payload = command.payloadArgument();
        return context.transaction()
                .add(
                        hasWriter(command) ? request.argumentAsLong(1) : 0,
                        hasWriter(command) ? request.argumentAsLong(2) : 0,
                        hasCondition(command) ? request.argumentAsLong(payload - 1) : Transaction.UNCONDITIONAL,
                        request.buffer(),
                        request.argumentOffset(payload),
                        request.argumentLength(payload),
                        context.log().nowNs());
    }

    private static boolean hasWriter(final Command command) {
        return command == Command.APPENDONCE || command == Command.APPENDIFONCE;
    }

    private static boolean hasCondition(final Command command) {
        return command == Command.APPENDIF || command == Command.APPENDIFONCE;
    }

    /** Handles an EXEC whose appends are a repeat, or can't be made now. Returns null if they can. */
    public static @Nullable Outcome refusal(final CommandContext context) {
        // The user's permissions may have changed since the appends were queued.
        final String denial = context.auth().refusal(Command.APPEND, 2);
        if (denial != null) {
            return context.fail(denial);
        }
        final Transaction transaction = context.transaction();
        final ReplicatedLog log = context.log();
        final long writer = transaction.writer();
        final long firstSeq = transaction.firstSeq();
        final Outcome refusal = writer == 0
                ? WriterChecks.leader("MULTI", context)
                : WriterChecks.append("MULTI", writer, firstSeq, context);
        if (refusal != null) {
            return refusal;
        }
        if (writer != 0 && firstSeq <= log.writers().lastSeq()) {
            return transaction.hasCommands() ? refuseRepeat(writer, firstSeq, context) : repeat(transaction, context);
        }
        if (transaction.condition() != Transaction.UNCONDITIONAL && transaction.condition() != log.lastClientIndex()) {
            return DeferredReply.error("CONFLICT last is " + log.lastClientIndex(), writer, firstSeq, context);
        }
        return null;
    }

    /** The log does not hold the replies to the other commands. */
    private static Outcome refuseRepeat(final long writer, final long firstSeq, final CommandContext context) {
        final String error = "EXECABORT number " + firstSeq + " of this writer is used, so nothing was executed now;"
                + " OUTCOME tells whether an earlier attempt was committed";
        return DeferredReply.error(error, writer, firstSeq, context);
    }

    /** Answers an EXEC that runs nothing because of the table's state, once that is committed and known to be current. */
    public static Outcome refuse(final Consumer<Replies> reply, final CommandContext context) {
        final Transaction transaction = context.transaction();
        return DeferredReply.read(reply, transaction.writer(), transaction.firstSeq(), context);
    }

    /** The client has been told to repeat a transaction. The writer is 0 if it has none. */
    public static void onRefused(final long writer, final long firstSeq, final CommandContext context) {
        WriterChecks.refused(writer, firstSeq, context);
    }

    /** An upper bound on the changes of the writer's row. */
    public static int effectBytes(final Transaction transaction) {
        return transaction.writer() == 0 ? 0 : transaction.appends() * Writers.EFFECT_BYTES;
    }

    /** Appends and answers a transaction that has only appends. */
    public static Outcome append(final CommandContext context) {
        final Transaction transaction = context.transaction();
        final ReplicatedLog log = context.log();
        final int count = transaction.appends();
        if (!log.proposer().reserve(count, transaction.payloadBytes(), effectBytes(transaction))) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        appendReserved(true, context);
        return IndexReply.APPENDED.queue(log.lastIndex(), count, transaction.writer(), transaction.firstSeq(), context);
    }

    /** Appends the entries. {@code endsReservation} is false if other entries or changes follow. */
    public static void appendReserved(final boolean endsReservation, final CommandContext context) {
        final Transaction transaction = context.transaction();
        final ReplicatedLog log = context.log();
        if (transaction.writer() != 0) {
            log.writers().select(transaction.writer()); // Changes to streams may have moved its row.
        }
        transaction.forEachAppend((seq, payload, offset, length, isLast) -> {
            if (seq != 0) {
                log.writers().record(seq);
            }
            log.proposer().appendInBatch(payload, offset, length, isLast && endsReservation);
        });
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
        final long lastIndex = last + transaction.appends() - 1 - transaction.lastSeqPosition();
        if (first == RunSearch.SKIPPED
                || lastIndex > context.log().lastClientIndex()
                || last == RunSearch.SKIPPED
                || last - first != transaction.lastSeqPosition() - transaction.firstSeqPosition()) {
            final String error = "EXECABORT the writer's last number is " + lastUsed + ", but numbers " + firstSeq
                    + " to " + transaction.lastSeq() + " were not appended as this batch; nothing was appended now";
            return DeferredReply.error(error, writer, firstSeq, context);
        }
        return IndexReply.REPEATED.queue(lastIndex, transaction.appends(), writer, firstSeq, context);
    }
}
