package io.quorumlog.membership;

import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The connections through which the replica sends to the other members. Each is a bounded queue of bytes. What can't be
 * queued is lost, as on any network. One thread.
 */
public interface PeerTransport {
    /**
     * Claims contiguous room for a frame.
     *
     * @return the buffer to write to, from {@link #claimedOffset()}; null if there is no connection or too much is
     *     queued
     */
    @Nullable
    MutableDirectBuffer claim(int member, int maxLength);

    /** Where the room claimed last begins. */
    int claimedOffset();

    /** Queues the first {@code length} bytes of what was claimed last; 0 gives the claim back. */
    void commit(int length);

    /** Writes what is queued for the member that was claimed last now, instead of at the end of the iteration. */
    default void writeClaimed() {}

    /** Bytes that wait to be written to a member. */
    default long queuedBytes(int member) {
        return 0;
    }
}
