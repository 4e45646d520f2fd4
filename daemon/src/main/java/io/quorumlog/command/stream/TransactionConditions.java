package io.quorumlog.command.stream;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.WatchedKeys;
import org.jspecify.annotations.Nullable;

/** WATCH, UNWATCH, and what EXEC checks about streams before it runs any command. */
public final class TransactionConditions {
    private TransactionConditions() {}

    public static Outcome watch(final Request request, final CommandContext context) {
        final WatchedKeys watched = context.transaction().watched();
        Outcome refusal = StreamChecks.write(request, context);
        for (int i = 1; refusal == null && i < request.argumentCount(); i++) {
            // A stream with a longer name can never exist.
            if (request.argumentLength(i) <= MessageEntry.MAX_NAME_LENGTH) {
                StreamChecks.select(request, i, context.log().streams());
                final String error = watched.add(request.argumentBytes(i), context.log());
                refusal = error == null ? null : context.fail(error);
            }
        }
        if (refusal == Outcome.TAKEN) {
            watched.onRefused();
        }
        return refusal == null ? context.ok() : refusal;
    }

    public static Outcome unwatch(final CommandContext context) {
        context.transaction().watched().clear();
        return context.ok();
    }

    /** The error for an unknown or incomplete subcommand, which aborts a transaction as an unknown command does. */
    public static @Nullable String syntax(final Command command, final Request request) {
        if (command != Command.XINFO && command != Command.XGROUP) {
            return null;
        }
        if (Keyword.HELP.isAt(request, 1)) {
            return request.argumentCount() == 2 ? null : Subcommands.wrongCount(request);
        }
        return command == Command.XINFO ? InfoCommand.syntaxError(request) : GroupCommand.syntaxError(request);
    }

    /** Returns null if this node can decide stream commands now. */
    public static @Nullable Outcome readiness(final Request exec, final CommandContext context) {
        return StreamChecks.search(exec, context);
    }

    /**
     * Returns null unless a queued command would wait for disk space. Waiting within a draft would discard it at every poll,
     * which may reload the table.
     */
    public static @Nullable Outcome diskWait(final Request request, final CommandContext context) {
        return request.command() == Command.XADD && StreamChecks.awaitsDisk(context)
                ? context.retryIn(StreamChecks.POLL_NS)
                : null;
    }

    /** The error if a queued command has a condition that does not hold now; otherwise null. */
    public static @Nullable String conflict(final Request request, final CommandContext context) {
        return request.command() == Command.XADD ? AddCommand.conflict(request, context) : null;
    }
}
