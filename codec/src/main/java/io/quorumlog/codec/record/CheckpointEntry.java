package io.quorumlog.codec.record;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * The payload of a {@link RecordKind#CHECKPOINT} entry: {@code start (8) [neededFrom (8)]}, little-endian.
 *
 * <p>Every row of the table has been written since {@code start}. The entry's own index means an empty table. No row refers
 * to a live entry below {@code neededFrom}, which is left out if it equals {@code start}, as it always does below
 * {@link Level#STREAMS}.
 */
@NullMarked
public final class CheckpointEntry {
    public static final int MAX_LENGTH = 2 * Long.BYTES;

    private CheckpointEntry() {}

    /** Returns the payload's length. */
    public static int encode(final MutableDirectBuffer payload, final long start, final long neededFrom) {
        payload.putLong(0, start, LITTLE_ENDIAN);
        payload.putLong(Long.BYTES, neededFrom, LITTLE_ENDIAN);
        return neededFrom == start ? Long.BYTES : MAX_LENGTH;
    }

    static boolean isWellFormed(final DirectBuffer payload, final int offset, final int length) {
        return length == Long.BYTES
                || (length == MAX_LENGTH
                        && neededFrom(payload, offset, length) > 0
                        && neededFrom(payload, offset, length) < payload.getLong(offset, LITTLE_ENDIAN));
    }

    public static long neededFrom(final DirectBuffer payload, final int offset, final int length) {
        return payload.getLong(offset + length - Long.BYTES, LITTLE_ENDIAN);
    }
}
