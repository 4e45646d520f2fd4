package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.RecordKind;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** What an entry of the cluster's own says. */
final class Agreement {
    private static final int MEMBER_COUNT_OFFSET = 2 * Long.BYTES;

    private Agreement() {}

    /** Below which index it lets all entries go; 1 if it doesn't. */
    static long trimmedBefore(final ObservedEntry entry) {
        return entry.kind() == RecordKind.TRIM ? payload(entry).getLong() : 1;
    }

    /** Below which index it deletes plain entries; 1 if it doesn't. A trim with one more byte keeps them. */
    static long plainTrimmedBefore(final ObservedEntry entry) {
        return entry.payload().length == Long.BYTES ? trimmedBefore(entry) : 1;
    }

    /** The index at which the checkpoint that this CHECKPOINT entry ends began. */
    static long checkpointStart(final ObservedEntry entry) {
        return payload(entry).getLong();
    }

    /** The index from which the table needs the log, according to this CHECKPOINT entry. */
    static long neededFrom(final ObservedEntry entry) {
        return payload(entry).getLong(entry.payload().length - Long.BYTES);
    }

    /** The level to which it raises the cluster; the first one if it doesn't. */
    static int level(final ObservedEntry entry) {
        final ByteBuffer payload = payload(entry);
        if (entry.kind() == RecordKind.LEVEL) {
            return payload.getShort();
        }
        if (entry.kind() != RecordKind.CLUSTER) {
            return Level.FIRST;
        }
        final int end = MEMBER_COUNT_OFFSET + Short.BYTES * (1 + payload.getShort(MEMBER_COUNT_OFFSET));
        return end == payload.capacity() ? Level.FIRST : payload.getShort(end);
    }

    private static ByteBuffer payload(final ObservedEntry entry) {
        return ByteBuffer.wrap(entry.payload()).order(ByteOrder.LITTLE_ENDIAN);
    }
}
