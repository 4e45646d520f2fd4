package io.quorumlog.store;

import io.quorumlog.store.os.AdvisedFile;
import java.nio.file.Path;
import org.agrona.CloseHelper;

/**
 * Limits what the page cache holds of the log to its newest part ({@link #KEPT_BYTES}), which serves readers that are a
 * little behind. Older pages are dropped as the log grows, so the log takes no memory from others, and the next entries
 * are written to the same pages. Otherwise a log that grows would need new pages all the time. A new page costs a
 * virtual machine many times as much if its host had taken the memory back. Old pages that readers bring back later are
 * left to the kernel.
 *
 * <p>On the flush thread.
 */
public final class PageCacheLimiter implements AutoCloseable {
    /** Bytes of the newest log that are left to the kernel's own judgement. */
    public static final long KEPT_BYTES = 768L * StoreLayout.MIB;

    /** Bytes dropped at a time, which takes some 0.05 ms. */
    static final long PORTION_BYTES = StoreLayout.MIB;

    private final Path directory;
    private final long keptBytes;
    private int file;
    private long letGoTo;
    private AdvisedFile advised; // the file, or null before the first advice

    /**
     * @param file the newest file; the pages of older ones stay in the page cache
     * @param keptBytes how much of the newest log is not dropped
     */
    PageCacheLimiter(final Path directory, final int file, final long keptBytes) {
        this.directory = directory;
        this.file = file;
        this.keptBytes = keptBytes;
    }

    /** Drops pages that are too far behind the log's end now. */
    public void letGo(final int currentFile, final long end) {
        while (file < currentFile && behind(currentFile, end) >= keptBytes + PORTION_BYTES) {
            letGoTo += PORTION_BYTES;
            final boolean isWhole = letGoTo >= StoreLayout.FILE_BYTES;
            if (advised == null) {
                advised = new AdvisedFile(directory.resolve(FileCycle.fileName(file)));
            }
            // From the file's start each time: pages that were still being written to the disk have not been dropped.
            advised.doNotNeed(0, isWhole ? 0 : letGoTo);
            if (isWhole) {
                close();
                file++;
                letGoTo = 0;
            }
        }
    }

    /** Passes over files that are deleted. The disk has their space back only when nobody has them open. */
    public void skipTo(final int oldestFile) {
        if (file < oldestFile) {
            close();
            file = oldestFile;
            letGoTo = 0;
        }
    }

    /**
     * Bytes from the pages dropped last to the log's end, as if all files were full. Files that were left earlier are
     * shorter, so a little more is dropped.
     */
    private long behind(final int currentFile, final long end) {
        return (long) (currentFile - file) * StoreLayout.FILE_BYTES + end - letGoTo;
    }

    @Override
    public void close() {
        CloseHelper.quietClose(advised);
        advised = null;
    }
}
