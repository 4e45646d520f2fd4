package io.quorumlog.codec.record;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * The layout of a {@link RecordKind#TRIM} entry: the first index that stays in the log (8, little-endian). If the byte 1 follows, the
 * plain entries below that index stay readable from {@link PlainRun}s. Otherwise they are deleted.
 */
@NullMarked
public final class TrimEntry {
    public static final int MAX_LENGTH = Long.BYTES + 1;

    private static final byte KEEPS_PLAIN = 1;

    private TrimEntry() {}

    /** Writes the payload at offset 0, and returns its length. Keeping plain entries needs {@link Level#PLAIN_RUNS}. */
    public static int encode(final MutableDirectBuffer payload, final long firstIndex, final boolean keepsPlain) {
        payload.putLong(0, firstIndex, LITTLE_ENDIAN);
        payload.putByte(Long.BYTES, KEEPS_PLAIN);
        return keepsPlain ? MAX_LENGTH : Long.BYTES;
    }

    public static boolean keepsPlain(final int payloadLength) {
        return payloadLength == MAX_LENGTH;
    }

    /** The oldest record version that can hold a payload of this length. */
    public static byte recordVersion(final int payloadLength) {
        return (byte) (keepsPlain(payloadLength) ? Level.PLAIN_RUNS : Level.RETENTION);
    }

    static boolean isWellFormed(final DirectBuffer payload, final int offset, final int length) {
        return length == Long.BYTES || (keepsPlain(length) && payload.getByte(offset + Long.BYTES) == KEEPS_PLAIN);
    }
}
