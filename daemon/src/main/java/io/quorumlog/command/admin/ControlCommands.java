package io.quorumlog.command.admin;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.Completion;
import io.quorumlog.connection.ConnectionHandler;
import io.quorumlog.connection.PendingReplies;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Result;
import io.quorumlog.request.Route;
import io.quorumlog.state.Compaction;
import io.quorumlog.status.LevelMessages;
import io.quorumlog.status.NodeStatus;

/** LEVEL and COMPACTION. Each appends a control entry, so that it takes effect on all members. */
public final class ControlCommands implements ConnectionHandler {
    @Override
    public Route route(final Request request) {
        return request.argumentCount() == 1 ? Route.LOCAL : Route.LEADER;
    }

    @Override
    public Result apply(final Request request, final CommandContext context, final Result result) {
        return request.command() == Command.LEVEL
                ? level(request, context, result)
                : compaction(request, context, result);
    }

    private static Result compaction(final Request request, final CommandContext context, final Result result) {
        if (request.argumentCount() == 1) {
            return result.reply(
                    replies -> replies.bulk(context.admin().status().space().compaction()));
        }
        for (final Compaction mode : Compaction.values()) {
            if (mode.name().equalsIgnoreCase(request.echo(1))) {
                return result.ok()
                        .audited("COMPACTION " + mode)
                        .changed(context.admin().setCompaction(mode) > 0);
            }
        }
        return result.error("ERR the mode must be auto, on or off, not '" + request.echo(1) + "'")
                .atOnce();
    }

    private static Result level(final Request request, final CommandContext context, final Result result) {
        final NodeStatus status = context.admin().status();
        if (request.argumentCount() == 1) {
            return result.reply(replies -> {
                replies.arrayHeader(2);
                replies.integer(status.level().now());
                replies.integer(LevelMessages.supportedByConnected(status));
            });
        }
        final long level = request.argumentAsLong(1);
        if (level == status.level().now()) {
            return result.integer(status.level().index()).atOnce();
        }
        final String error = level < 1
                ? Errors.notInRange("level", request, 1, 1, Level.NEWEST)
                : LevelMessages.refusal(status, level);
        return error != null
                ? result.error(error).atOnce()
                : result.of(Reply.ENTRY_INDEX, 0, 0)
                        .audited("LEVEL " + level)
                        .changed(context.admin().raiseLevel((int) level) > 0);
    }

    enum Reply implements Completion {
        FIRST_INDEX,
        FIRST_PLAIN_INDEX,
        ENTRY_INDEX;

        @Override
        public void succeed(final PendingReplies slot, final CommandContext context) {
            context.replies()
                    .integer(
                            switch (this) {
                                case FIRST_INDEX -> context.log().firstIndex();
                                case FIRST_PLAIN_INDEX -> context.log().plainTrimPoint();
                                case ENTRY_INDEX -> slot.number();
                            });
        }

        @Override
        public String uncertain(final PendingReplies slot, final PendingReplies.Fate fate) {
            return fate.uncertain() + Errors.MAY_RETRY;
        }
    }
}
