package io.quorumlog.command.transaction;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.server.Request;
import io.quorumlog.codec.server.RequestParser;
import io.quorumlog.command.Admission;
import io.quorumlog.command.ArgumentCursor;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.CommandError;
import io.quorumlog.command.Handler;
import io.quorumlog.command.LogView;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.ReplyPlan;
import io.quorumlog.command.Result;
import io.quorumlog.command.Route;
import io.quorumlog.command.Transaction;
import io.quorumlog.command.Value;
import io.quorumlog.command.reply.BlockingRead;
import io.quorumlog.command.writer.BatchAppends;
import io.quorumlog.raft.Invariant;
import io.quorumlog.table.StagedBatch;
import io.quorumlog.table.WorkBudget;
import java.util.List;
import java.util.function.BiFunction;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to run a transaction that has other commands than appends. Their usual handlers run on a {@link StagedBatch}, and
 * their results are collected. The batch is appended only if all of them have ended within the limits.
 */
final class TransactionRun {
    private static final int MAX_REPLY_BYTES = 2 * 1024 * 1024;

    /** Each attempt may read this many more nodes than the one before it, whose nodes are in a cache by then. */
    private static final int READS_PER_ATTEMPT = 256;

    private static final int MAX_ATTEMPTS = 8;

    private final CommandContext context;
    private final LogView log;
    private final Transaction transaction;
    private final BiFunction<Command, CommandContext, Handler> handlers;
    private final StagedBatch batch;

    private final List<@Nullable DirectBuffer> requests;
    private final RequestParser parser = new RequestParser(LogRecord.MAX_PAYLOAD_BYTES);
    private final ReplyPlan replies;
    private final long lastStep;
    /** Whether a command has run in several parts. */
    private boolean hasParts;

    private int messages;

    TransactionRun(final CommandContext context, final BiFunction<Command, CommandContext, Handler> handlers) {
        this.context = context;
        this.handlers = handlers;
        log = context.log();
        transaction = context.transaction();
        batch = context.proposer().staged();

        lastStep = context.streams().work().steps() + WorkBudget.MAX_STEPS;
        requests = transaction.requests();
        parser.holdLarge(true);
        replies = new ReplyPlan(context);
    }

    Outcome run() {
        if (!context.streams().work().mayRead()) {
            return Outcome.YIELD;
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
        return batch.open(mayChange, transaction.appends(), transaction.payloadBytes(), effectBytes)
                ? runStaged()
                : Outcome.AFTER_APPENDS_RESUME;
    }

    private @Nullable Outcome refusal(final Request request) {
        // The user's permissions may have changed since the command was queued.
        final String denial = context.auth().refusal(request.command(), request.argumentCount());
        if (denial != null) {
            return context.fail(denial);
        }
        final Handler handler = handlers.apply(request.command(), context);
        // An invalid request fails when it runs.
        final String conflict = syntaxError(handler, request) == null ? handler.conflict(request, context) : null;
        if (conflict != null) {
            return TransactionCommands.refuse(reply -> reply.error(conflict), context);
        }
        // Waiting later would discard the batch at every poll, which may reload the table.
        return Admission.awaitsDisk(request.command(), context) ? Outcome.POLL : null;
    }

    private @Nullable String syntaxError(final Handler handler, final Request request) {
        final ArgumentCursor arguments = context.node().arguments(request, 1);
        handler.parse(arguments);
        return arguments.error();
    }

    private Outcome runStaged() {
        final int extraReads = (transaction.attempts() + 1) * READS_PER_ATTEMPT;

        context.streams().work().addReads(-extraReads);
        final Outcome failure = runAll();
        context.streams().work().addReads(extraReads);

        if (failure != null) {
            batch.discard();
            return failure;
        }
        final TransactionReply reply = new TransactionReply(replies, requests.size(), messages, context);
        if (!reply.takeMemory()) {
            batch.discard();
            return abort("too many long replies are in progress; try again");
        }
        final boolean hasChanges = !batch.isEmpty();
        batch.propose(() -> BatchAppends.appendReserved(false, context));
        return reply.queue(hasChanges);
    }

    /** Returns null if all commands have run. */
    private @Nullable Outcome runAll() {
        replies.replies.arrayHeader(requests.size());
        long appendIndex = log.lastIndex();
        for (final DirectBuffer queued : requests) {
            if (queued == null) {
                replies.replies.integer(++appendIndex);
                continue;
            }
            final Outcome failure = runCommand(parse(queued));
            context.request().restart();
            if (failure != null) {
                return failure;
            }
        }
        return null;
    }

    private @Nullable Outcome runCommand(final Request request) {
        Result result;
        do {
            result = attempt(request, context.node().newResult());
            if (result.outcome() == Outcome.TAKEN) {
                collect(result);
            }
            hasParts |= result.outcome() != Outcome.TAKEN;
            final String limit = brokenLimit();
            if (limit != null) {
                return abort(limit);
            }
            if (!context.streams().work().mayRead()) {
                return transaction.countAttempt() < MAX_ATTEMPTS
                        ? retry(Outcome.YIELD)
                        : abort("a transaction may read at most " + MAX_ATTEMPTS * READS_PER_ATTEMPT
                                + " index nodes from the disk; nothing was executed");
            }
        } while (result.outcome() == Outcome.YIELD);
        // Otherwise a full table could keep the acknowledgment of a message, and lose the result of processing it.
        if (result.value() instanceof CommandError error && error.isLimit()) {
            return abort("Transaction discarded because of: " + error.text());
        }
        return result.outcome() == Outcome.TAKEN ? null : retry(result.outcome());
    }

    /** The stages of the pipeline, without admission, which EXEC has passed for all commands. */
    private Result attempt(final Request request, final Result result) {
        final Handler handler = handlers.apply(request.command(), context);
        final String error = syntaxError(handler, request);
        if (error != null) {
            return result.error(error);
        }
        handler.dropCondition();
        if (!handler.prefetch(request, context)) {
            return result.outcome(Outcome.YIELD);
        }
        handler.apply(request, context, result);
        if (handler.route(request) == Route.FRESH_READ || result.value() instanceof BlockingRead.Attempts) {
            context.node().traffic().countRead();
        }
        return result.value() instanceof Result.Blocking blocking ? blocking.poll(result) : result;
    }

    private void collect(final Result result) {
        if (result.value() instanceof ReplyPlan plan) {
            replies.addAll(plan);
        } else {
            result.writeTo(replies.replies);
        }
        messages += result.value() == Value.ADDED_ID ? 1 : 0;
        final String audit = result.audit();
        if (audit != null) {
            batch.unlessDiscarded(() -> context.audit(audit));
        }
    }

    /** Discarding a batch that can't be undone loads the table again, which stops all stream commands. Once is enough. */
    private Outcome retry(final Outcome wait) {
        return batch.canUndo()
                ? wait
                : abort("a transaction that deletes this many rows cannot wait for the disk; nothing was executed,"
                        + " so send the deletion and the other commands in separate transactions");
    }

    private @Nullable String brokenLimit() {
        if (batch.effectBytes() > StagedBatch.MAX_EFFECT_BYTES) {
            return limit("the rows that a transaction changes are", StagedBatch.MAX_EFFECT_BYTES);
        }
        // A single part fits a batch, even if its message is larger than a batch of several.
        if (batch.batchBytes() > StagedBatch.MAX_BATCH_BYTES && (requests.size() > 1 || hasParts)) {
            return limit("the log entries of a transaction are", StagedBatch.MAX_BATCH_BYTES);
        }
        if (replies.bytes() > MAX_REPLY_BYTES) {
            return limit("apart from messages, the replies of a transaction are", MAX_REPLY_BYTES);
        }
        return context.streams().work().steps() > lastStep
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
