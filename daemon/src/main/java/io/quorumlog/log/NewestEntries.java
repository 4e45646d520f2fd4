package io.quorumlog.log;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.log.format.RecordStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Caches the log's newest entries as they were last sent. Under load, a leader sends the same entries to every follower
 * in one loop iteration. All followers but the first get them from this cache in a single copy, already located and
 * verified. The buffer grows only when a message needs it.
 */
final class NewestEntries {
    /** Maximum size of a batch. Only a single oversized entry can exceed it, and such an entry is not cached. */
    static final int MAX_BYTES = PeerLimits.MAX_BATCH_BYTES;

    private final ExpandableArrayBuffer copy = new ExpandableArrayBuffer();
    private final EntryCursor end = new EntryCursor(0);
    private long firstIndex;
    private int length;

    /**
     * Caches the records from {@code newFirstIndex} to the end of the log, which were just copied to {@code source}.
     *
     * @param endCursor a cursor positioned after the last of these entries
     */
    void keep(
            final long newFirstIndex,
            final EntryCursor endCursor,
            final DirectBuffer source,
            final int offset,
            final int newLength) {
        if (newLength > MAX_BYTES) {
            return;
        }
        copy.putBytes(0, source, offset, newLength);
        firstIndex = newFirstIndex;
        end.seek(endCursor);
        length = newLength;
    }

    /**
     * Copies the cached entries and moves the cursor past them, provided that they start at the cursor's index, fit in
     * {@code maxBytes} and have not been truncated.
     *
     * @param generation the current {@link EntryIndex} generation
     * @return the number of bytes copied, or 0 on a cache miss
     */
    int copyTo(
            final EntryCursor cursor,
            final long generation,
            final int maxBytes,
            final MutableDirectBuffer target,
            final int offset) {
        if (cursor.index() != firstIndex || length > maxBytes || end.position(generation) == RecordStream.NONE) {
            return 0;
        }
        target.putBytes(offset, copy, 0, length);
        cursor.seek(end);
        return length;
    }
}
