package io.quorumlog.connection;

/** What a connection knows of its transaction. */
public interface QueuedCommands {
    /** For a connection that has never sent MULTI or WATCH. */
    QueuedCommands NONE = new QueuedCommands() {};

    /** Whether the connection is between MULTI and EXEC. */
    default boolean isOpen() {
        return false;
    }

    /** The number of its appends and other commands. */
    default int queued() {
        return 0;
    }

    /** Makes EXEC fail, with the first reason given. */
    default void abort(final String reason) {}

    /** The user may not change the policy or setting of a command. Another leader then lets the transaction change none. */
    default void allowOnlyRepeats() {}

    /** Drops the commands and the watches. */
    default void end() {}
}
