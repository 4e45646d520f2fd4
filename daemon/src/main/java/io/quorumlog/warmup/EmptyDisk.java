package io.quorumlog.warmup;

import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.recovery.StoredFiles;

/** A disk on which recovery finds no files, and which never fills. */
final class EmptyDisk implements DiskSpace, StoredFiles {
    private static final long BYTES = 1L << 40;

    @Override
    public long totalBytes() {
        return BYTES;
    }

    @Override
    public long freeBytes() {
        return BYTES;
    }

    @Override
    public boolean isDeleting() {
        return false;
    }

    @Override
    public boolean isUsingReserve() {
        return false;
    }

    @Override
    public int[] numbers() {
        return new int[0];
    }

    @Override
    public String name(final int file) {
        return Integer.toString(file);
    }

    @Override
    public boolean isForeign(final int file) {
        return false;
    }

    @Override
    public long flushedBefore() {
        return 0;
    }

    @Override
    public Scan scan(final int file) {
        return scan(file, 0);
    }

    @Override
    public Scan scan(final int file, final long offset) {
        throw new IllegalArgumentException("there is no file " + file);
    }
}
