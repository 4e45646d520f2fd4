package io.quorumlog.connection;

import io.quorumlog.request.Wait;

/** A reply that is not written in one step, because it is long or must wait for something. */
public interface ResumableReply {
    /** Writes whatever it can now. Called whenever the node has made progress or the output has room. */
    void resume();

    boolean isOver();

    /** What keeps it from being over. */
    Wait waitsFor();

    /** When {@link #resume} must be called at the latest; {@link Long#MAX_VALUE} for never. */
    default long deadlineNs() {
        return Long.MAX_VALUE;
    }

    /** Whether part of it is written, so that no push message may be inserted. */
    default boolean isMidReply() {
        return false;
    }

    /** Whether it can't be finished. The connection is closed, so the client can't mistake it for a whole reply. */
    default boolean isBroken() {
        return false;
    }

    /** The lowest index that it has promised to the client and not yet sent; {@link Long#MAX_VALUE} if there is none. */
    default long pinnedIndex() {
        return Long.MAX_VALUE;
    }

    /** The output has room again. */
    default void onRoom() {}

    /** The connection is gone. */
    default void onClose() {}
}
