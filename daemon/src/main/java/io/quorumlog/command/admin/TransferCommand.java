package io.quorumlog.command.admin;

import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.ActiveCommand;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.ConnectionHandler;
import io.quorumlog.connection.Consensus;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Result;
import io.quorumlog.request.Wait;

/** TRANSFER. It does not answer while the target may still take over, because an error promises that the leader stays. */
public final class TransferCommand implements ActiveCommand {
    private final CommandContext context;
    private final int target;
    private final long deadlineNs;
    private boolean isOver;

    private TransferCommand(final CommandContext context, final int target) {
        this.context = context;
        this.target = target;
        this.deadlineNs = context.consensus().nowNs() + context.node().transferTimeoutNs();
    }

    /** Starts it. */
    public static final class Start implements ConnectionHandler {
        private int member;

        @Override
        public void parse(final ArgumentCursor arguments) {
            member = (int) arguments.number("id", 1, MembersEntry.MAX_ID);
        }

        @Override
        public Result apply(final Request request, final CommandContext context, final Result result) {
            if (context.consensus().leaderId() == member) {
                return result.ok().atOnce();
            }
            final String refusal = context.admin().transferTo(member);
            if (refusal != null) {
                return result.error("ERR " + refusal).atOnce();
            }
            context.audit("TRANSFER " + member);
            return result.outcome(context.continueWith(new TransferCommand(context, member)));
        }
    }

    @Override
    public void resume() {
        final Consensus consensus = context.consensus();
        final int leaderId = consensus.leaderId();
        if (leaderId == target) {
            context.replies().ok();
        } else if (!context.admin().isTransferring() && leaderId != 0) {
            // The transfer is over: this node still leads, or another member was elected.
            context.replies()
                    .error("ERR member " + target + " could not take over: member " + leaderId + " is the leader");
        } else if (consensus.nowNs() >= deadlineNs) {
            context.replies().error("UNCERTAIN it is not yet known whether member " + target + " will take over");
        } else {
            return;
        }
        isOver = true;
    }

    @Override
    public Wait waitsFor() {
        return Wait.LEADER;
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
