package io.quorumlog.connection;

import org.jspecify.annotations.Nullable;

/**
 * A command that blocks, streams, or waits for another thread. A connection has at most one, and runs no further request
 * until it is over.
 */
public interface ActiveCommand {
    /** Writes whatever it can now. Called whenever the node has made progress or the output has room. */
    void resume();

    boolean isOver();

    /** When {@link #resume} must be called at the latest; {@link Long#MAX_VALUE} for never. */
    default long deadlineNs() {
        return Long.MAX_VALUE;
    }

    /** Whether it has written nothing and would end with the client's input. */
    default boolean isBlocked() {
        return false;
    }

    /** Whether {@link BlockedReaders} will wake it, so that it need not be resumed when the node makes progress. */
    default boolean isParked() {
        return false;
    }

    /** Since when it has waited for the log to accept its change; {@link Long#MAX_VALUE} if it does not. */
    default long heldBackSinceNs() {
        return Long.MAX_VALUE;
    }

    /** Whether part of a reply is written, so that no push message may be inserted. */
    default boolean isMidReply() {
        return false;
    }

    /** Whether the reply can't be finished. The connection is closed, so the client can't mistake it for a whole one. */
    default boolean isBroken() {
        return false;
    }

    /** Whether any member serves it, so that a leader change is no reason to disconnect the client. */
    default boolean outlivesLeadership() {
        return false;
    }

    /** Whether another thread is producing its reply. */
    default boolean awaitsOtherThread() {
        return false;
    }

    /** Whether it follows the end of the log, and entries were committed that it has not sent. */
    default boolean hasNewEntries() {
        return false;
    }

    /** The lowest index that it has promised to the client and not yet sent; {@link Long#MAX_VALUE} if there is none. */
    default long pinnedIndex() {
        return Long.MAX_VALUE;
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

    /** The output has room again. */
    default void onRoom() {}

    /** {@link CommandContext#mayBlock} has become false. */
    default void onBlockingEnded() {}

    /** The connection is gone. */
    default void onClose() {}
}
