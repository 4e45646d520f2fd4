package io.quorumlog.command.admin;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.server.Request;
import io.quorumlog.codec.text.Addresses;
import io.quorumlog.command.ActiveCommand;
import io.quorumlog.command.ArgumentCursor;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Consensus;
import io.quorumlog.command.Errors;
import io.quorumlog.command.Handler;
import io.quorumlog.command.Result;
import io.quorumlog.membership.ChangeRequest;
import io.quorumlog.membership.ChangeResult;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * ADD, REMOVE and REPLACE. Obstacles such as an earlier change usually pass quickly, so the command retries for a few
 * election timeouts before it reports one.
 */
public final class MembershipCommand implements ActiveCommand {
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final CommandContext context;
    private final Command command;
    private final ChangeRequest request;
    private final long giveUpNs;
    private long retryNs;
    /** The index of the appended entry; 0 until then. */
    private long index;

    private long term;
    private boolean isOver;

    private MembershipCommand(final CommandContext context, final Command command, final ChangeRequest request) {
        this.command = command;
        this.context = context;
        this.request = request;
        retryNs = context.consensus().nowNs();
        giveUpNs = retryNs + context.node().transferTimeoutNs();
    }

    /** Starts any of the three commands. */
    public static final class Start implements Handler {
        private ChangeRequest change = new ChangeRequest(0, null);

        @Override
        public void parse(final ArgumentCursor arguments) {
            final Command command = arguments.request().command();
            final int removedId = command == Command.ADD ? 0 : id(arguments);
            change = new ChangeRequest(
                    removedId,
                    command == Command.REMOVE
                            ? null
                            : new MembersEntry.Member(id(arguments), true, 0, address(arguments), address(arguments)));
        }

        private static int id(final ArgumentCursor arguments) {
            return (int) arguments.number("id", 1, MembersEntry.MAX_ID);
        }

        private static String address(final ArgumentCursor arguments) {
            final Request request = arguments.request();
            final int at = arguments.skip();
            final String address = request.argumentLength(at) > Addresses.MAX_LENGTH
                    ? ""
                    : new String(request.argumentBytes(at), StandardCharsets.US_ASCII);
            arguments.require(
                    Addresses.isValid(address),
                    "ERR '" + request.echo(at) + "' is not a valid address: use host:port, with a name,"
                            + " an IPv4 address or an IPv6 address in [brackets]");
            return address;
        }

        @Override
        public Result apply(final Request request, final CommandContext context, final Result result) {
            return result.outcome(context.continueWith(new MembershipCommand(context, request.command(), change)));
        }
    }

    @Override
    public void resume() {
        final Consensus consensus = context.consensus();
        if (index != 0) {
            awaitCommit();
        } else if (!consensus.isLeader()) {
            // After a transfer, wait until the new leader is known.
            if (consensus.leaderId() != 0 || consensus.nowNs() >= giveUpNs) {
                context.replies().error(context.node().notLeader());
                isOver = true;
            }
        } else if (consensus.nowNs() >= retryNs) {
            attempt();
        }
        if (consensus.nowNs() >= retryNs) {
            retryNs = consensus.nowNs() + RETRY_NS;
        }
    }

    private void attempt() {
        final Consensus consensus = context.consensus();
        final String denial = context.auth().refusal(command, 1);
        if (denial != null) {
            fail(denial);
            return;
        }
        final ChangeResult result = context.admin().changeMembers(request);
        if (result instanceof ChangeResult.Appended appended) {
            index = appended.index();
            term = consensus.term();
            context.audit(request.text());
        } else if (result instanceof ChangeResult.Unchanged unchanged) {
            succeed(unchanged.index());
        } else if (result instanceof ChangeResult.Refused refused) {
            fail("ERR " + refused.reason());
        } else if (result instanceof ChangeResult.Delayed delayed && consensus.nowNs() >= giveUpNs) {
            fail("ERR " + delayed.reason());
        }
    }

    /** A leader that cannot commit steps down, so this needs no deadline. */
    private void awaitCommit() {
        final Consensus consensus = context.consensus();
        if (consensus.term() == term && context.log().commitIndex() >= index) {
            succeed(index);
        } else if (consensus.term() != term || !consensus.isLeader()) {
            fail(Errors.UNCERTAIN_RETRY);
        }
    }

    private void succeed(final long committedIndex) {
        context.replies().integer(committedIndex);
        isOver = true;
    }

    private void fail(final String error) {
        context.replies().error(error);
        isOver = true;
    }

    @Override
    public boolean isOver() {
        return isOver;
    }

    @Override
    public long deadlineNs() {
        return retryNs;
    }
}
