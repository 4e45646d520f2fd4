package io.quorumlog.replica;

import io.quorumlog.log.DiskSpace;

/** A disk whose state a test sets. */
final class FakeDisk implements DiskSpace {
    static final long TOTAL_BYTES = 100L << 30;
    /** A value for {@code retain-free-bytes}. */
    static final long WANTED_FREE_BYTES = 10L << 30;

    long free = TOTAL_BYTES / 2;
    boolean isUsingReserve;
    boolean isDeleting;

    /** Sets the free space just below {@link #WANTED_FREE_BYTES}, or far above it. */
    void low(final boolean isLow) {
        free = isLow ? WANTED_FREE_BYTES - 1 : TOTAL_BYTES / 2;
    }

    @Override
    public long totalBytes() {
        return TOTAL_BYTES;
    }

    @Override
    public long freeBytes() {
        return free;
    }

    @Override
    public boolean isDeleting() {
        return isDeleting;
    }

    @Override
    public boolean isUsingReserve() {
        return isUsingReserve;
    }
}
