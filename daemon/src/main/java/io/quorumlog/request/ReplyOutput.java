package io.quorumlog.request;

import org.agrona.MutableDirectBuffer;

/**
 * Where a session's replies go: a bounded queue of bytes before a socket. A session claims room, writes, commits. One
 * thread.
 */
public interface ReplyOutput {
    /** Largest claim. Longer output is written in pieces. */
    int MAX_CLAIM_BYTES = 32 * 1024;

    /** Least room that is worth a piece. The bytes that frame an entry fit into it. */
    int LEAST_ROOM_BYTES = 1024;

    /**
     * Claims contiguous room of {@code length} bytes, at most {@link #MAX_CLAIM_BYTES}. It is always granted: a session
     * asks {@link #isOverfull} before it answers, and {@link #room} before each piece of a reply that may be long.
     *
     * @return the buffer to write to, from {@link #claimedOffset()}
     */
    MutableDirectBuffer claim(int length);

    /** Where the claimed room begins. */
    int claimedOffset();

    /** Queues the first {@code length} bytes of what was claimed. */
    void commit(int length);

    /**
     * Most bytes that a reply of any length may add now: 0 while too much is queued, otherwise from
     * {@link #LEAST_ROOM_BYTES} to {@link #MAX_CLAIM_BYTES}, less where memory is short.
     */
    int room();

    /** Whether even small replies have piled up so far that requests must wait. */
    boolean isOverfull();

    /** After a stall of this node, it may read ahead in the input, but it does not call the session. */
    default Presence presence() {
        return Presence.PRESENT;
    }

    /**
     * Closes the connection, because its reply keeps entries from being deleted. The default does nothing.
     *
     * @param isUrgent if not, it is closed only if the client has taken nothing of what is queued for long
     */
    default void cutOff(final boolean isUrgent) {}

    /**
     * To be called when the session has made progress by itself, in {@link Sessions#onProgress}. Requests that it left
     * unconsumed may be offered again, or it is finished. The session may be called from within this method.
     */
    void onSessionReady();

    /** Like {@link #onSessionReady}, but the unconsumed requests are offered before it returns. */
    default void resumeNow() {
        onSessionReady();
    }

    /** The session has been closed, and queued replies need not be sent. */
    default void disconnect() {
        onSessionReady();
    }
}
