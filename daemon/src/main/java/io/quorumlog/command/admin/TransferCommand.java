package io.quorumlog.command.admin;

import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.ActiveCommand;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Errors;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.ReplicatedLog;

/** TRANSFER. It does not answer while the target may still take over, because an error promises that the leader stays. */
public final class TransferCommand implements ActiveCommand {
    private final CommandContext context;
    private final int target;
    private final long deadlineNs;
    private boolean isOver;

    private TransferCommand(final CommandContext context, final int target) {
        this.context = context;
        this.target = target;
        this.deadlineNs = context.log().nowNs() + context.node().transferTimeoutNs();
    }

    public static Outcome transfer(final Request request, final CommandContext context) {
        final ReplicatedLog log = context.log();
        final long member = request.argumentAsLong(1);
        if (member < 1 || member > MembersEntry.MAX_ID) {
            return context.fail(Errors.notInRange("id", request, 1, 1, MembersEntry.MAX_ID));
        }
        if (!log.isLeader()) {
            context.replies().notLeader(log);
            return Outcome.TAKEN;
        }
        if (log.leaderId() == member) {
            return context.ok();
        }
        final String refusal = log.transferTo((int) member);
        if (refusal != null) {
            return context.fail("ERR " + refusal);
        }
        context.audit("TRANSFER " + member);
        return context.continueWith(new TransferCommand(context, (int) member));
    }

    @Override
    public void resume() {
        final ReplicatedLog log = context.log();
        final int leaderId = log.leaderId();
        if (leaderId == target) {
            context.replies().ok();
        } else if (!log.isTransferring() && leaderId != 0) {
            // The transfer is over: this node still leads, or another member was elected.
            context.replies()
                    .error("ERR member " + target + " could not take over: member " + leaderId + " is the leader");
        } else if (log.nowNs() >= deadlineNs) {
            context.replies().error("UNCERTAIN it is not yet known whether member " + target + " will take over");
        } else {
            return;
        }
        isOver = true;
    }

    @Override
    public boolean isOver() {
        return isOver;
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }
}
