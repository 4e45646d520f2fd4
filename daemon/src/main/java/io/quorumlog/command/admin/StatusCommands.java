package io.quorumlog.command.admin;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.Replies;
import io.quorumlog.command.compat.HelloCommand;
import io.quorumlog.status.NodeStatus;
import java.util.List;

/** The commands that describe the node and the cluster. Any node answers them at once. */
public final class StatusCommands {
    private StatusCommands() {}

    public static Outcome status(final Request request, final CommandContext context) {
        context.replies().bulk(StatusReport.status(context.admin(), request));
        return Outcome.TAKEN;
    }

    public static Outcome info(final Request request, final CommandContext context) {
        context.replies().bulk(StatusReport.info(context.admin(), request, HelloCommand.redisMode(context)));
        return Outcome.TAKEN;
    }

    public static Outcome leader(final CommandContext context) {
        final Replies replies = context.replies();
        final int leaderId = context.consensus().leaderId();
        final String address = leaderId == 0 ? null : context.consensus().clientAddress(leaderId);
        if (address == null) {
            replies.nullArray();
        } else {
            replies.arrayHeader(2);
            replies.integer(leaderId);
            replies.bulk(address);
        }
        return Outcome.TAKEN;
    }

    public static Outcome members(final CommandContext context) {
        final Replies replies = context.replies();
        final List<NodeStatus.Member> members = context.admin().status().members();
        replies.arrayHeader(members.size());
        for (final NodeStatus.Member member : members) {
            replies.arrayHeader(4);
            replies.integer(member.id());
            replies.bulk(member.peerAddress());
            replies.bulk(member.clientAddress());
            replies.bulk(member.role());
        }
        return Outcome.TAKEN;
    }

    public static Outcome help(final CommandContext context) {
        context.replies().bulk(Command.helpText());
        return Outcome.TAKEN;
    }
}
