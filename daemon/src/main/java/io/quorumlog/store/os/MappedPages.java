package io.quorumlog.store.os;

import org.jspecify.annotations.NullMarked;

/** Controls which pages of a writable file mapping are in memory. Offsets are those of the file. */
@NullMarked
public final class MappedPages {
    private final long address;

    /** Disables read-ahead for the mapping: it would create large folios, and a flush writes whole folios. */
    public MappedPages(final long address, final long length) {
        this.address = address;
        LibC.madvise(address, length, LibC.MADV_RANDOM);
    }

    /** The address of the file's first byte. */
    public long address() {
        return address;
    }

    /** Whether {@link #makeWritable} works, as it does from Linux 5.14 on. Only a real page shows that under gVisor. */
    public boolean isSupported() {
        return makeWritable(0, FileSpace.PAGE_BYTES) && makeReadable(0, FileSpace.PAGE_BYTES);
    }

    /**
     * Takes the page faults that stores to a range would take.
     *
     * @return false if a store to the range would raise SIGBUS
     */
    public boolean makeWritable(final long from, final long to) {
        return populate(from, to, LibC.MADV_POPULATE_WRITE);
    }

    /** Like {@link #makeWritable}, for loads. */
    public boolean makeReadable(final long from, final long to) {
        return populate(from, to, LibC.MADV_POPULATE_READ);
    }

    private boolean populate(final long from, final long to, final int advice) {
        final long start = LibC.pageStart(from);
        return LibC.madvise(address + start, to - start, advice);
    }

    /** Removes a range from the process's resident memory. Its data stays in the page cache, flushed or not. */
    public void release(final long from, final long to) {
        final long start = LibC.pageStart(from);
        LibC.madvise(address + start, LibC.pageStart(to) - start, LibC.MADV_DONTNEED);
    }
}
