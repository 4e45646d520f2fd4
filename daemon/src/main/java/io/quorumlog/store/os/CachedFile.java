package io.quorumlog.store.os;

import com.kenai.jffi.MemoryIO;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Reads what the page cache has of a file, and never waits for the disk. Where the system can't do that, it reads nothing. */
@NullMarked
public final class CachedFile implements AutoCloseable {
    private static final MemoryIO MEMORY = MemoryIO.getInstance();
    private static final int PROBED_PAGES = 256;

    private static final boolean IS_CACHE_VISIBLE = LibC.IS_LINUX && isMincoreTrue();

    private final int descriptor;
    private final long mappedBytes;
    /** Only for mincore, so it takes no memory. Even RWF_NOWAIT starts a missing read, and may wait for the file's extents. */
    private final long mapping;

    private final long scratch = MEMORY.allocateMemory(PROBED_PAGES, false);

    private boolean hasNoWait = true;

    /** Opens the file, which may wait for the disk. */
    public CachedFile(final Path path, final long maxBytes) {
        mappedBytes = maxBytes;
        descriptor = LibC.IS_LINUX ? LibC.open(path, LibC.O_RDONLY) : -1;
        mapping = descriptor < 0 || !IS_CACHE_VISIBLE ? -1 : LibC.mmap(descriptor, maxBytes);

        LibC.posixFadvise(descriptor, 0, 0, LibC.POSIX_FADV_RANDOM);
    }

    /** Under gVisor, mincore reports every page as resident, even one that was never used. */
    private static boolean isMincoreTrue() {
        final long page = LibC.mmapUntouched(LibC.pageBytes());
        if (page == -1) {
            return false;
        }
        final long result = MEMORY.allocateMemory(1, true);
        final boolean isTrue = LibC.mincore(page, LibC.pageBytes(), result) && (MEMORY.getByte(result) & 1) == 0;
        MEMORY.freeMemory(result);
        LibC.munmap(page, LibC.pageBytes());
        return isTrue;
    }

    /** Returns how many bytes it has read. */
    public int read(final long offset, final long address, final int length) {
        final long cached =
                mapping != -1 && offset + length <= mappedBytes ? cachedEnd(offset, offset + length) - offset : 0;
        if (cached <= 0) {
            return 0;
        }
        MEMORY.putLong(scratch, address);
        MEMORY.putLong(scratch + Long.BYTES, cached);
        int count = LibC.pread(descriptor, scratch, offset, hasNoWait);
        if (hasNoWait && count < 0 && count != -LibC.EAGAIN) {
            hasNoWait = false; // On this file system, mincore must do.
            count = LibC.pread(descriptor, scratch, offset, false);
        }
        return Math.max(0, count);
    }

    private long cachedEnd(final long from, final long to) {
        long at = LibC.pageStart(from);
        for (int page = 0; at < to; page = (page + 1) % PROBED_PAGES, at += LibC.pageBytes()) {
            if ((page == 0 && !LibC.mincore(mapping + at, Math.min(to - at, PROBED_PAGES * LibC.pageBytes()), scratch))
                    || (MEMORY.getByte(scratch + page) & 1) == 0) {
                return at;
            }
        }
        return to;
    }

    /**
     * Requests exactly this range, on any thread. Otherwise a miss starts the kernel's read-ahead of up to 8 MiB, and a flush would
     * wait behind that.
     */
    public void willNeed(final long offset, final int length) {
        LibC.posixFadvise(descriptor, offset, length, LibC.POSIX_FADV_WILLNEED);
    }

    @Override
    public void close() {
        if (mapping != -1) {
            LibC.munmap(mapping, mappedBytes);
        }
        if (descriptor >= 0) {
            LibC.close(descriptor);
        }
        MEMORY.freeMemory(scratch);
    }
}
