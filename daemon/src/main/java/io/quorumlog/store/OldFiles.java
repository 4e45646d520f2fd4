package io.quorumlog.store;

import io.quorumlog.store.os.FileSpace;
import java.nio.file.Path;
import java.util.ArrayDeque;

/**
 * Tracks the sizes of closed files and deletes the oldest ones. The event loop decides which files to delete. The flush
 * thread deletes them between flushes, one step at a time.
 *
 * <p>Freeing a whole file at once would delay the next flush, so a file is truncated in steps before it is deleted.
 * Startup must not mistake the remainder for a damaged part of the log. The file is therefore first renamed, durably,
 * to a name that tells {@code LogDirectory} to delete it.
 */
public final class OldFiles {
    /** Bytes freed per step. */
    public static final long STEP_BYTES = 8L * StoreLayout.MIB;

    private static final long NOT_RENAMED = -1;

    private final FileSpace files;
    private final Path directory;
    private final Runnable onDeleted;
    private final ArrayDeque<Long> sizes; // event loop only: sizes of the retained files, oldest first
    private int oldestSized; // event loop only: number of the first file in sizes
    private volatile long bytes;
    private volatile int deleteBefore;

    private volatile int next; // the next file to delete, set by the flush thread
    private long left = NOT_RENAMED; // flush thread only: that file's remaining size

    /**
     * @param onDeleted measures the free space again
     * @param oldest number of the oldest file
     * @param sizes sizes of the closed files, oldest first
     */
    OldFiles(final Path directory, final Runnable onDeleted, final int oldest, final long... sizes) {
        files = new FileSpace(directory);
        this.directory = directory;
        this.onDeleted = onDeleted;
        oldestSized = oldest;
        this.sizes = new ArrayDeque<>();
        for (final long size : sizes) {
            add(size);
        }
        next = oldest;
        deleteBefore = oldest;
    }

    /** Adds a newly closed file. Event-loop thread only, like {@link #deleteBefore}. */
    void add(final long size) {
        sizes.add(size);
        bytes += size;
    }

    /** Schedules the files before {@code file} for deletion, and stops counting their size. */
    void deleteBefore(final int file) {
        long deletedBytes = 0;
        for (; oldestSized < file && !sizes.isEmpty(); oldestSized++) {
            deletedBytes += sizes.remove();
        }
        bytes -= deletedBytes;
        deleteBefore = file;
    }

    /** Total size of the retained files. Any thread. */
    long bytes() {
        return bytes;
    }

    /** Number of the oldest retained file. Any thread. */
    int oldest() {
        return deleteBefore;
    }

    /** Whether there is a file to delete. Any thread. */
    boolean isDeletionDue() {
        return next < deleteBefore;
    }

    /**
     * Performs the next step of deleting the oldest file. Flush thread only.
     *
     * @return false if there was nothing to do
     */
    boolean deleteSome() {
        if (!isDeletionDue()) {
            return false;
        }
        final String name = FileCycle.discardedName(next);
        if (left == NOT_RENAMED) {
            left = files.rename(FileCycle.fileName(next), name);
            FileForce.forceDirectory(directory);
        } else if (left > STEP_BYTES) {
            left -= STEP_BYTES;
            files.trim(name, left);
        } else {
            files.delete(name);
            left = NOT_RENAMED;
            onDeleted.run(); // before other threads can see that the deletion has finished
            next++;
        }
        return true;
    }
}
