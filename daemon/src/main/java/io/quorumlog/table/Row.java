package io.quorumlog.table;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A position in a {@link RowMap}, and a view of the row there. Valid until the map's {@code version()} changes. */
public final class Row {
    private UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private int keyOffset;
    private int keyLength;
    private int valueLength;
    int page;
    int slot;

    void wrap(final Page source, final int newPage, final int newSlot) {
        page = newPage;
        slot = newSlot;
        buffer = source.buffer();
        keyOffset = source.keyOffset(slot);
        keyLength = source.keyLength(slot);
        valueLength = source.valueLength(slot);
    }

    void patch(final DirectBuffer source, final int offset, final int length) {
        buffer.putBytes(valueOffset(), source, offset, length);
    }

    /** The buffer that the offsets refer to. The value directly follows the key. */
    public DirectBuffer buffer() {
        return buffer;
    }

    public int keyOffset() {
        return keyOffset;
    }

    public int keyLength() {
        return keyLength;
    }

    public int valueOffset() {
        return keyOffset + keyLength;
    }

    public int valueLength() {
        return valueLength;
    }
}
