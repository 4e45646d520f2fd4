package io.quorumlog.store;

import static io.quorumlog.store.PageSlots.PAGE_BYTES;

import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.log.format.RecordStream;
import java.util.ArrayDeque;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Caches pages of the log files. A missing page comes from the page cache if that takes no wait, and otherwise from a reader
 * thread. Mapped files would fault on the event loop instead, and add gigabytes to the process's memory usage.
 */
@NullMarked
final class ReadCache implements AutoCloseable {
    /** The longest read. A flush may have to wait for it. */
    static final int EXTENT_BYTES = 64 * 1024;
    /** What a sequential reader's miss loads. */
    static final int AHEAD_BYTES = 512 * 1024;

    private static final int EXTENT_PAGES = EXTENT_BYTES / PAGE_BYTES;
    /** A lookup scans up to a page from a slot of the file's index. */
    private static final int LEAST_PAGES = 2;

    /** Consecutive pages. */
    private final class Extent extends ReaderThreads.Read {
        final int[] slots = new int[EXTENT_PAGES];
        int count;
        long offset;
        long settledEnd;
        int length;

        Extent begin(final long position, final int pageCount, final long end) {
            count = pageCount;
            offset = RecordStream.offset(position);
            settledEnd = end;
            for (int i = 0; i < count; i++) {
                slots[i] = pages.take(position + (long) i * PAGE_BYTES);
            }
            loadingPages += count;
            return this;
        }

        @Override
        void run(final OpenFiles.File source, final UnsafeBuffer scratch) {
            copy(scratch, source.read(offset, scratch, count * PAGE_BYTES));
        }

        void copy(final UnsafeBuffer source, final int bytes) {
            length = bytes;
            for (int i = 0; i < count; i++) {
                pages.memory().putBytes(slots[i] * PAGE_BYTES, source, i * PAGE_BYTES, PAGE_BYTES);
            }
        }

        @Override
        void finish(final @Nullable RuntimeException error) {
            for (int i = 0; i < count; i++) {
                pages.settledBytes[slots[i]] =
                        error != null ? 0 : (int) Math.min(PAGE_BYTES, settledEnd - offset - (long) i * PAGE_BYTES);
                pages.readBytes[slots[i]] = length - i * PAGE_BYTES;
                pages.failures[slots[i]] = error;
                pages.use(slots[i]);
            }
            loadingPages -= count;
            unused.push(this);
        }
    }

    private final PageSlots pages;
    private final OpenFiles files;
    private final DiskReads reads;
    private final ReaderThreads threads;
    private final NativeBuffer own = new NativeBuffer().ensure(EXTENT_BYTES);
    private final ArrayDeque<Extent> unused = new ArrayDeque<>();
    private int loadingPages;
    private long fills;
    private long bytesRead;

    ReadCache(final int bytes, final OpenFiles files, final DiskReads reads, final ReaderThreads threads) {
        this.files = files;
        this.reads = reads;
        this.threads = threads;
        pages = new PageSlots(bytes / PAGE_BYTES);
    }

    UnsafeBuffer memory() {
        return pages.memory();
    }

    long fills() {
        return fills;
    }

    long bytesRead() {
        return bytesRead;
    }

    /**
     * Finds the bytes at a position, as far as they are in its page.
     *
     * @param settledEnd the offset from which the file may still change; the bytes end before it
     * @return their offset in {@link #memory}, or {@link PageSlots#NONE} if the file ends earlier
     */
    int locate(final long position, final int length, final long settledEnd) {
        final long page = position & -PAGE_BYTES;
        final int start = (int) (position - page);
        final int end = Math.min(PAGE_BYTES, start + length);
        int slot = pages.find(page);
        if (slot == PageSlots.NONE || pages.settledBytes[slot] < end) {
            discard(slot);
            fill(page, (start + length + PAGE_BYTES - 1) / PAGE_BYTES, settledEnd);
            slot = pages.find(page);
        }
        pages.use(slot);
        return pages.readBytes[slot] < end ? PageSlots.NONE : slot * PAGE_BYTES + start;
    }

    /** Adds a page of a closed file, from a buffer with the file's offsets. The file ends after a shorter one. */
    void put(final long page, final UnsafeBuffer file, final int length) {
        final int old = pages.find(page);
        if (old != PageSlots.NONE) {
            pages.forget(old);
        }
        final int slot = pages.take(page);
        pages.memory().putBytes(slot * PAGE_BYTES, file, (int) RecordStream.offset(page), length);
        pages.settledBytes[slot] = PAGE_BYTES;
        pages.readBytes[slot] = length;
        pages.use(slot);
    }

    private void discard(final int slot) {
        if (slot == PageSlots.NONE) {
            return;
        }
        if (pages.isLoading(slot) && reads.isDeferring()) {
            throw reads.pending(pages.loadedBy[slot]);
        }
        final RuntimeException failure = pages.failures[slot];
        pages.forget(slot);
        if (failure != null) {
            throw failure;
        }
    }

    private void fill(final long page, final int neededPages, final long settledEnd) {
        if (reads.isDeferring() && !files.hasRoomFor(RecordStream.file(page))) {
            throw reads.noRoom();
        }
        final OpenFiles.File file = files.get(RecordStream.file(page));
        // A sequential reader's extents double.
        final int behind = count(page - PAGE_BYTES, -PAGE_BYTES, EXTENT_PAGES, true);
        int count = missing(page, Math.max(Math.max(LEAST_PAGES, neededPages), behind), settledEnd);
        fills++;

        int length = file.readCached(RecordStream.offset(page), own.buffer, count * PAGE_BYTES) & -PAGE_BYTES;
        if (length > 0) {
            count = length / PAGE_BYTES;
        } else if (reads.isDeferring()) {
            load(
                    file,
                    page,
                    behind == EXTENT_PAGES ? AHEAD_BYTES / PAGE_BYTES : Math.max(count, neededPages),
                    settledEnd);
            throw pages.find(page) == PageSlots.NONE ? reads.noRoom() : ReadPending.INSTANCE;
        } else {
            reads.onBlocking();
            length = file.read(RecordStream.offset(page), own.buffer, count * PAGE_BYTES);
        }
        final Extent extent = newExtent(page, count, settledEnd);
        extent.copy(own.buffer, length);
        extent.finish(null);
    }

    /** At most half of the slots are loading, so that a page stays until its reader has seen it. */
    private void load(final OpenFiles.File file, final long first, final int pageCount, final long settledEnd) {
        for (int done = 0;
                done < pageCount && threads.hasRoom() && loadingPages < pages.count / (done == 0 ? 2 : 4); ) {
            final long page = first + (long) done * PAGE_BYTES;
            final int count = missing(page, pageCount - done, settledEnd);
            if (count == 0) {
                return;
            }
            final Extent extent = newExtent(page, count, settledEnd);
            final long read = threads.start(extent, file);
            for (int i = 0; i < count; i++) {
                pages.loadedBy[extent.slots[i]] = read;
            }
            done += count;
        }
    }

    private int missing(final long page, final int most, final long settledEnd) {
        final long settledPages = (settledEnd - RecordStream.offset(page) + PAGE_BYTES - 1) / PAGE_BYTES;
        return count(page, PAGE_BYTES, (int) Math.min(settledPages, Math.min(EXTENT_PAGES, most)), false);
    }

    private int count(final long page, final int step, final int most, final boolean arePresent) {
        int count = 0;
        while (count < most && (pages.find(page + (long) count * step) != PageSlots.NONE) == arePresent) {
            count++;
        }
        return count;
    }

    private Extent newExtent(final long page, final int count, final long settledEnd) {
        bytesRead += (long) count * PAGE_BYTES;
        return (unused.isEmpty() ? new Extent() : unused.pop()).begin(page, count, settledEnd);
    }

    @Override
    public void close() {
        pages.close();
        own.close();
    }
}
