package io.quorumlog.command.admin;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.compat.HelloCommand;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.ConnectionHandler;
import io.quorumlog.request.Replies;
import io.quorumlog.request.Result;
import io.quorumlog.status.NodeStatus;
import java.util.List;

/** The commands that describe the node and the cluster. Any node answers them at once. */
public final class StatusCommands {
    private StatusCommands() {}

    /** Adds the read of the first entry's timestamp, which is needed once after each trim. */
    public static ConnectionHandler withLog(final ConnectionHandler report) {
        return new ConnectionHandler() {
            @Override
            public boolean prefetch(final Request request, final CommandContext context) {
                if (StatusReport.wantsLog(request)) {
                    context.admin().firstTimestampMs();
                }
                return true;
            }

            @Override
            public Result apply(final Request request, final CommandContext context, final Result result) {
                return report.apply(request, context, result);
            }
        };
    }

    public static Result status(final Request request, final CommandContext context, final Result result) {
        return result.reply(replies -> replies.bulk(StatusReport.status(context.admin(), request)));
    }

    public static Result info(final Request request, final CommandContext context, final Result result) {
        return result.reply(
                replies -> replies.bulk(StatusReport.info(context, request, HelloCommand.redisMode(context))));
    }

    public static Result leader(final Request request, final CommandContext context, final Result result) {
        final int leaderId = context.consensus().leaderId();
        final String address = leaderId == 0 ? null : context.consensus().clientAddress(leaderId);
        if (address == null) {
            return result.reply(Replies::nullArray);
        }
        return result.reply(replies -> {
            replies.arrayHeader(2);
            replies.integer(leaderId);
            replies.bulk(address);
        });
    }

    public static Result members(final Request request, final CommandContext context, final Result result) {
        final List<NodeStatus.Member> members = context.admin().status().members();
        return result.reply(replies -> {
            replies.arrayHeader(members.size());
            for (final NodeStatus.Member member : members) {
                replies.arrayHeader(4);
                replies.integer(member.id());
                replies.bulk(member.peerAddress());
                replies.bulk(member.clientAddress());
                replies.bulk(member.role());
            }
        });
    }

    public static Result help(final Request request, final CommandContext context, final Result result) {
        return result.reply(replies -> replies.bulk(Command.helpText()));
    }
}
