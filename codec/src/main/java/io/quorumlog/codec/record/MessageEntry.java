package io.quorumlog.codec.record;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * The layout of a {@link RecordKind#MESSAGE} entry. All numbers are little-endian.
 *
 * <pre>
 *  lastClientIndex (8) | ID: ms (8) | ID: sequence (8) | nameLength (2) | stream name | fields
 * </pre>
 *
 * The fields are a RESP array of bulk strings, so that a reply can copy them in pieces of any size.
 */
@NullMarked
public final class MessageEntry {
    public static final int MAX_NAME_LENGTH = 256;

    private static final int MS_OFFSET = Long.BYTES;
    private static final int SEQUENCE_OFFSET = MS_OFFSET + Long.BYTES;
    private static final int NAME_LENGTH_OFFSET = SEQUENCE_OFFSET + Long.BYTES;

    /** Within the payload. */
    public static final int NAME_OFFSET = NAME_LENGTH_OFFSET + Short.BYTES;

    /** A flag in the name's length. */
    private static final int IMPLIES_ROW = 0x8000;

    /** Another flag, for a {@link PlainRun}. Its stream has no name, and differs from the stream with the empty name. */
    static final int IS_RUN = 0x4000;

    private static final int FLAGS = IMPLIES_ROW | IS_RUN;

    private MessageEntry() {}

    /**
     * Marks a message that each member adds to its stream's row by itself, so that no change of that row need be logged. It needs
     * level 7.
     */
    public static void setImpliesRow(final MutableDirectBuffer payload) {
        payload.putShort(NAME_LENGTH_OFFSET, (short) (nameField(payload, 0) | IMPLIES_ROW), LITTLE_ENDIAN);
    }

    public static boolean impliesRow(final LogRecord entry) {
        return entry.kind() == RecordKind.MESSAGE && impliesRow(entry.buffer(), LogRecord.HEADER_LENGTH);
    }

    private static boolean impliesRow(final DirectBuffer payload, final int offset) {
        return (nameField(payload, offset) & IMPLIES_ROW) != 0;
    }

    static boolean isRun(final DirectBuffer payload, final int offset) {
        return nameField(payload, offset) == IS_RUN;
    }

    /** The oldest record version that can hold the payload of a {@link RecordKind#MESSAGE} or {@link RecordKind#COPY}. */
    public static byte recordVersion(final DirectBuffer payload, final int offset) {
        if (isRun(payload, offset)) {
            return Level.PLAIN_RUNS;
        }
        return (byte) (impliesRow(payload, offset) ? Level.VERSION_0_5 : Level.STREAMS);
    }

    private static int nameField(final DirectBuffer payload, final int offset) {
        return Short.toUnsignedInt(payload.getShort(offset + NAME_LENGTH_OFFSET, LITTLE_ENDIAN));
    }

    /** Writes the ID and the name's length to a payload that starts at offset 0. */
    public static void encodeHeader(
            final MutableDirectBuffer payload, final long ms, final long sequence, final int nameLength) {
        payload.putLong(MS_OFFSET, ms, LITTLE_ENDIAN);
        payload.putLong(SEQUENCE_OFFSET, sequence, LITTLE_ENDIAN);
        payload.putShort(NAME_LENGTH_OFFSET, (short) nameLength, LITTLE_ENDIAN);
    }

    static boolean isWellFormed(final byte kind, final DirectBuffer payload, final int offset, final int length) {
        if (length <= NAME_OFFSET) {
            return false;
        }
        if (kind == RecordKind.COPY && isRun(payload, offset)) {
            return length > PlainRun.RECORDS_OFFSET && length <= PlainRun.MAX_LENGTH;
        }
        final int nameLength = nameField(payload, offset) & ~IMPLIES_ROW;
        return nameLength <= MAX_NAME_LENGTH && NAME_OFFSET + nameLength < length;
    }

    public static long ms(final LogRecord entry) {
        return entry.buffer().getLong(LogRecord.HEADER_LENGTH + MS_OFFSET, LITTLE_ENDIAN);
    }

    public static long sequence(final LogRecord entry) {
        return entry.buffer().getLong(LogRecord.HEADER_LENGTH + SEQUENCE_OFFSET, LITTLE_ENDIAN);
    }

    public static int nameLength(final LogRecord entry) {
        return nameField(entry.buffer(), LogRecord.HEADER_LENGTH) & ~FLAGS;
    }

    /** Within a payload that starts at offset 0. */
    public static int fieldsOffset(final DirectBuffer payload) {
        return NAME_OFFSET + (nameField(payload, 0) & ~FLAGS);
    }

    /** Within the record. The fields extend to its end. */
    public static int fieldsOffset(final LogRecord entry) {
        return LogRecord.HEADER_LENGTH + NAME_OFFSET + nameLength(entry);
    }
}
