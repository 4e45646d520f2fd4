package io.quorumlog.connection.reply;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.Completion;
import io.quorumlog.connection.ConnectionCall;
import io.quorumlog.connection.PendingReplies;
import io.quorumlog.connection.RemoteClient;
import io.quorumlog.request.Await;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Errors;
import io.quorumlog.request.LongRequest;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.request.Route;
import java.util.Objects;

/** Takes a handler's result: ends its batch, and decides what its reply waits for. */
public final class ReplyStage {
    /** A command that waits on its connection for something other than a stream. */
    public interface Waiting extends Result.Blocking {
        Outcome start();
    }

    private ReplyStage() {}

    public static Outcome send(
            final Command command, final Route route, final Result result, final CommandContext context) {
        final Object value = result.value();

        final boolean isSent = context.remote() != null
                && result.outcome() == Outcome.TAKEN
                && value != null
                && !(value instanceof Result.Blocking)
                && sendToOrigin(result, context);
        endBatch(command, result, context);
        if (result.outcome() != Outcome.TAKEN || value == null) {
            return result.outcome();
        }
        if (result.audit() != null) {
            context.audit(result.audit());
        }
        if (isSent) {
            return Outcome.TAKEN;
        }
        if (route == Route.LEADER && result.await() != Await.NOTHING && value instanceof Result.Pending reply) {
            context.pending()
                    .add(reply, await(result, context), result.earlierIndex(), result.first(), result.second());
            if (result.await() == Await.EARLIER_ENTRY) {
                context.pending().answer(context); // If that entry is committed already, no commit wakes the session.
            }
            return Outcome.TAKEN;
        }
        return sendOther(route, value, result, context);
    }

    /** Passes the result on for a client of another member. Returns false if the client is connected to this node. */
    static boolean sendToOrigin(final Result result, final CommandContext context) {
        final RemoteClient remote = context.remote();
        if (remote != null) {
            remote.reply(result);
        }
        return remote != null;
    }

    private static Outcome sendOther(
            final Route route, final Object value, final Result result, final CommandContext context) {
        if (value instanceof LongRequest request) {
            return new BlockingRead(request, context).start();
        }
        if (value instanceof Waiting waiting) {
            return waiting.start();
        }
        if (route == Route.LEADER && value instanceof ReplyPlan) {
            return sendPlan(result, false, context);
        }
        // Replies that do not fit in a slot must not pile up. A request that has changed nothing therefore waits for
        // the earlier replies, and then runs again.
        final Outcome turn = result.changes() > 0 ? Outcome.TAKEN : context.replyTurn();
        if (turn != Outcome.TAKEN) {
            return turn;
        }
        if (route == Route.LOCAL && value instanceof ReplyPlan plan) {
            return sendAtOnce(plan, context);
        }
        if (route == Route.LOCAL || result.await() == Await.NOTHING) {
            result.writeTo(context.replies());
            context.onRefused(value instanceof CommandError ? result.first() : 0, result.second());
        } else if (route == Route.FRESH_READ) {
            return new FreshReply(context).send(result.toPlan(context.call()), null);
        } else {
            final Result.Reply reply =
                    value instanceof CommandError error ? replies -> replies.error(error.text()) : (Result.Reply) value;
            context.pending()
                    .add(new ShortReply(reply, result.first(), result.second()), await(result, context), 0, 0, 0);
        }
        return Outcome.TAKEN;
    }

    private static Outcome sendAtOnce(final ReplyPlan plan, final CommandContext context) {
        final PlannedReply reply = new PlannedReply(context);
        if (!reply.hold(plan.bytes())) {
            return context.fail(ConnectionCall.NO_MEMORY_FOR_DELIVERY.text());
        }
        reply.setPlan(plan);
        reply.startWriting();
        reply.resume();
        return context.continueWith(reply);
    }

    /**
     * Ends the batch if an {@code ENDS_BATCH} command has changed something, so that its reply has an entry to wait
     * for. That also keeps its changes apart from a writer's appends, which amend the batch's last change.
     */
    static void endBatch(final Command command, final Result result, final CommandContext context) {
        if (result.changes() > 0 && command.is(CommandFlag.ENDS_BATCH)) {
            context.proposer().endBatch();
            if (command.diskUse() == DiskUse.DELETIONS) {
                context.admin().onSpaceReleased();
            }
        }
    }

    private static Await await(final Result result, final CommandContext context) {
        // A kept request resumes after its committed parts, so only its last batch matters.
        final int changes = context.origin() != null
                ? Math.min(1, result.changes())
                : result.changes() + context.request().parts().changedParts();
        if (changes == 0) {
            return Objects.requireNonNullElse(result.await(), Await.READ_BARRIER);
        }
        return changes == 1 && result.changes() > 0 ? Await.OWN_ENTRY : Await.LAST_OF_SEVERAL_ENTRIES;
    }

    /** Queues a planned reply until its commit, so that a consumer gets a message only once the delivery is committed. */
    static Outcome sendPlan(final Result result, final boolean closesOnFailover, final CommandContext context) {
        final PlannedReply reply = new PlannedReply(context);
        final ReplyPlan plan = result.toPlan(context.call());
        reply.setPlan(plan);

        context.pending().add(new LongReply(reply, closesOnFailover), await(result, context), 0, 0, 0);
        reply.enqueue(plan.bytes());
        return Outcome.TAKEN;
    }

    private record ShortReply(Result.Reply reply, long writer, long seq) implements Completion {
        @Override
        public void succeed(final PendingReplies slot, final CommandContext context) {
            reply.write(context.replies());
        }

        @Override
        public String uncertain(final PendingReplies slot, final PendingReplies.Fate fate) {
            return fate.uncertain() + Errors.MUST_REPEAT;
        }

        @Override
        public boolean onFailure(final PendingReplies slot, final CommandContext context) {
            context.onRefused(writer, seq);
            return true;
        }
    }

    private record LongReply(PlannedReply reply, boolean closesOnFailover) implements Completion {
        @Override
        public void succeed(final PendingReplies slot, final CommandContext context) {
            reply.startWriting();
        }

        @Override
        public boolean onFailure(final PendingReplies slot, final CommandContext context) {
            reply.end(closesOnFailover ? PlannedReply.State.BROKEN : PlannedReply.State.OVER);
            return !closesOnFailover;
        }
    }
}
