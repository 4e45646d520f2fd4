package io.quorumlog.command.writer;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Errors;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.ReplicatedLog;
import io.quorumlog.command.Transaction;
import io.quorumlog.writer.Writers;

/** APPENDONCE and APPENDIFONCE. They are pipelined, and allocate only for an error. */
public final class AppendOnceCommands {
    private AppendOnceCommands() {}

    public static Outcome appendOnce(final Request request, final CommandContext context) {
        return append("APPENDONCE", request, Transaction.UNCONDITIONAL, context);
    }

    public static Outcome appendIfOnce(final Request request, final CommandContext context) {
        final long last = request.argumentAsLong(3);
        return last == Request.NOT_A_NUMBER
                ? context.fail(Errors.notInRange("last", request, 3, 0, Long.MAX_VALUE))
                : append("APPENDIFONCE", request, last, context);
    }

    private static Outcome append(
            final String command, final Request request, final long condition, final CommandContext context) {
        final long writer = request.argumentAsLong(1);
        final long seq = request.argumentAsLong(2);
        final String error = WriterChecks.syntax(request, writer, seq);
        if (error != null) {
            return context.fail(error);
        }
        if (context.pending().isFull()) {
            return Outcome.AFTER_FREE_SLOT;
        }
        final Outcome refusal = WriterChecks.append(command, writer, seq, context);
        if (refusal != null) {
            return refusal;
        }
        final ReplicatedLog log = context.log();
        if (seq <= log.writers().lastSeq()) {
            final long index = WriterChecks.find(seq, context);
            return index > 0
                    ? IndexReply.REPEATED.queue(index, IndexReply.NO_ARRAY, writer, seq, context)
                    : WriterChecks.notFound(index, writer, seq, context);
        }
        if (condition != Transaction.UNCONDITIONAL && condition != log.lastClientIndex()) {
            return DeferredReply.error("CONFLICT last is " + log.lastClientIndex(), writer, seq, context);
        }
        final int payload = request.argumentCount() - 1;
        final int length = request.argumentLength(payload);
        if (!log.proposer().reserve(1, length, Writers.EFFECT_BYTES)) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        log.writers().record(seq);
        final long index =
                log.proposer().appendInBatch(request.buffer(), request.argumentOffset(payload), length, true);
        return IndexReply.APPENDED.queue(index, IndexReply.NO_ARRAY, writer, seq, context);
    }
}
