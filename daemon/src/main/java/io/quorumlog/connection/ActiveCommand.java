package io.quorumlog.connection;

import org.jspecify.annotations.Nullable;

/**
 * A command that blocks, streams, or waits for another thread. A connection has at most one, and runs no further request
 * until it is over. Beyond its reply, it says how it is woken and how it can be ended early.
 */
public interface ActiveCommand extends ResumableReply {

    /** Whether it has written nothing and would end with the client's input. */
    default boolean isBlocked() {
        return false;
    }

    /** Whether {@link BlockedReaders} will wake it, so that it need not be resumed when the node makes progress. */
    default boolean isParked() {
        return false;
    }

    /** Whether any member serves it, so that a leader change is no reason to disconnect the client. */
    default boolean outlivesLeadership() {
        return false;
    }

    /** Whether it follows the end of the log, and entries were committed that it has not sent. */
    default boolean hasNewEntries() {
        return false;
    }

    /** Whether it runs until the next request arrives, which then calls {@link #interrupt}. */
    default boolean isInterruptible() {
        return false;
    }

    /** Ends it as soon as the current piece of output is complete. */
    default void interrupt() {}

    /** Ends a wait for messages as if it had timed out, or with an error. Returns false if it is not in such a wait. */
    default boolean unblock(final @Nullable String error) {
        return false;
    }

    /** {@link CommandContext#mayBlock} has become false. */
    default void onBlockingEnded() {}
}
