package io.quorumlog.stream.index;

import io.quorumlog.codec.record.TableEntry;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Level 0 of a stream's index, which is in the stream's row. Adding a message does not decode the earlier pointers.
 *
 * <p>The encoding is a list of {@link Varints}: the number of pointers; if there are any, the last one's ID, relative to the
 * stream's last ID, its log index, and the length of the {@link Pointers}; and then those.
 */
public final class NewestPointers {
    private static final int MAX_SUMMARY_BYTES = 1 + 3 * Varints.MAX_LENGTH + 2;

    private final Pointers decoded = new Pointers();
    private final Varints input = new Varints();

    /** Whether {@link #decoded} is valid instead of the fields below. */
    private boolean isDecoded;

    private final UnsafeBuffer encoded = new UnsafeBuffer(new byte[TableEntry.MAX_ROW_BYTES]);
    private int length;
    private int size;
    private long lastMs;
    private long lastSequence;
    private long lastIndex;

    int size() {
        return isDecoded ? decoded.size() : size;
    }

    void clear() {
        isDecoded = false;
        length = 0;
        size = 0;
        setLast(0, 0, 0);
    }

    private void setLast(final long ms, final long sequence, final long index) {
        lastMs = ms;
        lastSequence = sequence;
        lastIndex = index;
    }

    void add(final long ms, final long sequence, final long index) {
        if (isDecoded) {
            decoded.add(ms, sequence, index, 1, index);
            return;
        }
        final long sequenceStep = ms == lastMs ? sequence - lastSequence : sequence;
        length = Pointers.encode(encoded, length, ms - lastMs, sequenceStep, index - lastIndex, 1);
        size++;
        setLast(ms, sequence, index);
    }

    /** The pointers, which the caller may change. Valid until this is cleared, read or written. */
    public Pointers list() {
        if (!isDecoded) {
            decoded.clear().addEncoded(input.wrap(encoded, 0, length));
            isDecoded = true;
        }
        return decoded;
    }

    void read(final Varints row, final StreamId lastId) {
        clear();
        size = (int) row.next();
        if (size > 0) {
            setLast(row.next() ^ lastId.ms(), row.next() ^ lastId.sequence(), row.next());
            length = (int) row.next();
            row.copy(encoded, length);
        }
    }

    /** Returns the offset after it. */
    int write(final byte[] row, final int offset, final StreamId lastId) {
        if (isDecoded) {
            clear();
            for (int slot = 0; slot < decoded.size(); slot++) {
                add(decoded.ms(slot), decoded.sequence(slot), decoded.index(slot));
            }
        }
        int at = Varints.put(row, offset, size);
        if (size > 0) {
            at = Varints.put(row, at, lastMs ^ lastId.ms());
            at = Varints.put(row, at, lastSequence ^ lastId.sequence());
            at = Varints.put(row, at, lastIndex);
            at = Varints.put(row, at, length);
            System.arraycopy(encoded.byteArray(), 0, row, at, length);
            at += length;
        }
        return at;
    }

    /** An upper bound on what {@link #write} writes, even with one more pointer. */
    int maxBytes() {
        return MAX_SUMMARY_BYTES + (size() + 1) * Pointers.MAX_MESSAGE_POINTER_BYTES;
    }
}
