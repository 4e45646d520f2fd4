package io.quorumlog.transaction;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.codec.server.Request;
import io.quorumlog.codec.server.RespLimits;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.ConnectionHandler;
import io.quorumlog.connection.QueuedCommands;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.RequestLimits;
import io.quorumlog.request.Result;
import io.quorumlog.request.Route;
import java.util.function.BiFunction;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/** The transactions of one node, for the dispatcher and for forwarding. */
public final class Transactions {
    public static final String LONG_TEXT =
            "ERR in a transaction, the text may have at most " + RespLimits.LONG_TEXT_BYTES + " bytes";

    /** MULTI, EXEC and DISCARD, which answer on their connection. */
    private interface Control extends ConnectionHandler {
        Outcome run(CommandContext context);

        @Override
        default Route route(final Request request) {
            return Route.LOCAL;
        }

        @Override
        default Result apply(final Request request, final CommandContext context, final Result result) {
            final Outcome outcome = run(context);
            // EXEC has used the shared result for its own commands, so it must be cleared.
            return context.node().newResult().outcome(outcome);
        }
    }

    /** A transaction without appends, as its node sends it to the leader. */
    public interface Outgoing {
        /**
         * Encodes the watches for the leader. The result is empty without watches, and null if EXEC must fail anyway.
         * The table must be loaded.
         */
        byte @Nullable [] encodeWatches(long commitIndex);

        boolean hasWatches();

        boolean hasLongReply();

        /** See {@code QueuedCommands.allowOnlyRepeats}. */
        boolean mayOnlyRepeat();

        int commandBytes();

        /** Writes the {@link #commandBytes}, in RESP. */
        void copyCommands(MutableDirectBuffer target, int offset);
    }

    private final TransactionBudget budget;
    private final Control multi;
    private final Control exec;
    private final ConnectionHandler unwatch;

    /** @param handlers run the queued commands */
    public Transactions(final RequestLimits limits, final BiFunction<Command, CommandContext, Handler> handlers) {
        budget = new TransactionBudget(limits);
        multi = context -> TransactionCommands.multi(of(context), context);
        exec = context -> TransactionCommands.exec(context, handlers);
        unwatch = (request, context, result) -> {
            of(context).unwatch();
            return result.ok();
        };
    }

    /** Returns the connection's transaction, which is created on first use and then reused. */
    private Transaction of(final CommandContext context) {
        if (QueuedCommands.NONE.equals(context.transaction())) {
            context.setTransaction(new Transaction(context.node(), budget));
        }
        return Transaction.of(context);
    }

    /** Returns the handler of MULTI, EXEC, DISCARD, WATCH or UNWATCH. */
    public Handler handler(final Command command, final CommandContext context) {
        return switch (command) {
            case MULTI -> multi;
            case EXEC -> exec;
            case DISCARD -> (Control) TransactionCommands::discard;
            case WATCH -> new WatchCommand(of(context), context);
            case UNWATCH -> unwatch;
            case XOWN -> new OwnCommand(context.isInTransaction());
            default -> throw new IllegalArgumentException(command + " does not control a transaction");
        };
    }

    /** The error for a command that may not follow MULTI; null if it is to be queued. */
    public @Nullable String refusal(final @Nullable Command command) {
        return TransactionCommands.refusal(command);
    }

    public Outcome queue(final Command command, final Request request, final CommandContext context) {
        return TransactionCommands.queue(command, request, context);
    }

    /** Called when a WATCH has failed before it reached its handler, or on another node. */
    public void onWatchRefused(final CommandContext context) {
        of(context).watched().onRefused();
    }

    // Forwarding.

    /** Whether the connection has an open transaction that appends to the plain log. */
    public boolean hasAppends(final CommandContext context) {
        return context.isInTransaction() && of(context).appends() > 0;
    }

    /** Whether an EXEC would have to read or change streams. */
    public boolean needsLeader(final CommandContext context) {
        final Transaction transaction = of(context);
        return transaction.isOpen()
                && transaction.failure() == null
                && (transaction.hasCommands() || transaction.hasWatches());
    }

    public Outgoing outgoing(final CommandContext context) {
        return of(context);
    }

    /** Opens a forwarded transaction on the leader, with the result of {@link Outgoing#encodeWatches}. */
    public void beginForwarded(final byte @Nullable [] watches, final CommandContext context) {
        final Transaction transaction = of(context);
        transaction.begin(
                context.auth().permission().implies(Permission.APPEND),
                context.consensus().nowNs());
        if (watches == null) {
            transaction.watched().onRefused();
        } else if (watches.length > 0) {
            transaction.watched().decode(watches);
        }
    }
}
