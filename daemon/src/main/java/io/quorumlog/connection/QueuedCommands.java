package io.quorumlog.connection;

/** What a connection knows of its transaction. */
public interface QueuedCommands {
    /** The value for a connection that has never sent MULTI or WATCH. */
    QueuedCommands NONE = new QueuedCommands() {};

    /** Whether the connection is between MULTI and EXEC. */
    default boolean isOpen() {
        return false;
    }

    /** The number of queued appends and other commands. */
    default int queued() {
        return 0;
    }

    /** Makes EXEC fail, with the first reason given. */
    default void abort(final String reason) {}

    /**
     * Notes that the user may repeat, but not change, the policy or setting in a queued command. If the transaction is
     * forwarded, that restriction covers all its commands, unless the leader has stream rights of its own for the user.
     */
    default void allowOnlyRepeats() {}

    /** Drops the commands and the watches. */
    default void end() {}
}
