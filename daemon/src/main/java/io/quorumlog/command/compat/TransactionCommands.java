package io.quorumlog.command.compat;

import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;

/**
 * MULTI is refused, and so is every command until EXEC or DISCARD. Otherwise a library's transaction would fail with its
 * entries in the log.
 */
public final class TransactionCommands {
    /** The error for a command after MULTI. */
    public static final String NOT_RUN =
            "ERR not executed: transactions are not supported; send EXEC or DISCARD to end the earlier MULTI";

    private TransactionCommands() {}

    public static Outcome multi(final CommandContext context) {
        context.setInTransaction(true);
        return context.fail(
                "ERR transactions are not supported: no command is executed until you send EXEC or DISCARD");
    }

    public static Outcome exec(final CommandContext context) {
        return context.fail(
                end(context)
                        ? "EXECABORT transactions are not supported: nothing was executed"
                        : "ERR EXEC without MULTI");
    }

    public static Outcome discard(final CommandContext context) {
        return end(context) ? context.ok() : context.fail("ERR DISCARD without MULTI");
    }

    public static Outcome watch(final CommandContext context) {
        return context.fail("ERR transactions are not supported: use APPENDIF for a conditional append");
    }

    /** Returns whether a transaction was open. */
    private static boolean end(final CommandContext context) {
        final boolean wasOpen = context.isInTransaction();
        context.setInTransaction(false);
        return wasOpen;
    }
}
