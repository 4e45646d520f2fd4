package io.quorumlog.log;

import io.quorumlog.codec.record.RecordKind;
import org.jspecify.annotations.NullMarked;

/**
 * Who may use how much of the space that a node holds back for a full disk. The reserve has five units. A follower stores client data
 * while three are left, so that it can catch up to a trim, and table entries while two are, so that a deletion can be committed. The
 * last two are for control entries, a snapshot and the next start. The simulation uses the same arithmetic.
 *
 * <p>A trim is itself an entry, so a follower must store all earlier entries before it can apply one. The log decides
 * by an entry's kind, so the Raft core need not know about the reserve.
 */
@NullMarked
public record ReserveFloors(long unitBytes) {
    private static final int UNITS = 5;
    private static final int UNITS_LEFT_BY_CLIENT_DATA = 3;
    private static final int UNITS_LEFT_BY_TABLE_ENTRIES = 2;

    public long totalBytes() {
        return UNITS * unitBytes;
    }

    public boolean isInUse(final long leftBytes) {
        return leftBytes < totalBytes();
    }

    /**
     * Whether an entry may be stored while this much of the reserve is left.
     *
     * @param batchBytes the size of the atomic batch that it starts, which can take several units at once; 0 for a single entry
     */
    public boolean allows(final byte kind, final int batchBytes, final long leftBytes) {
        final boolean isClientData = kind == RecordKind.CLIENT || RecordKind.holdsMessages(kind);
        if (!isInUse(leftBytes) || !(isClientData || RecordKind.isUnlisted(kind))) {
            return true;
        }
        final int floor = isClientData ? UNITS_LEFT_BY_CLIENT_DATA : UNITS_LEFT_BY_TABLE_ENTRIES;
        return leftBytes >= (floor + batchBytes / unitBytes) * unitBytes;
    }
}
