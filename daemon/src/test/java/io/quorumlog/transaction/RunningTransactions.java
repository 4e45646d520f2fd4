package io.quorumlog.transaction;

import io.quorumlog.connection.CommandContext;

/** Tells tests outside this package what a connection's transaction is doing. */
public final class RunningTransactions {
    private RunningTransactions() {}

    /** Whether EXEC has begun to apply the commands, so that the table is ahead of the log. */
    public static boolean holdsTable(final CommandContext client) {
        return client.isInTransaction() && Transaction.of(client).run() != null;
    }
}
