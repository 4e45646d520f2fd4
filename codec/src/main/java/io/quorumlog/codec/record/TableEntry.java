package io.quorumlog.codec.record;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Iterates over the effects in the payload of a {@link RecordKind#TABLE} entry. All numbers are little-endian.
 *
 * <pre>
 *  payload: lastClientIndex (8) | effect ...
 *  effect:  operation (1) | keyLength (2) | valueLength (2) | key | value
 * </pre>
 *
 * {@code lastClientIndex} is the index of the last client entry before this entry, so that the log needs no list of its
 * table entries.
 */
@NullMarked
public final class TableEntry {
    /** Inserts or replaces a row. */
    public static final byte PUT = 1;
    /** Overwrites the beginning of a row's value. Ignored if there is no such row, or its value is shorter. */
    public static final byte PATCH = 2;
    /** Deletes a row, if it exists. */
    public static final byte DELETE = 3;

    /** Deletes all rows whose key starts with this key. Only from {@link Level#STREAMS} on. */
    public static final byte CLEAR = 4;

    public static final int EFFECTS_OFFSET = Long.BYTES;
    public static final int KEY_LENGTH_OFFSET = 1;
    public static final int VALUE_LENGTH_OFFSET = KEY_LENGTH_OFFSET + Short.BYTES;
    public static final int EFFECT_HEADER_LENGTH = VALUE_LENGTH_OFFSET + Short.BYTES;
    /** Maximum bytes of a row's key and value together. */
    public static final int MAX_ROW_BYTES = 1000;
    /** Maximum length of the payload. */
    public static final int MAX_LENGTH = 128 * 1024;

    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private int position;
    private int nextPosition;

    /** Whether the effects are valid and fill the payload exactly. */
    static boolean isWellFormed(final DirectBuffer payload, final int offset, final int length) {
        final int end = offset + length;
        int at = offset + EFFECTS_OFFSET;
        while (end - at >= EFFECT_HEADER_LENGTH) {
            final byte operation = payload.getByte(at);
            final int keyLength = unsignedShort(payload, at + KEY_LENGTH_OFFSET);
            final int rowLength = keyLength + unsignedShort(payload, at + VALUE_LENGTH_OFFSET);
            if (operation < PUT || operation > CLEAR || keyLength == 0 || rowLength > MAX_ROW_BYTES) {
                return false;
            }
            at += EFFECT_HEADER_LENGTH + rowLength;
        }
        return at == end && length <= MAX_LENGTH;
    }

    private static int unsignedShort(final DirectBuffer source, final int offset) {
        return Short.toUnsignedInt(source.getShort(offset, LITTLE_ENDIAN));
    }

    /** The index of the last client entry before a table entry; 0 if there is none. */
    public static long lastClientIndex(final DirectBuffer payload, final int offset) {
        return payload.getLong(offset, LITTLE_ENDIAN);
    }

    /** Moves before the first effect of a well-formed entry. */
    public TableEntry wrap(final LogRecord entry) {
        buffer.wrap(entry.buffer(), LogRecord.HEADER_LENGTH, entry.payloadLength());
        nextPosition = EFFECTS_OFFSET;
        return this;
    }

    /** Moves to the next effect. Returns false after the last one. */
    public boolean next() {
        if (nextPosition >= buffer.capacity()) {
            return false;
        }
        position = nextPosition;
        nextPosition = valueOffset() + valueLength();
        return true;
    }

    /** The buffer that the offsets refer to. */
    public DirectBuffer buffer() {
        return buffer;
    }

    public byte operation() {
        return buffer.getByte(position);
    }

    public int keyOffset() {
        return position + EFFECT_HEADER_LENGTH;
    }

    public int keyLength() {
        return unsignedShort(buffer, position + KEY_LENGTH_OFFSET);
    }

    public int valueOffset() {
        return keyOffset() + keyLength();
    }

    public int valueLength() {
        return unsignedShort(buffer, position + VALUE_LENGTH_OFFSET);
    }
}
