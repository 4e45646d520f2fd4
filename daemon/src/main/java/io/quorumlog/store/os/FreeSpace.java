package io.quorumlog.store.os;

import io.quorumlog.log.format.StorageException;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The free space on the log's disk. The flush thread measures it after each reservation or truncation, and once per
 * second because other processes also use the disk. Any thread can read the latest value.
 */
public final class FreeSpace {
    public static final long SPACING_NS = TimeUnit.SECONDS.toNanos(1);

    private final FileStore disk;
    private final LongSupplier nanoTime;
    private final long diskBytes;
    private volatile long bytes;

    private long refreshedNs; // flush thread only

    /** @throws StorageException if the file system cannot be queried */
    public FreeSpace(final Path directory, final LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        try {
            disk = Files.getFileStore(directory);
            diskBytes = disk.getTotalSpace();
            bytes = disk.getUsableSpace();
        } catch (final IOException e) {
            throw new StorageException("data directory " + directory + ": " + IoErrors.of(e), e);
        }
        refreshedNs = nanoTime.getAsLong();
    }

    /** Size of the file system. */
    public long diskBytes() {
        return diskBytes;
    }

    /** Free bytes at the last measurement. */
    public long bytes() {
        return bytes;
    }

    /** Nanoseconds until the next measurement is due. */
    public long dueInNs() {
        return Math.max(0, SPACING_NS - (nanoTime.getAsLong() - refreshedNs));
    }

    /** Measures the free space. Flush thread only. */
    public void refresh() {
        refreshedNs = nanoTime.getAsLong();
        try {
            bytes = disk.getUsableSpace();
        } catch (final IOException e) {
            // Keep the last value: a failed measurement must not cause entries to be deleted.
        }
    }
}
