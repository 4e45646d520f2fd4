package io.quorumlog.command.admin;

import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.ConnectionHandler;
import io.quorumlog.connection.LogView;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Result;
import io.quorumlog.request.Route;
import io.quorumlog.request.Subcommands;
import org.jspecify.annotations.Nullable;

/** ERASE CHECK, CLOSE, TRIM and REMNANTS. Each is safe to repeat. */
public final class EraseCommand implements ConnectionHandler {
    private String step = "";
    private long index;
    private boolean isDryRun;
    private @Nullable String obstacle;

    @Override
    public void parse(final ArgumentCursor arguments) {
        step = Subcommands.name(arguments.request());
        arguments.skip();
        isDryRun = step.equals("CHECK") && arguments.accept(Keyword.DRYRUN);
        arguments.require(
                arguments.hasNext()
                        ? step.equals("CLOSE") || step.equals("TRIM")
                        : step.equals("CHECK") || step.equals("REMNANTS"),
                "ERR syntax error, expected CHECK [DRYRUN], CLOSE index, TRIM index or REMNANTS; the CLI's erase sends these");
        index = arguments.hasNext() ? arguments.number("index", 1, Long.MAX_VALUE) : Long.MAX_VALUE;
    }

    @Override
    public Route route(final Request request) {
        return isLocal() ? Route.LOCAL : Route.LEADER;
    }

    private boolean isLocal() {
        return step.equals("CLOSE") || step.equals("REMNANTS");
    }

    @Override
    public boolean prefetch(final Request request, final CommandContext context) {
        obstacle = isLocal() ? null : context.admin().erasureObstacle(index);
        return true;
    }

    @Override
    public Result apply(final Request request, final CommandContext context, final Result result) {
        if (step.equals("REMNANTS")) {
            final RemnantsReply reply = new RemnantsReply(context);
            reply.resume();
            return result.outcome(context.continueWith(reply));
        }
        if (step.equals("CLOSE")) {
            return result.integer(
                    context.proposer().staged().isOpen() ? 0 : context.admin().closeFileOf(index));
        }
        if (obstacle != null) {
            return result.error("ERR " + obstacle).atOnce();
        }
        final LogView log = context.log();
        if (step.equals("CHECK")) {
            return isDryRun ? result.integer(log.lastIndex()) : deleteRows(context, result);
        }
        if (index > log.commitIndex() + 1) {
            return result.integer(log.firstIndex());
        }
        final long last = log.lastIndex();
        if (!context.admin().erase(index)) {
            return result.changed(false);
        }
        return log.lastIndex() == last
                ? result.integer(log.firstIndex())
                : result.of(ControlCommands.Reply.FIRST_INDEX, 0, 0)
                        .audited("ERASE TRIM " + index)
                        .changes(1);
    }

    /** Deletes the rows that may quote deleted messages, and returns an index after which no checkpoint has them. */
    private static Result deleteRows(final CommandContext context, final Result result) {
        // The rows of deleted jobs hold their progress and the hashes of their keys.
        if (!context.node().ports().jobs().sweepSince(context.request().arrivedNs())) {
            return result.outcome(Outcome.POLL_TABLE);
        }
        final long before = context.log().lastIndex();
        if (!context.streams().failures().deleteAll()) {
            return result.changed(false);
        }
        final long last = context.log().lastIndex();
        return last == before
                ? result.integer(last)
                : result.integer(last).audited("ERASE CHECK").changes(1);
    }
}
