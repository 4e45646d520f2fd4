package io.quorumlog.store;

import io.quorumlog.store.os.FileSpace;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.NullMarked;

/**
 * Decides when to write zeros to disk ahead of the log's end, which makes flushes cheaper. Without them, the file
 * system has to record during a flush that preallocated space now holds data, which adds a write and a wait. PostgreSQL
 * zero-fills its WAL segments for the same reason ({@code wal_init_zero}).
 *
 * <p>The disk has to write every byte twice, so zeroing is done only on ext4 and XFS, where it was measured, and not
 * while flushes are large. Under load, it pauses after a slow write. It does not pause for small flushes, which write
 * most blocks many times anyway. Without zeros, a flush that starts a new block would take four times as long as other
 * flushes on a journaling file system.
 */
@NullMarked
final class ZeroingPolicy {
    /**
     * Bytes written at a time between two flushes, which takes about 0.2 ms on a fast disk. Portions are no smaller
     * because the file system has bookkeeping to do for each one.
     */
    static final int PORTION_BYTES = StoreLayout.MIB / 2;

    /** How far the zeros should extend beyond the log's end. */
    static final int AHEAD_BYTES = 2 * StoreLayout.MIB;

    static final int LARGEST_FLUSH_BYTES = 256 * 1024;

    /** Flushes of at least this size indicate that the log is under load. */
    static final int LOADED_FLUSH_BYTES = 16 * 1024;

    /** A disk that takes longer to write a portion is slow, and cannot afford extra writes under load. */
    static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Bytes by which a log under load must grow before zeroing resumes on a slow disk. */
    static final int PAUSE_BYTES = 32 * StoreLayout.MIB;

    /** File systems that write blocks in place; btrfs, for example, never does. */
    private static final Set<String> FILE_SYSTEMS = Set.of("ext4", "xfs");

    private final NanoClock clock;
    private final boolean writesInPlace;
    private long startedNs;
    private long pausedUntil;

    ZeroingPolicy(final Path directory, final NanoClock clock) {
        this.clock = clock;
        writesInPlace = writesInPlace(directory);
    }

    private static boolean writesInPlace(final Path directory) {
        try {
            final FileStore disk = Files.getFileStore(directory);
            return FILE_SYSTEMS.contains(disk.type()) && FileSpace.PAGE_BYTES % disk.getBlockSize() == 0;
        } catch (final IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    boolean writesInPlace() {
        return writesInPlace;
    }

    void onNewFile() {
        pausedUntil = 0;
    }

    /** Whether zeros pay off after a flush of this size, in a file whose records end at {@code end}. */
    boolean allows(final long flushedBytes, final long end) {
        return writesInPlace
                && flushedBytes <= LARGEST_FLUSH_BYTES
                && (flushedBytes < LOADED_FLUSH_BYTES || end >= pausedUntil);
    }

    void beforeWrite() {
        startedNs = clock.nanoTime();
    }

    void afterWrite(final long end) {
        if (clock.nanoTime() - startedNs > SLOW_NS) {
            pausedUntil = end + PAUSE_BYTES;
        }
    }
}
