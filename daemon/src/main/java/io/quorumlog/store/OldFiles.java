package io.quorumlog.store;

import io.quorumlog.store.os.UnlinkedFile;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.concurrent.locks.ReentrantLock;
import org.agrona.CloseHelper;

/**
 * Tracks the sizes of closed files and deletes the oldest ones. The event loop decides which files to delete. The flush
 * thread deletes them between flushes, one step at a time.
 *
 * <p>Freeing a whole file at once would delay the next flush, and would not happen at all while a reader in another
 * process has the file mapped. A file is therefore unlinked first, durably, so that startup never finds it with holes.
 * Then its space is freed in steps ({@link UnlinkedFile}).
 */
public final class OldFiles {
    /** Bytes freed per step. */
    public static final long STEP_BYTES = 8L * StoreLayout.MIB;

    /** The end of a deleted file stays readable, so that a tailer that is almost up to date reaches the next file. */
    public static final long READABLE_BYTES = StoreLayout.MIB;

    private final Path directory;
    private final Runnable onDeleted;
    private final ArrayDeque<Long> sizes; // event loop only: sizes of the retained files, oldest first
    private int oldestSized; // event loop only: number of the first file in sizes
    private volatile long bytes;
    private volatile int deleteBefore;

    private volatile int next; // the next file to delete, set by the flush thread
    private final ReentrantLock lock = new ReentrantLock();
    private UnlinkedFile unlinked; // changed under the lock: that file, once it is unlinked

    /**
     * @param onDeleted measures the free space again
     * @param oldest number of the oldest file
     * @param sizes sizes of the closed files, oldest first
     */
    OldFiles(final Path directory, final Runnable onDeleted, final int oldest, final long... sizes) {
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

    /** Whether a file still has its name. Flush thread only. */
    boolean isLinked(final int file) {
        return file > next || file == next && unlinked == null;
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
        lock.lock();
        try {
            step();
        } finally {
            lock.unlock();
        }
        return true;
    }

    private void step() {
        if (unlinked == null) {
            unlinked = UnlinkedFile.unlink(directory.resolve(FileCycle.fileName(next)), READABLE_BYTES);
            FileForce.forceDirectory(directory);
        } else if (!unlinked.free(STEP_BYTES)) {
            abandon();
            onDeleted.run(); // before other threads can see that the deletion has finished
            next++;
        }
    }

    /** Closes the file that is being deleted, which frees the rest of it. Does not wait for a step that hangs. */
    void abandon() {
        if (lock.tryLock()) {
            try {
                CloseHelper.close(unlinked);
                unlinked = null;
            } finally {
                lock.unlock();
            }
        }
    }
}
