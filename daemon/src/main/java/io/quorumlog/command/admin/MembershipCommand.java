package io.quorumlog.command.admin;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.server.Request;
import io.quorumlog.codec.text.HostPort;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.ConnectionHandler;
import io.quorumlog.membership.ChangeRequest;
import io.quorumlog.membership.ChangeResult;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Result;
import java.nio.charset.StandardCharsets;

/**
 * ADD, REMOVE and REPLACE. Obstacles such as an earlier change usually pass quickly, so the command retries for a few
 * election timeouts before it reports one.
 */
public final class MembershipCommand implements ConnectionHandler {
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
        final HostPort address = request.argumentLength(at) > HostPort.MAX_LENGTH
                ? null
                : HostPort.parse(new String(request.argumentBytes(at), StandardCharsets.US_ASCII));
        arguments.require(
                address != null, "ERR '" + request.echo(at) + "' is not a valid address: use " + HostPort.EXPECTED);
        return String.valueOf(address);
    }

    @Override
    public Result apply(final Request request, final CommandContext context, final Result result) {
        final ChangeResult outcome = context.admin().changeMembers(change);
        if (outcome instanceof ChangeResult.Unchanged unchanged) {
            return result.integer(unchanged.index()).atOnce();
        }
        if (outcome instanceof ChangeResult.Refused refused) {
            return result.error("ERR " + refused.reason()).atOnce();
        }
        if (outcome instanceof ChangeResult.Delayed delayed) {
            return context.request().mayRetry()
                    ? result.outcome(Outcome.POLL_CLUSTER)
                    : result.error("ERR " + delayed.reason()).atOnce();
        }
        return result.of(ControlCommands.Reply.ENTRY_INDEX, 0, 0)
                .audited(change.text())
                .changes(1);
    }
}
