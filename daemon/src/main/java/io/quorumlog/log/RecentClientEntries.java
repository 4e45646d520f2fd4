package io.quorumlog.log;

import io.quorumlog.log.format.IndexList;
import org.jspecify.annotations.NullMarked;

/**
 * Knows the last client entry at every index from the commit index on, without reading the log. Table entries are too
 * frequent to be listed for the whole log, so older indexes are left to {@link ClientEntrySearch}.
 */
@NullMarked
final class RecentClientEntries {
    /** The uncommitted entries that are not client entries. */
    private final IndexList others = new IndexList();

    private long floor;
    private long lastAtFloor;

    void onOtherEntry(final long index) {
        others.add(index);
    }

    void truncateFrom(final long index) {
        others.removeFrom(index);
    }

    void commitUpTo(final long index) {
        if (index > floor) {
            lastAtFloor = lastAtMost(index);
            floor = index;
            others.removeBelow(index + 1);
        }
    }

    /** Starts a log after an entry. {@link #restore} must follow. */
    void resetAfter(final long baseIndex) {
        others.removeFrom(0);
        floor = baseIndex;
        lastAtFloor = 0;
    }

    /** Adopts a snapshot's last client entry, because recovery may not have read the entries before the snapshot. */
    void restore(final long snapshotIndex, final long lastClientIndex) {
        if (lastAtFloor <= snapshotIndex) {
            lastAtFloor = lastClientIndex;
        }
    }

    /** Whether {@link #lastAtMost} can answer for this index. */
    boolean covers(final long index) {
        return index >= floor || (lastAtFloor > 0 && index >= lastAtFloor);
    }

    /** The index of the last client entry at or before a covered index; 0 if there is none. */
    long lastAtMost(final long index) {
        final long last = others.lastAbsentAtMost(index);
        return last > floor ? last : lastAtFloor;
    }
}
