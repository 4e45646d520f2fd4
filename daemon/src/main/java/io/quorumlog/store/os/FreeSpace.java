package io.quorumlog.store.os;

import io.quorumlog.log.format.StorageException;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * What the log's disk has free. The flush thread looks with each reservation, and once a second: others fill the disk,
 * too. What it saw last is there for any thread.
 */
public final class FreeSpace {
    public static final long SPACING_NS = TimeUnit.SECONDS.toNanos(1);

    private final FileStore disk;
    private final LongSupplier nanoTime;
    private final long diskBytes;
    private volatile long bytes;

    private long lookedNs; // flush thread only

    /** @throws StorageException if the disk tells nothing */
    public FreeSpace(final Path directory, final LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        try {
            disk = Files.getFileStore(directory);
            diskBytes = disk.getTotalSpace();
            bytes = disk.getUsableSpace();
        } catch (final IOException e) {
            throw new StorageException("data directory " + directory + ": " + IoErrors.of(e), e);
        }
        lookedNs = nanoTime.getAsLong();
    }

    /** Size of the file system. */
    public long diskBytes() {
        return diskBytes;
    }

    /** Bytes that were free at the last look. */
    public long bytes() {
        return bytes;
    }

    /** Nanoseconds until the next look. */
    public long dueInNs() {
        return Math.max(0, SPACING_NS - (nanoTime.getAsLong() - lookedNs));
    }

    /** Looks. On the flush thread. */
    public void look() {
        lookedNs = nanoTime.getAsLong();
        try {
            bytes = disk.getUsableSpace();
        } catch (final IOException e) {
            // The last number stays: nobody may lose entries because a disk does not tell.
        }
    }
}
