package io.quorumlog.log;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.log.format.RecordStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A copy of the log's newest entries, from when they were last sent. Under load a leader sends the same entries to each
 * follower in one turn. All followers but the first get them from here, in one piece, already found and checked. The
 * copy takes more memory only when a message needs it.
 */
final class NewestEntries {
    /** Most bytes that a message carries. Only a single larger entry exceeds this, and it is not kept. */
    static final int MAX_BYTES = PeerLimits.MAX_BATCH_BYTES;

    private final ExpandableArrayBuffer copy = new ExpandableArrayBuffer();
    private final EntryCursor end = new EntryCursor(0);
    private long firstIndex;
    private int length;

    /**
     * Keeps the records of all entries from an index to the log's end, which have just been copied to {@code source}.
     *
     * @param behind a cursor behind the last of these entries
     */
    void keep(
            final long newFirstIndex,
            final EntryCursor behind,
            final DirectBuffer source,
            final int offset,
            final int newLength) {
        if (newLength > MAX_BYTES) {
            return;
        }
        copy.putBytes(0, source, offset, newLength);
        firstIndex = newFirstIndex;
        end.seek(behind);
        length = newLength;
    }

    /**
     * Copies the kept entries and moves the cursor behind them, if they begin at the cursor's index, fit
     * {@code maxBytes}, and have not been superseded.
     *
     * @param generation the index's current generation
     * @return number of bytes copied; 0 if the kept entries can't be used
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
