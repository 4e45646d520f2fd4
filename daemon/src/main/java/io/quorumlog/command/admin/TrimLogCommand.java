package io.quorumlog.command.admin;

import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.ConnectionHandler;
import io.quorumlog.connection.LogView;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Result;
import io.quorumlog.request.Route;
import org.jspecify.annotations.Nullable;

/** TRIM deletes the plain entries below an index. With KEEP, it only has the files there cleaned. Both are safe to repeat. */
public final class TrimLogCommand implements ConnectionHandler {
    private long index;
    private boolean keepsPlain;
    private @Nullable String obstacle;

    @Override
    public void parse(final ArgumentCursor arguments) {
        index = arguments.request().argumentAsLong(arguments.skip());
        keepsPlain = arguments.accept(Keyword.KEEP);
        arguments.require(!arguments.hasNext(), "ERR syntax error, expected TRIM index [KEEP]");
    }

    @Override
    public Route route(final Request request) {
        return Route.LEADER;
    }

    @Override
    public boolean prefetch(final Request request, final CommandContext context) {
        obstacle = keepsPlain ? context.admin().copyObstacle(index) : null;
        return true;
    }

    @Override
    public Result apply(final Request request, final CommandContext context, final Result result) {
        final LogView log = context.log();
        final long max = log.commitIndex() + 1;
        if (index < 1 || index > max) {
            return result.error(Errors.notInRange("index", request, 1, 1, max)).atOnce();
        }
        if (keepsPlain) {
            return clean(context, result);
        }
        return index <= log.plainTrimPoint()
                ? result.integer(log.plainTrimPoint()).atOnce()
                : result.of(ControlCommands.Reply.FIRST_PLAIN_INDEX, 0, 0)
                        .audited("TRIM " + index)
                        .changed(context.admin().trim(index) > 0);
    }

    private Result clean(final CommandContext context, final Result result) {
        final LogView log = context.log();
        if (obstacle != null) {
            return result.error("ERR " + obstacle).atOnce();
        }
        if (!context.admin().erase(index)) {
            return result.changed(false);
        }
        if (index <= log.nextFirstIndex()) {
            return result.of(ControlCommands.Reply.FIRST_INDEX, 0, 0)
                    .audited("TRIM " + index + " KEEP")
                    .changes(1);
        }
        if (context.consensus().nowNs() < context.request().leaderDeadlineNs()) {
            return result.outcome(Outcome.POLL_SPACE);
        }
        return result.error(
                        "TRYAGAIN the leader has trimmed below " + log.firstIndex()
                                + ", and is still copying plain entries; repeat the command to wait for it, and free some space if that index does not rise")
                .atOnce();
    }
}
