package io.quorumlog.store;

import io.quorumlog.store.os.FileSpace;
import io.quorumlog.store.os.FreeSpace;
import io.quorumlog.store.os.NoSpaceException;
import java.nio.file.Path;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Preallocates disk space ahead of the log's end, so that the event loop need not wait for the disk. Writes go only to
 * space that was reserved with fallocate. Otherwise a record might not fit on the disk, and a write by Chronicle to a
 * mapped page without disk space would kill the process with a signal.
 *
 * <p>The flush thread reserves space in steps ({@link StoreLayout}), prepares the next file under the name that
 * Chronicle looks for when it rolls, truncates closed files that are much longer than their content, and deletes
 * obsolete files ({@link OldFiles}). It truncates only unused space, which no tailer reads
 * ({@link StoreFormat#minimumLength}).
 *
 * <p>The event loop publishes the log's end and reads how far it may write. While too little is reserved
 * ({@link #isAhead}), the log accepts no entries and the member does not campaign, so that a new leader's first entry
 * always fits. The event loop reserves space itself only for records that cannot wait, such as a vote. Related state is
 * kept in one immutable object, which is replaced under a lock.
 *
 * <p>The next file is prepared in advance because all members roll at about the same time, so a slow roll would delay
 * every append.
 */
public final class LogSpace {
    /**
     * Bytes kept free after the last record. The end mark takes 8, and Chronicle writes a few when it starts using a
     * file.
     */
    private static final int SLACK_BYTES = 64;

    /** The length that Chronicle gives its table file. */
    private static final int TABLE_FILE_BYTES = 131072;

    /**
     * A closed file is truncated only if it has this many unused bytes. Less is not worthwhile, because freeing space
     * may stall the disk and delay the next flush.
     */
    private static final int WORTH_CUTTING_BYTES = StoreLayout.MIB / 4;

    /** The part of a new file that Chronicle writes through a mapping. */
    private static final long HEAD_BYTES = FileSpace.roundUp(StoreFormat.FIRST_DOCUMENT + SLACK_BYTES);

    /** See {@link #scatter}. */
    private static final int SCATTERED_PAGES = 5;

    private final FileSpace files;
    private final long maxRecordBytes;
    private final long aheadBytes; // must be reserved beyond the end before the log accepts an entry
    private final ConcurrentLinkedQueue<ClosedFile> closedFiles = new ConcurrentLinkedQueue<>();
    private final SpaceReserve reserve;
    private final FreeSpace free;
    private final OldFiles oldFiles;
    private volatile Runnable onNeed = () -> {};
    private volatile Reservation reservation = new Reservation(0, 0, 0, 0, 0);
    private final AtomicLong end = new AtomicLong(); // set by the event loop
    private volatile boolean isNextWanted;
    private Reservation askedFor; // event loop only: the last reservation reported as running low
    private int trimmedFile; // flush thread only

    /**
     * @param maxRecordBytes the largest record that will be appended
     * @param oldest number of the oldest file
     * @param closedBytes sizes of the closed files, oldest first
     */
    public LogSpace(
            final Path directory,
            final SpaceReserve reserve,
            final long maxRecordBytes,
            final int oldest,
            final long... closedBytes) {
        files = new FileSpace(directory);
        free = new FreeSpace(directory, System::nanoTime);
        this.reserve = reserve;
        oldFiles = new OldFiles(directory, this::refreshFreeSpace, oldest, closedBytes);
        this.maxRecordBytes = maxRecordBytes;
        aheadBytes = maxRecordBytes + StoreLayout.MAX_RESERVE_BYTES + SLACK_BYTES;
    }

    /**
     * Sets the callback that the event loop runs when reserved space gets low. The callback must wake the thread that
     * calls {@link #maintain}.
     */
    public void onNeed(final Runnable action) {
        onNeed = action;
    }

    /** Number of the file that is appended to. */
    public int currentFile() {
        return reservation.file;
    }

    /** Number of the oldest retained file. */
    public int oldestFile() {
        return oldFiles.oldest();
    }

    /** End offset of a file's reserved part, or 0 if the file is not the current one. */
    long reservedEnd(final int file) {
        final Reservation current = reservation;
        return current.file == file ? current.reservedEnd : 0;
    }

    FreeSpace free() {
        return free;
    }

    public SpaceReserve reserve() {
        return reserve;
    }

    /** Whether files are being deleted. Once this is false, {@link #free()} includes their space. Any thread. */
    public boolean isDeleting() {
        return oldFiles.isDeletionDue();
    }

    /** Schedules the files before {@code file} for deletion between flushes. Event-loop thread only. */
    public void deleteBefore(final int file) {
        oldFiles.deleteBefore(file);
        onNeed.run();
    }

    /** End offset of the current file's records. */
    public long end() {
        return end.get();
    }

    /** Total size of the files, excluding the space reserved ahead of the log's end. */
    long bytes() {
        return oldFiles.bytes() + end.get();
    }

    /** The unused space of this file and the next, beyond what always stays reserved. */
    long spareBytes() {
        final Reservation current = reservation;
        final long unused = current.reservedEnd - end.get() + current.nextReservedEnd;
        return Math.max(0, unused - leastUnusedBytes());
    }

    private long leastUnusedBytes() {
        return stepBytes() * 3 / 4;
    }

    /** Whether the current file may grow to {@code newEnd}. If not, requests the next file. Event-loop thread only. */
    boolean fits(final long newEnd) {
        if (newEnd + SLACK_BYTES <= StoreLayout.FILE_BYTES) {
            return true;
        }
        if (!isNextWanted) {
            isNextWanted = true;
            onNeed.run();
        }
        return false;
    }

    /**
     * Whether the largest record and the records that close a file can be stored without waiting for the disk, either
     * in this file or, if it is full, in the next. Event-loop thread only.
     */
    boolean isAhead() {
        final Reservation current = reservation;
        return end.get() + aheadBytes <= current.reservedEnd
                || current.reservedEnd >= StoreLayout.FILE_BYTES && current.nextReservedEnd > 0;
    }

    /** Whether the next file has been prepared. Event-loop thread only. */
    boolean isNextReady() {
        return reservation.nextReservedEnd > 0;
    }

    /**
     * Ensures that a record ending at {@code newEnd} can be stored. The space is already reserved if {@link #isAhead}
     * returned true; otherwise this call reserves it. Event-loop thread only.
     *
     * @throws NoSpaceException if the disk is full
     */
    void require(final long newEnd) {
        if (newEnd + SLACK_BYTES > reservation.reservedEnd) {
            withReserve(() -> lengthen(newEnd + SLACK_BYTES));
        }
    }

    /**
     * Prepares the next file unless it is ready. Event-loop thread only.
     *
     * @throws NoSpaceException if the disk is full
     */
    void requireNext() {
        if (!isNextReady()) {
            withReserve(this::prepareNext);
        }
    }

    /** Prepares the next file for an optional roll. Returns false if the disk is full. Event-loop thread only. */
    boolean tryPrepareNext() {
        try {
            requireNext();
            return true;
        } catch (final NoSpaceException e) {
            return false;
        }
    }

    private void withReserve(final Runnable allocation) {
        while (true) {
            try {
                allocation.run();
                return;
            } catch (final NoSpaceException e) {
                if (!reserve.release()) {
                    throw e;
                }
            }
        }
    }

    /** Publishes the log's new end. Event-loop thread only. */
    void publishEnd(final long newEnd) {
        // Not a volatile store, which would make the event loop wait for the CPU's store buffer to drain on every
        // record. The flush thread may therefore see the new end late. That is harmless, because up to dueAt there is
        // room for another record.
        end.setRelease(newEnd);
        if (newEnd > reservation.dueAt) {
            // This store is volatile, so either the flush thread sees the new end in its current pass, or the event
            // loop sees the flush thread's new reservation here.
            end.set(newEnd);
            final Reservation current = reservation;
            if (newEnd > current.dueAt && current != askedFor) {
                askedFor = current;
                onNeed.run();
            }
        }
    }

    /**
     * Records that a file has become the current file. It was reserved by {@link #reserveFirst} or as the next file.
     * Event-loop thread only.
     *
     * @param newEnd end offset of the file's records
     * @param oldEnd end offset of the previous file, including its end mark; 0 if no file was closed
     */
    synchronized void onFileBegun(final int file, final long newEnd, final long oldEnd) {
        final Reservation old = reservation;
        isNextWanted = false;
        end.set(newEnd);
        reserved(file, old.file == file ? old.reservedEnd : old.nextReservedEnd, 0);
        if (oldEnd > 0) {
            final long used = FileSpace.roundUp(oldEnd);
            final boolean isCut = old.reservedEnd - used >= WORTH_CUTTING_BYTES;
            final ClosedFile closed = new ClosedFile(old.file, isCut ? used : old.reservedEnd);
            oldFiles.add(closed.bytes);
            closedFiles.add(closed);
            onNeed.run();
        }
    }

    /**
     * Reserves space for Chronicle's table file and for the first step of the current file. Must be called before
     * Chronicle is opened.
     *
     * @param file number of the current file
     * @param prepared whether the file does not exist yet and must be prepared for Chronicle
     * @param usedEnd end offset of the file's records
     * @throws NoSpaceException if the disk is full
     */
    public void reserveFirst(final int file, final boolean prepared, final long usedEnd) {
        reserve.allocate();
        withReserve(() -> allocateFirst(file, prepared, usedEnd));
        reserve.ensureSlack();
        free.refresh();
    }

    private void allocateFirst(final int file, final boolean prepared, final long usedEnd) {
        files.allocate(StoreLayout.TABLE_NAME, 0, TABLE_FILE_BYTES);
        end.set(usedEnd);
        if (prepared) {
            reserved(file, prepare(file), 0);
        } else {
            final long most = Math.max(StoreLayout.FILE_BYTES, usedEnd + aheadBytes);
            final long reservedEnd = FileSpace.roundUp(Math.min(most, usedEnd + stepBytes()));
            files.allocate(FileCycle.fileName(file), files.length(FileCycle.fileName(file)), reservedEnd);
            reserved(file, reservedEnd, 0);
        }
    }

    /**
     * Performs the truncations and reservations that are due, and returns whether there were any. Flush thread only.
     *
     * @throws NoSpaceException if the disk is full; existing reservations remain valid
     */
    public boolean maintain() {
        boolean worked = cutClosedFiles();
        if (reservation.file != trimmedFile) {
            trimCurrent();
            worked = true;
        }
        while (reserveWhereThereIsRoom()) {
            worked = true;
        }
        if (worked || free.dueInNs() < FreeSpace.SPACING_NS / 2) {
            refreshFreeSpace();
        }
        return worked;
    }

    private void refreshFreeSpace() {
        reserve.refill(stepBytes());
        free.refresh();
    }

    /**
     * Advances the deletion of obsolete files, and returns whether there was anything to do. Takes more steps after a
     * large flush; otherwise large flushes would fill the disk faster than files are deleted. Flush thread only.
     */
    public boolean deleteSome(final long flushedBytes) {
        final long most = 1 + 2 * flushedBytes / OldFiles.STEP_BYTES;
        int steps = 0;
        while (steps < most && deleteStep()) {
            steps++;
        }
        return steps > 0;
    }

    private boolean deleteStep() {
        if (!oldFiles.isDeletionDue()) {
            return false;
        }
        cutClosedFiles(); // so that the end of the file, which stays readable, holds its last records
        return oldFiles.deleteSome();
    }

    /** See {@link OldFiles#abandon}. */
    void abandonDeletion() {
        oldFiles.abandon();
    }

    /** Nanoseconds until work is due that the event loop does not trigger. Flush thread only. */
    public long dueInNs() {
        return oldFiles.isDeletionDue() ? 0 : free.dueInNs();
    }

    /** On a full disk, trimmed files are deleted first, and then the reserve is used. */
    private boolean reserveWhereThereIsRoom() {
        while (true) {
            try {
                return reserveWhatIsDue();
            } catch (final NoSpaceException e) {
                if (!deleteStep() && !reserve.release()) {
                    throw e;
                }
            }
        }
    }

    private synchronized boolean reserveWhatIsDue() {
        final Reservation current = reservation;
        if (end.get() > current.lengthenAt) {
            lengthen(Math.min(StoreLayout.FILE_BYTES, Math.max(current.reservedEnd, end.get()) + stepBytes()));
        } else if (current.nextReservedEnd == 0 && (isNextWanted || end.get() > StoreLayout.NEXT_FILE_AT)) {
            prepareNext();
        }
        return reservation != current;
    }

    /** Releases unused reserved space. Called during a clean shutdown, after Chronicle has been closed. */
    public void releaseUnused() {
        cutClosedFiles();
        files.trim(FileCycle.fileName(reservation.file), StoreFormat.minimumLength(end.get()));
        files.delete(FileCycle.preparedName(reservation.file + 1));
    }

    /** Truncates the current file to its reserved part. Chronicle has extended it to the length of its mapping. */
    private synchronized void trimCurrent() {
        final Reservation current = reservation;
        final String name = FileCycle.fileName(current.file);
        files.trim(name, current.reservedEnd);
        scatter(name, current.reservedEnd);
        trimmedFile = current.file;
    }

    /**
     * Allocates single pages in the part of the file that is not reserved yet, so that the file has more than a few
     * extents from the start. ext4 keeps up to four extents in the inode, and uses a separate block for more. With
     * about four extents, it would allocate and free that block on every flush, and might notify the disk each time. If
     * there is no space for these pages, flushes are merely slower.
     */
    private void scatter(final String name, final long reservedEnd) {
        final long distance = FileSpace.roundUp((StoreLayout.FILE_BYTES - reservedEnd) / (SCATTERED_PAGES + 1));
        for (int i = 1; i <= SCATTERED_PAGES; i++) {
            final long from = reservedEnd + i * distance;
            if (from < StoreLayout.FILE_BYTES) {
                files.allocateBeyondEnd(name, from, from + 1);
            }
        }
    }

    private synchronized void lengthen(final long newEnd) {
        final Reservation current = reservation;
        final long reservedEnd = FileSpace.roundUp(newEnd);
        if (current.reservedEnd < reservedEnd) {
            files.allocate(FileCycle.fileName(current.file), current.reservedEnd, reservedEnd);
            reserved(current.file, reservedEnd, current.nextReservedEnd);
        }
    }

    private synchronized void prepareNext() {
        final Reservation current = reservation;
        if (current.nextReservedEnd > 0) {
            return;
        }
        reserved(current.file, current.reservedEnd, prepare(current.file + 1));
    }

    /** Creates the file that Chronicle will use next, and returns the number of bytes reserved in it. */
    private long prepare(final int file) {
        final String name = FileCycle.preparedName(file);
        files.delete(name);
        final long reservedEnd = FileSpace.roundUp(StoreFormat.FIRST_DOCUMENT + stepBytes());
        files.allocate(name, 0, reservedEnd);
        files.writeZeros(name, 0, HEAD_BYTES);
        return reservedEnd;
    }

    private void reserved(final int file, final long reservedEnd, final long nextReservedEnd) {
        final boolean isWhole = reservedEnd >= StoreLayout.FILE_BYTES;
        final long lengthenAt = isWhole ? Long.MAX_VALUE : reservedEnd - leastUnusedBytes();
        final long nextAt = nextReservedEnd > 0 ? Long.MAX_VALUE : StoreLayout.NEXT_FILE_AT;
        reservation = new Reservation(file, reservedEnd, nextReservedEnd, lengthenAt, Math.min(lengthenAt, nextAt));
    }

    long stepBytes() {
        return StoreLayout.stepBytes(maxRecordBytes, reserve.isInUse() ? 0 : bytes(), free.diskBytes());
    }

    private boolean cutClosedFiles() {
        boolean worked = false;
        for (ClosedFile closed = closedFiles.poll(); closed != null; closed = closedFiles.poll()) {
            if (oldFiles.isLinked(closed.file)) {
                files.trim(FileCycle.fileName(closed.file), closed.bytes);
            }
            worked = true;
        }
        return worked;
    }

    /**
     * How far the event loop may write.
     *
     * @param nextReservedEnd bytes reserved in the next file, or 0 if that file does not exist yet
     * @param lengthenAt once the log's end passes this offset, more of the current file is reserved
     * @param dueAt once the log's end passes this offset, some reservation is due
     */
    private record Reservation(int file, long reservedEnd, long nextReservedEnd, long lengthenAt, long dueAt) {}

    /** A file closed by a roll, to be truncated to {@code bytes} if it is longer. */
    private record ClosedFile(int file, long bytes) {}
}
