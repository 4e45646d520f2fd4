package io.quorumlog.command.stream.reply;

import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Completion;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.PendingReplies;
import io.quorumlog.command.PendingReplies.Fate;
import io.quorumlog.command.ReadMemory;
import io.quorumlog.command.ReplicatedLog;
import io.quorumlog.command.reply.PlannedReply;

/**
 * The reply to XREADGROUP or a claim. It waits in the connection's queue like that of any other change, so a message reaches
 * a consumer only once its delivery is committed. It then writes its plan as the client accepts it.
 */
public final class DeliveryReply extends PlannedReply implements Completion {
    private final int changes;
    private final boolean closesOnFailover;
    private final long planIndex;

    private DeliveryReply(
            final ReplyPlan plan, final int changes, final boolean closesOnFailover, final CommandContext context) {
        super(context);
        this.changes = changes;
        this.closesOnFailover = closesOnFailover;
        planIndex = log.lastIndex();
        setPlan(plan);
        hold(plan.bytes());
    }

    /** Whether there is memory for a plan. To be asked before the change, which can't be undone. */
    public static boolean fits(final int planBytes, final CommandContext context) {
        final ReadMemory memory = context.node().readMemory();
        return memory.resize(0, planBytes) && memory.resize(planBytes, 0);
    }

    /**
     * Sends a reply that this leader has just planned. The connection's queue must have room.
     *
     * @param changes how many the command has made; each may be a batch of its own, and the last one ends the log
     * @param closesOnFailover whether losing leadership closes the connection instead of causing an error
     */
    public static Outcome send(
            final ReplyPlan plan, final int changes, final boolean closesOnFailover, final CommandContext context) {
        final DeliveryReply reply = new DeliveryReply(plan, changes, closesOnFailover, context);
        final ReplicatedLog log = context.log();
        context.pending().add(reply, changes > 0 ? log.lastIndex() : log.requestRead(), log.term());
        return context.continueWith(reply);
    }

    @Override
    public boolean complete(final PendingReplies slot, final CommandContext unused) {
        final Fate fate = changes > 0 ? slot.fate(context) : fateOfRead(slot);
        if (fate == Fate.OPEN) {
            return false;
        }
        if (fate == Fate.COMMITTED) {
            startWriting();
            resume();
        } else if (closesOnFailover) {
            end(State.BROKEN);
        } else {
            fail(fate);
        }
        context.endActiveIfOver();
        return true;
    }

    private Fate fateOfRead(final PendingReplies slot) {
        if (!slot.isInLeadersTerm(log)) {
            return Fate.REPLACED;
        }
        return log.confirmedRead() >= slot.number() && log.commitIndex() >= planIndex ? Fate.COMMITTED : Fate.OPEN;
    }

    private void fail(final Fate fate) {
        // Earlier batches may be committed although the last one is replaced.
        if (fate == Fate.REPLACED && changes <= 1) {
            context.replies().notLeader(log);
        } else {
            context.replies().error(WriteReply.UNCERTAIN);
        }
        cancel();
    }
}
