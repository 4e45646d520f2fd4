package io.quorumlog.store;

import io.quorumlog.store.os.FileSpace;
import io.quorumlog.store.os.FreeSpace;
import io.quorumlog.store.os.NoSpaceException;
import java.nio.file.Path;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reserves disk space ahead of the log's end, so that the loop need not wait for the disk: see
 * {@code docs/internals/durability.md}. Nothing is written where no space was reserved with fallocate before. Otherwise a record
 * might find no room, and a store by Chronicle to a mapped page without room on the disk would kill the process with a
 * signal.
 *
 * <p>The flush thread reserves in steps ({@link StoreLayout}), prepares the next file under the name at which Chronicle
 * looks when it rolls, cuts closed files that are much longer than their content, and deletes those that are not needed
 * any more ({@link OldFiles}).
 *
 * <p>The loop publishes where the log ends, and reads how far it may go. While too little is reserved, the log takes no
 * entries ({@link #isAhead}), and the member does not campaign, so that a new leader's first entry finds room. Only for
 * what can't wait, such as a vote, the loop reserves space itself. State that belongs together is one immutable object,
 * replaced under a lock.
 */
public final class LogSpace {
    /**
     * Bytes kept free behind the last record. The end mark takes 8, and Chronicle stores a few when it begins to use a
     * file.
     */
    private static final int SLACK_BYTES = 64;

    /** Chronicle makes its table file this long. */
    private static final int TABLE_FILE_BYTES = 131072;

    /**
     * Unused bytes that a closed file must have to be cut. Less is not worth it: to free space may hold up the disk,
     * and with it the next flush.
     */
    private static final int WORTH_CUTTING_BYTES = StoreLayout.MIB / 4;

    /** Chronicle stores to this much of a new file, through a mapping. */
    private static final long HEAD_BYTES = FileSpace.roundUp(StoreFormat.FIRST_DOCUMENT + SLACK_BYTES);

    /** See {@link #scatter}. */
    private static final int SCATTERED_PAGES = 5;

    private final FileSpace files;
    private final long maxRecordBytes;
    private final long aheadBytes; // what must be reserved behind the end for the log to take an entry
    private final ConcurrentLinkedQueue<ClosedFile> closedFiles = new ConcurrentLinkedQueue<>();
    private final SpaceReserve reserve;
    private final FreeSpace free;
    private final OldFiles oldFiles;
    private volatile Runnable onNeed = () -> {};
    private volatile Reservation reservation = new Reservation(0, 0, 0, 0, 0);
    private final AtomicLong end = new AtomicLong(); // set by the loop
    private volatile boolean isNextWanted;
    private Reservation askedFor; // loop only: the last reservation that it has reported as running out
    private int trimmedFile; // flush thread only

    /**
     * @param maxRecordBytes the largest record that will be appended
     * @param oldest number of the oldest file
     * @param closedBytes bytes that it takes, and each one behind it, without the current one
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
        oldFiles = new OldFiles(directory, this::lookAtDisk, oldest, closedBytes);
        this.maxRecordBytes = maxRecordBytes;
        aheadBytes = maxRecordBytes + StoreLayout.MAX_RESERVE_BYTES + SLACK_BYTES;
    }

    /**
     * Sets what is called, on the loop's thread, when space runs out soon. It wakes the thread that calls
     * {@link #maintain}.
     */
    public void onNeed(final Runnable action) {
        onNeed = action;
    }

    /** Number of the file that is appended to. */
    public int currentFile() {
        return reservation.file;
    }

    /** Number of the oldest file that is not to be deleted. */
    public int oldestFile() {
        return oldFiles.oldest();
    }

    /** Where the reserved part of a file ends; 0 if the file is not the current one. */
    long reservedEnd(final int file) {
        final Reservation current = reservation;
        return current.file == file ? current.reservedEnd : 0;
    }

    /** What the disk has free. */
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

    /** Lets the files before this one go, between two flushes. On the loop's thread. */
    public void deleteBefore(final int file) {
        oldFiles.deleteBefore(file);
        onNeed.run();
    }

    /** Where the current file's records end. */
    public long end() {
        return end.get();
    }

    /** Bytes that the files take, without what is only reserved ahead of the log's end. */
    long bytes() {
        return oldFiles.bytes() + end.get();
    }

    /**
     * Whether the current file may grow to {@code newEnd}. If not, this asks for the next file. On the loop's thread.
     */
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
     * Whether the largest record, and what closes a file, can be stored without waiting for the disk: in this file, or
     * if it is full, in the next. On the loop's thread.
     */
    boolean isAhead() {
        final Reservation current = reservation;
        return end.get() + aheadBytes <= current.reservedEnd
                || current.reservedEnd >= StoreLayout.FILE_BYTES && current.nextReservedEnd > 0;
    }

    /** Whether the next file has been prepared. On the loop's thread. */
    boolean isNextReady() {
        return reservation.nextReservedEnd > 0;
    }

    /**
     * Makes sure that a record ending at {@code newEnd} can be stored. There is room if {@link #isAhead} was true
     * before; else the loop reserves it here. On the loop's thread.
     *
     * @throws NoSpaceException if the disk is full
     */
    void require(final long newEnd) {
        if (newEnd + SLACK_BYTES > reservation.reservedEnd) {
            withReserve(() -> lengthen(newEnd + SLACK_BYTES));
        }
    }

    /**
     * Makes sure that the next file is prepared. If it is not, the loop prepares it here. On the loop's thread.
     *
     * @throws NoSpaceException if the disk is full
     */
    void requireNext() {
        if (!isNextReady()) {
            withReserve(this::prepareNext);
        }
    }

    /** Prepares the next file for a roll that is optional; false if the disk has no room. On the loop's thread. */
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

    /** Says that the log now ends here. On the loop's thread. */
    void publishEnd(final long newEnd) {
        // Not a volatile store: the loop would wait, for each record, until that has left the processor's store buffer.
        // The flush thread may therefore see this end late. That does no harm, because up to dueAt there is room for
        // another record.
        end.setRelease(newEnd);
        if (newEnd > reservation.dueAt) {
            // This store is volatile. So either the flush thread sees the new end in what it does now, or the loop sees
            // here what the flush thread has just reserved.
            end.set(newEnd);
            final Reservation current = reservation;
            if (newEnd > current.dueAt && current != askedFor) {
                askedFor = current;
                onNeed.run();
            }
        }
    }

    /**
     * Says that a file has become the current one. It was reserved by {@link #reserveFirst}, or as the next file. On
     * the loop's thread.
     *
     * @param newEnd where its records end
     * @param oldEnd where the file before it ends, its end mark included; 0 if no file was closed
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
     * Reserves space for Chronicle's table file, and the first step of the current file. To be called before Chronicle
     * is opened.
     *
     * @param file number of the current file
     * @param prepared whether it does not exist yet, and is to be prepared for Chronicle
     * @param usedEnd where its records end
     * @throws NoSpaceException if the disk is full
     */
    public void reserveFirst(final int file, final boolean prepared, final long usedEnd) {
        reserve.allocate();
        withReserve(() -> allocateFirst(file, prepared, usedEnd));
        reserve.ensureSlack();
        free.look();
    }

    private void allocateFirst(final int file, final boolean prepared, final long usedEnd) {
        files.allocate("metadata.cq4t", 0, TABLE_FILE_BYTES);
        end.set(usedEnd);
        if (prepared) {
            reserved(file, prepare(file), 0);
        } else {
            final long most = Math.max(StoreLayout.FILE_BYTES, usedEnd + aheadBytes);
            final long reservedEnd = FileSpace.roundUp(Math.min(most, usedEnd + stepBytes()));
            files.allocate(FileCycle.fileName(file), usedEnd, reservedEnd);
            reserved(file, reservedEnd, 0);
        }
    }

    /**
     * Does what is due, and says whether there was anything. On the flush thread.
     *
     * @throws NoSpaceException if the disk is full; what is reserved so far stays good
     */
    public boolean maintain() {
        boolean worked = cutClosedFiles();
        if (reservation.file != trimmedFile) {
            trimCurrent();
            worked = true;
        }
        boolean hasReserved = false;
        while (reserveWhereThereIsRoom()) {
            hasReserved = true;
        }
        if (hasReserved || free.dueInNs() < FreeSpace.SPACING_NS / 2) {
            lookAtDisk();
        }
        return worked || hasReserved;
    }

    private void lookAtDisk() {
        reserve.refill(stepBytes());
        free.look();
    }

    /**
     * Likewise, for what nobody waits for: takes a step to delete old files, if there are any that may go. It takes more
     * steps behind a large flush, or else such flushes would fill the disk faster than files go.
     */
    public boolean deleteSome(final long flushedBytes) {
        final long most = 1 + 2 * flushedBytes / OldFiles.STEP_BYTES;
        int steps = 0;
        while (steps < most && oldFiles.deleteSome()) {
            steps++;
        }
        return steps > 0;
    }

    /** Nanoseconds until there is work that needs no word from the loop. On the flush thread. */
    public long dueInNs() {
        return oldFiles.isDeletionDue() ? 0 : free.dueInNs();
    }

    /** On a full disk, trimmed files are deleted first, and then the reserve is used. */
    private boolean reserveWhereThereIsRoom() {
        while (true) {
            try {
                return reserveWhatIsDue();
            } catch (final NoSpaceException e) {
                if (!oldFiles.deleteSome() && !reserve.release()) {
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

    /** Gives back what was reserved and not used. For a clean stop, after Chronicle has been closed. */
    public void releaseUnused() {
        cutClosedFiles();
        files.trim(FileCycle.fileName(reservation.file), FileSpace.roundUp(end.get()));
        files.delete(FileCycle.preparedName(reservation.file + 1));
    }

    /** Cuts the current file to its reserved part. Chronicle has made it as long as its mapping. */
    private synchronized void trimCurrent() {
        final Reservation current = reservation;
        final String name = FileCycle.fileName(current.file);
        files.trim(name, current.reservedEnd);
        scatter(name, current.reservedEnd);
        trimmedFile = current.file;
    }

    /**
     * Reserves single pages in the part of the file that is reserved later, so that the file consists of more than a
     * few pieces from the start. ext4 keeps four pieces in the inode, and more in a block of their own. With about four
     * pieces it would make that block at each flush and free it again, and the disk might be told each time. If there
     * is no room for these pages, flushes only take longer.
     */
    private void scatter(final String name, final long reservedEnd) {
        final long distance = FileSpace.roundUp((StoreLayout.FILE_BYTES - reservedEnd) / (SCATTERED_PAGES + 1));
        for (int i = 1; i <= SCATTERED_PAGES; i++) {
            final long from = reservedEnd + i * distance;
            if (from < StoreLayout.FILE_BYTES) {
                files.allocateBehind(name, from, from + 1);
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

    /** Makes the file that Chronicle will use next, and says how much of it is reserved. */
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
        final long lengthenAt = isWhole ? Long.MAX_VALUE : reservedEnd - stepBytes() * 3 / 4;
        final long nextAt = nextReservedEnd > 0 ? Long.MAX_VALUE : StoreLayout.NEXT_FILE_AT;
        reservation = new Reservation(file, reservedEnd, nextReservedEnd, lengthenAt, Math.min(lengthenAt, nextAt));
    }

    private long stepBytes() {
        return StoreLayout.stepBytes(maxRecordBytes, reserve.isInUse() ? 0 : bytes(), free.diskBytes());
    }

    private boolean cutClosedFiles() {
        boolean worked = false;
        for (ClosedFile closed = closedFiles.poll(); closed != null; closed = closedFiles.poll()) {
            if (closed.file >= oldFiles.oldest()) { // else it is being deleted
                files.trim(FileCycle.fileName(closed.file), closed.bytes);
            }
            worked = true;
        }
        return worked;
    }

    /**
     * How far the loop may go.
     *
     * @param nextReservedEnd bytes reserved in the next file, or 0 while it is not there
     * @param lengthenAt once the log's end is past this, more of the current file is reserved
     * @param dueAt once the log's end is past this, there is anything to reserve
     */
    private record Reservation(int file, long reservedEnd, long nextReservedEnd, long lengthenAt, long dueAt) {}

    /** A file left by a roll, to be cut to this length if it is longer. */
    private record ClosedFile(int file, long bytes) {}
}
