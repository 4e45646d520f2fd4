package io.quorumlog.command.transaction;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.server.Request;
import io.quorumlog.codec.server.RequestParser;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.ReplicatedLog;
import io.quorumlog.command.Transaction;
import io.quorumlog.command.stream.TransactionConditions;
import io.quorumlog.command.stream.reply.HeldReplies;
import io.quorumlog.command.writer.BatchAppends;
import io.quorumlog.raft.Invariant;
import io.quorumlog.table.StagedBatch;
import io.quorumlog.table.WorkBudget;
import java.util.List;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to run a transaction that has other commands than appends. Their usual handlers run on a {@link StagedBatch}, and
 * reply to {@link HeldReplies}. The draft is appended only if all of them have ended within the limits.
 */
final class TransactionRun {
    private static final int MAX_REPLY_BYTES = 2 * 1024 * 1024;

    /** Each attempt may read this many more nodes than the one before it, whose nodes are in a cache by then. */
    private static final int READS_PER_ATTEMPT = 256;

    private static final int MAX_ATTEMPTS = 8;

    private final CommandContext context;
    private final ReplicatedLog log;
    private final Transaction transaction;
    private final TransactionCommands.Handlers handlers;
    private final StagedBatch draft;

    private final List<@Nullable DirectBuffer> requests;
    private final RequestParser parser = new RequestParser(LogRecord.MAX_PAYLOAD_BYTES);
    private final HeldReplies replies = new HeldReplies();
    private final long lastStep;
    /** Whether a command has run in several parts. */
    private boolean hasParts;

    TransactionRun(final CommandContext context, final TransactionCommands.Handlers handlers) {
        this.context = context;
        this.handlers = handlers;
        log = context.log();
        transaction = context.transaction();
        draft = log.proposer().staged();

        lastStep = log.streams().work().steps() + WorkBudget.MAX_STEPS;
        requests = transaction.requests();
        parser.holdLarge(true);
    }

    Outcome run() {
        if (!log.streams().work().mayRead()) {
            return context.retryIn(1);
        }
        boolean mayChange = transaction.appends() > 0;
        for (final DirectBuffer queued : requests) {
            if (queued != null) {
                final Request request = parse(queued);
                final Outcome refusal = refusal(request);
                if (refusal != null) {
                    return refusal;
                }
                mayChange |= request.command().is(CommandFlag.LEADER_ONLY);
            }
        }
        final int effectBytes = BatchAppends.effectBytes(transaction);
        return draft.open(mayChange, transaction.appends(), transaction.payloadBytes(), effectBytes)
                ? runOnDraft()
                : Outcome.AFTER_APPENDS_RESUME;
    }

    private @Nullable Outcome refusal(final Request request) {
        // The user's permissions may have changed since the command was queued.
        final String denial = context.auth().refusal(request.command(), request.argumentCount());
        if (denial != null) {
            return context.fail(denial);
        }
        final String conflict = TransactionConditions.conflict(request, context);
        return conflict == null
                ? TransactionConditions.diskWait(request, context)
                : BatchAppends.refuse(reply -> reply.error(conflict), context);
    }

    private Outcome runOnDraft() {
        final int extraReads = (transaction.attempts() + 1) * READS_PER_ATTEMPT;
        final CommandContext inner = context.forDraft(replies);
        log.streams().work().addReads(-extraReads);
        final Outcome failure = runAll(inner);
        log.streams().work().addReads(extraReads);
        inner.close();

        if (failure != null) {
            draft.discard();
            return failure;
        }
        final TransactionReply reply = new TransactionReply(replies, requests.size(), inner.draftedMessages(), context);
        if (!reply.takeMemory()) {
            draft.discard();
            return abort("too many long replies are in progress; try again");
        }
        final boolean hasChanges = !draft.isEmpty();
        draft.propose(() -> BatchAppends.appendReserved(false, context));
        return reply.queue(hasChanges);
    }

    /** Returns null if all commands have run. */
    private @Nullable Outcome runAll(final CommandContext inner) {
        inner.replies().arrayHeader(requests.size());
        long appendIndex = log.lastIndex();
        for (final DirectBuffer queued : requests) {
            if (queued == null) {
                inner.replies().integer(++appendIndex);
                continue;
            }
            final Outcome failure = runCommand(parse(queued), inner);
            if (failure != null) {
                return failure;
            }
        }
        return null;
    }

    private @Nullable Outcome runCommand(final Request request, final CommandContext inner) {
        final Command command = request.command();
        final int bytesBefore = replies.bytes();
        Outcome outcome;
        do {
            outcome = handlers.run(command, request, inner);
            inner.onAttempt(outcome == Outcome.TAKEN);
            inner.pending().answer(inner);
            hasParts |= outcome != Outcome.TAKEN;
            final String limit = brokenLimit();
            if (limit != null) {
                return abort(limit);
            }
            if (!log.streams().work().mayRead()) {
                return transaction.countAttempt() < MAX_ATTEMPTS
                        ? retry(context.retryIn(1))
                        : abort("a transaction may read at most " + MAX_ATTEMPTS * READS_PER_ATTEMPT
                                + " index nodes from the disk; nothing was executed");
            }
        } while (pauseNs(outcome, inner) == 1);
        if (outcome == Outcome.AFTER_PAUSE || outcome == Outcome.AFTER_APPENDS_RESUME) {
            return retry(outcome == Outcome.AFTER_PAUSE ? context.retryIn(pauseNs(outcome, inner)) : outcome);
        }
        // Otherwise a full table could keep the acknowledgment of a message, and lose the result of processing it.
        final String limitError = replies.limitError(bytesBefore);
        if (limitError != null) {
            return abort("Transaction discarded because of: " + limitError);
        }
        return outcome == Outcome.TAKEN && inner.pending().isEmpty() && inner.active() == null
                ? null
                : abort("'" + command.lowerCaseName() + "' would have to wait; nothing was executed");
    }

    /** Discarding a draft that can't be undone loads the table again, which stops all stream commands. Once is enough. */
    private Outcome retry(final Outcome wait) {
        return draft.canUndo()
                ? wait
                : abort("a transaction that deletes this many rows cannot wait for the disk; nothing was executed,"
                        + " so send the deletion and the other commands in separate transactions");
    }

    /** A pause of 1 only divides work among iterations. A longer one waits for something else. */
    private long pauseNs(final Outcome outcome, final CommandContext inner) {
        return outcome == Outcome.AFTER_PAUSE ? outcome.deadlineNs(inner) - log.nowNs() : 0;
    }

    private @Nullable String brokenLimit() {
        if (draft.effectBytes() > StagedBatch.MAX_EFFECT_BYTES) {
            return limit("the rows that a transaction changes are", StagedBatch.MAX_EFFECT_BYTES);
        }
        // A single part fits a batch, even if its message is larger than a batch of several.
        if (draft.batchBytes() > StagedBatch.MAX_BATCH_BYTES && (requests.size() > 1 || hasParts)) {
            return limit("the log entries of a transaction are", StagedBatch.MAX_BATCH_BYTES);
        }
        if (replies.bytes() > MAX_REPLY_BYTES) {
            return limit("apart from messages, the replies of a transaction are", MAX_REPLY_BYTES);
        }
        return log.streams().work().steps() > lastStep
                ? "a transaction is limited to " + WorkBudget.MAX_STEPS
                        + " steps of work; nothing was executed, so split it or search less"
                : null;
    }

    private static String limit(final String subject, final int bytes) {
        return subject + " limited to " + bytes / 1024 + " KiB; nothing was executed";
    }

    /** The transaction keeps the reason, so it does not run again if the reply has to wait. */
    private Outcome abort(final String reason) {
        transaction.abort(reason);
        return context.fail("EXECABORT " + reason);
    }

    private Request parse(final DirectBuffer queued) {
        if (parser.parse(queued, 0, queued.capacity()) != RequestParser.Result.REQUEST) {
            throw Invariant.impossible("a queued request is malformed");
        }
        return parser.request();
    }
}
