package io.quorumlog.store;

import io.quorumlog.store.os.FileSpace;
import java.nio.file.Path;
import java.util.ArrayDeque;

/**
 * The files before the current one: what they take, and how the oldest of them go. The loop says up to which one they go.
 * The flush thread deletes them between two flushes, a step a turn.
 *
 * <p>To free a whole file at once would hold up the next flush. So a file is cut shorter and shorter before it is
 * deleted. A start must not take what is left of it for a damaged part of the log. So the file has another name by then,
 * by which a start knows that it may go ({@link LogDirectory}), and that name is on the disk.
 */
public final class OldFiles {
    /** Bytes freed at a time. */
    public static final long STEP_BYTES = 8L * StoreLayout.MIB;

    private static final long NOT_RENAMED = -1;

    private final FileSpace files;
    private final Path directory;
    private final Runnable onDeleted;
    private final ArrayDeque<Long> sizes; // loop only: of the files that stay, the oldest first
    private int oldestSized; // loop only: the first of these files
    private volatile long bytes;
    private volatile int deleteBefore;

    private volatile int next; // the file that goes next, set by the flush thread
    private long left = NOT_RENAMED; // flush thread only: what that file still takes

    /**
     * @param onDeleted measures the free space again
     * @param oldest number of the oldest file
     * @param sizes of that file and those behind it, without the current one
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

    /** Adds the file that was the current one. On the loop's thread, as is {@link #deleteBefore}. */
    void add(final long size) {
        sizes.add(size);
        bytes += size;
    }

    /** Lets the files before this one go. They don't count from now on. */
    void deleteBefore(final int file) {
        long gone = 0;
        for (; oldestSized < file && !sizes.isEmpty(); oldestSized++) {
            gone += sizes.remove();
        }
        bytes -= gone;
        deleteBefore = file;
    }

    /** Bytes of the files that stay. Any thread. */
    long bytes() {
        return bytes;
    }

    /** Number of the oldest file that stays. Any thread. */
    int oldest() {
        return deleteBefore;
    }

    /** Whether there is a file to delete. Any thread. */
    boolean isDeletionDue() {
        return next < deleteBefore;
    }

    /**
     * Takes the next step to delete the oldest file. On the flush thread.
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
            onDeleted.run(); // before anybody hears that the deletion has ended
            next++;
        }
        return true;
    }
}
