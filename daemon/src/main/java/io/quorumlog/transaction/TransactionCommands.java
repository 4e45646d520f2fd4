package io.quorumlog.transaction;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.Admission;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.reply.ReplyStage;
import io.quorumlog.request.Await;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Replies;
import io.quorumlog.request.Result;
import io.quorumlog.request.Route;
import io.quorumlog.request.Value;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** MULTI, EXEC and DISCARD. */
final class TransactionCommands {

    private TransactionCommands() {}

    /** The error for a command that may not follow MULTI; null if it is to be queued. */
    static @Nullable String refusal(final @Nullable Command command) {
        return command == null || command.is(CommandFlag.QUEUED_IN_MULTI)
                ? null
                : "ERR '" + command.lowerCaseName()
                        + "' is not allowed in a transaction, which is for appends and for stream and key commands";
    }

    static Outcome multi(final Transaction transaction, final CommandContext context) {
        final Outcome outcome = send(Value.OK, context);
        if (outcome == Outcome.TAKEN) {
            final boolean mayAppend = context.auth().permission().implies(Permission.APPEND);
            transaction.begin(mayAppend, context.consensus().nowNs());
        }
        return outcome;
    }

    static Outcome queue(final Command command, final Request request, final CommandContext context) {
        final boolean isAppend = command.payloadArgument() > 0;
        final String error =
                isAppend ? BatchAppends.syntax(command, context.node().arguments(request, 1)) : null;
        if (error != null) {
            return context.fail(error);
        }
        if (context.pending().isFull()) {
            return Outcome.AFTER_FREE_SLOT;
        }
        final boolean isQueued = isAppend
                ? BatchAppends.queue(command, request, context)
                : Transaction.of(context)
                        .addCommand(request, context.consensus().nowNs());
        return isQueued ? send(Value.QUEUED, context) : Outcome.POLL_SPACE;
    }

    static Outcome exec(final CommandContext context, final BiFunction<Command, CommandContext, Handler> handlers) {
        if (!context.isInTransaction()) {
            return context.fail("ERR EXEC without MULTI");
        }
        return endIfTaken(context.pending().isFull() ? Outcome.AFTER_FREE_SLOT : run(context, handlers), context);
    }

    private static Outcome run(
            final CommandContext context, final BiFunction<Command, CommandContext, Handler> handlers) {
        final Transaction transaction = Transaction.of(context);
        context.proposer().staged().discardIfStale();
        final TransactionRun unfinished = transaction.run();
        if (unfinished != null) {
            return unfinished.resume();
        }
        if (transaction.failure() != null) {
            return context.fail("EXECABORT " + transaction.failure());
        }
        final String smallLimit = transaction.smallLimit();
        final String obstacle = smallLimit != null && context.consensus().knowsWhatIsCommitted()
                ? context.consensus().largeBatchObstacle()
                : null;
        if (obstacle != null) {
            return context.fail("EXECABORT " + smallLimit + "; " + obstacle);
        }
        final boolean isStaged = transaction.hasCommands() || smallLimit != null;
        Outcome refusal = transaction.appends() == 0 ? null : admitAppends(context);
        if (refusal == null && (isStaged || !transaction.watched().isEmpty())) {
            refusal = Admission.leader(Command.EXEC, context);
        }
        if (refusal != null) {
            return refusal;
        }
        if (transaction.watched().hasChanged(context.node().ports())) {
            return refuse(Replies::nullArray, context);
        }
        if (isStaged) {
            return startRun(context, handlers);
        }
        return transaction.appends() == 0
                ? send(Value.EMPTY_ARRAY, context)
                : reply(BatchAppends.append(context, context.node().newResult()), context);
    }

    private static Outcome startRun(
            final CommandContext context, final BiFunction<Command, CommandContext, Handler> handlers) {
        final Transaction transaction = Transaction.of(context);
        final TransactionReads reads = transaction.reads();
        final Outcome loading = reads == null ? null : reads.load(context);
        if (loading != null) {
            return loading;
        }
        final boolean mustWait = !context.streams().work().mayRead()
                || (transaction.smallLimit() != null
                        && context.consensus().nowNs() < transaction.budget.nextSlowStartNs);
        return mustWait ? Outcome.POLL_TRANSACTION : new TransactionRun(context, handlers).start();
    }

    /** Returns null if the transaction's appends can be made now. */
    private static @Nullable Outcome admitAppends(final CommandContext context) {
        // The user's permissions may have changed since the appends were queued.
        final String denial = context.auth().refusal(Command.APPEND, 2);
        if (denial != null) {
            return context.fail(denial);
        }
        final Outcome refusal = Admission.leader(Command.MULTI, context);
        if (refusal == Outcome.TAKEN && !context.consensus().isLeader()) {
            context.onRefused(
                    Transaction.of(context).writer(), Transaction.of(context).firstSeq());
        }
        final Result result = refusal != null
                ? null
                : BatchAppends.refusal(context, context.node().newResult());
        return result != null ? reply(result, context) : refusal;
    }

    /** Answers an EXEC that runs nothing because of the table's state. */
    static Outcome refuse(final Result.Reply reply, final CommandContext context) {
        final Transaction transaction = Transaction.of(context);
        return reply(
                context.node().newResult().reply(reply).forWriter(transaction.writer(), transaction.firstSeq()),
                context);
    }

    private static Outcome reply(final Result result, final CommandContext context) {
        return ReplyStage.send(Command.EXEC, Route.LEADER, result, context);
    }

    static Outcome discard(final CommandContext context) {
        return context.isInTransaction()
                ? endIfTaken(send(Value.OK, context), context)
                : context.fail("ERR DISCARD without MULTI");
    }

    private static Outcome endIfTaken(final Outcome outcome, final CommandContext context) {
        if (outcome == Outcome.TAKEN) {
            Transaction.of(context).end();
        }
        return outcome;
    }

    /**
     * Sends a reply that is known at once. If earlier replies are pending, it is queued after them, so that the next
     * transaction need not wait for the previous one's commit.
     */
    private static Outcome send(final Value value, final CommandContext context) {
        if (context.replyTurn() == Outcome.TAKEN) {
            value.write(context.replies(), 0, 0);
        } else if (context.pending().isFull()) {
            return Outcome.AFTER_FREE_SLOT;
        } else {
            context.pending().add(value, Await.NOTHING, 0, 0, 0);
        }
        return Outcome.TAKEN;
    }
}
