package io.quorumlog.transaction;

import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.ConnectionHandler;
import io.quorumlog.request.Result;
import io.quorumlog.request.Route;

/** WATCH. If it fails, an EXEC that was pipelined after it must not run. */
final class WatchCommand implements ConnectionHandler {
    private final WatchedKeys watched;
    private final Route route;

    WatchCommand(final Transaction transaction, final CommandContext context) {
        watched = transaction.watched();
        route = context.forwards() && !context.consensus().isLeader() ? Route.FRESH_READ : Route.LEADER;
    }

    @Override
    public Route route(final Request request) {
        return route;
    }

    @Override
    public Result apply(final Request request, final CommandContext context, final Result result) {

        for (int i = 1; i < request.argumentCount(); i++) {
            // A stream with a longer name can never exist.
            if (request.argumentLength(i) <= MessageEntry.MAX_NAME_LENGTH) {
                context.streams().select(request.buffer(), request.argumentOffset(i), request.argumentLength(i));
                final String error = watched.add(
                        request.argumentBytes(i),
                        context.forwards(),
                        context.node().ports());
                if (error != null) {
                    watched.onRefused();
                    return result.error(error).atOnce();
                }
            }
        }
        return result.ok().atOnce();
    }

    @Override
    public void onNotAdmitted(final boolean isRedirect, final CommandContext context) {
        watched.onRefused();
    }
}
