package io.quorumlog.table;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** Encodes the payload of a {@link TableEntry} into a reused buffer. */
final class TableEntryBuilder {
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private int length = TableEntry.EFFECTS_OFFSET;
    private int lastValueOffset;

    void clear() {
        length = TableEntry.EFFECTS_OFFSET;
    }

    boolean isEmpty() {
        return length == TableEntry.EFFECTS_OFFSET;
    }

    /** Adds an effect. {@link #setValue} must follow, unless the value is empty. */
    void add(
            final byte operation,
            final DirectBuffer key,
            final int keyOffset,
            final int keyLength,
            final int valueLength) {
        buffer.putByte(length, operation);
        buffer.putShort(length + TableEntry.KEY_LENGTH_OFFSET, (short) keyLength, LITTLE_ENDIAN);
        buffer.putShort(length + TableEntry.VALUE_LENGTH_OFFSET, (short) valueLength, LITTLE_ENDIAN);
        buffer.putBytes(length + TableEntry.EFFECT_HEADER_LENGTH, key, keyOffset, keyLength);
        lastValueOffset = length + TableEntry.EFFECT_HEADER_LENGTH + keyLength;
        length = lastValueOffset + valueLength;
    }

    /** Overwrites the beginning of the last effect's value. */
    void setValue(final DirectBuffer value, final int offset, final int valueLength) {
        buffer.putBytes(lastValueOffset, value, offset, valueLength);
    }

    /** Completes the payload, and returns its buffer. */
    MutableDirectBuffer finish(final long lastClientIndex) {
        buffer.putLong(0, lastClientIndex, LITTLE_ENDIAN);
        return buffer;
    }

    int length() {
        return length;
    }
}
