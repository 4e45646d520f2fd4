package io.quorumlog.store;

import io.quorumlog.platform.MemoryLimit;
import io.quorumlog.store.os.AdvisedFile;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;

/**
 * Keeps only the newest part of the log ({@link #KEPT_BYTES}) in the page cache, where it serves slightly lagging
 * readers. Older pages are evicted as the log grows, so the log takes no memory from other processes and new entries
 * reuse the same pages. Otherwise a growing log would constantly need new pages, which cost many times more in a
 * virtual machine whose host has reclaimed the memory. Old pages that readers load again are left to the kernel.
 *
 * <p>Flush thread only.
 */
public final class PageCacheLimiter implements AutoCloseable {
    /** Size of the newest part of the log, whose caching is left to the kernel. */
    public static final long KEPT_BYTES = 768L * StoreLayout.MIB;

    /** The same once the history of streams is read or gathered. */
    public static final long HISTORY_BYTES = Math.max(KEPT_BYTES, MemoryLimit.bytes() / 4);

    /** Bytes evicted at a time, which takes about 0.05 ms. */
    static final long PORTION_BYTES = StoreLayout.MIB;

    private final Path directory;
    private final LongSupplier keptBytes;
    private int file;
    private long evictedTo;
    private AdvisedFile advised; // the file, or null before the first advice

    /**
     * @param file the newest file; the pages of older files stay in the page cache
     * @param keptBytes size of the newest part of the log, which is not evicted
     */
    PageCacheLimiter(final Path directory, final int file, final LongSupplier keptBytes) {
        this.directory = directory;
        this.file = file;
        this.keptBytes = keptBytes;
    }

    /** Evicts pages that are now too far from the log's end. */
    public void evict(final int currentFile, final long end) {
        while (file < currentFile && bytesToEnd(currentFile, end) >= keptBytes.getAsLong() + PORTION_BYTES) {
            evictedTo += PORTION_BYTES;
            final boolean isWhole = evictedTo >= StoreLayout.FILE_BYTES;
            if (advised == null) {
                advised = new AdvisedFile(directory.resolve(FileCycle.fileName(file)));
            }
            // Always start at offset 0, because earlier calls could not evict pages that were still being written back.
            advised.doNotNeed(0, isWhole ? 0 : evictedTo);
            if (isWhole) {
                close();
                file++;
                evictedTo = 0;
            }
        }
    }

    /** Returns how far eviction has advanced: the file number times the file size, plus the offset in that file. */
    public long evictedBefore() {
        return (long) file * StoreLayout.FILE_BYTES + evictedTo;
    }

    /** Skips deleted files. Their disk space is freed only after every descriptor is closed. */
    public void skipTo(final int oldestFile) {
        if (file < oldestFile) {
            close();
            file = oldestFile;
            evictedTo = 0;
        }
    }

    /**
     * Bytes from the last evicted page to the log's end, assuming that all files are full. Files that were rolled early
     * are shorter, so slightly more is evicted.
     */
    private long bytesToEnd(final int currentFile, final long end) {
        return (long) (currentFile - file) * StoreLayout.FILE_BYTES + end - evictedTo;
    }

    @Override
    public void close() {
        CloseHelper.quietClose(advised);
        advised = null;
    }
}
