package io.quorumlog.store;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import com.kenai.jffi.MemoryIO;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.store.os.IoErrors;
import io.quorumlog.store.os.LibC;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds the end of the current file in memory, at the same offsets as in the file. It contains every record that has
 * not been written yet, and some that have. The event loop appends to the buffer and reads from it without waiting for
 * the disk. Before a flush, all new records are written to the file at once. Older records are only in the file.
 *
 * <p>Records are written with system calls, not through a mapping. A mapping would cost a page fault per page on every
 * flush, and kernel read-ahead would create pages so large that a flush writes many times the new data.
 *
 * <p>Event-loop thread only, except for {@link #write} and {@link #zeroAhead}.
 */
final class WriteBuffer implements AutoCloseable {
    /** Written bytes that stay in the buffer for readers of recent entries. Up to twice as many may be kept. */
    static final int KEPT_BYTES = 2 * StoreLayout.MIB;

    private static final MemoryIO MEMORY = MemoryIO.getInstance();

    /** Size of a huge page. The kernel would have to split a huge page to reclaim part of it. */
    private static final long RELEASE_ALIGNMENT = 2L * StoreLayout.MIB;

    private final Path directory;
    private final long address;
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private final ByteBuffer storeHeader = StoreFormat.storeHeader();
    private final ZeroedSpace zeroed; // guarded by this
    private long start;

    private final AtomicLong end = new AtomicLong(); // set by the event loop
    private volatile long written; // updated while synchronized on this

    // Guarded by this.
    private final ByteBuffer unwritten;
    private int file;
    private Path path;
    private FileChannel channel;

    WriteBuffer(final Path directory) {
        this.directory = directory;
        zeroed = new ZeroedSpace(directory, System::nanoTime);
        // Not cleared, so that the kernel allocates each page only when it is first written.
        address = MEMORY.allocateMemory(StoreLayout.BLOCK_BYTES, false);
        // Wrap a ByteBuffer instead of the raw address, because the JDK cannot compute a CRC from an address.
        buffer.wrap(MEMORY.newDirectByteBuffer(address, StoreLayout.BLOCK_BYTES));
        unwritten = MEMORY.newDirectByteBuffer(address, StoreLayout.BLOCK_BYTES);
    }

    /**
     * Switches to another file. The previous file must have been written completely.
     *
     * @param usedEnd end offset of the file's records; 0 for a new file, whose store header is put into the buffer
     */
    synchronized void begin(final int file, final long usedEnd) {
        CloseHelper.quietClose(channel);
        this.file = file;
        path = directory.resolve(FileCycle.fileName(file));
        try {
            channel = FileChannel.open(path, StandardOpenOption.WRITE);
        } catch (final IOException e) {
            throw new StorageException(path + ": cannot be opened: " + IoErrors.of(e), e);
        }
        zeroed.begin(path);
        releasePages(0, end.get());
        start = usedEnd;
        written = usedEnd;
        if (usedEnd == 0) {
            buffer.putBytes(0, storeHeader, 0, StoreFormat.FIRST_DOCUMENT);
            end.set(StoreFormat.FIRST_DOCUMENT);
        } else {
            end.set(usedEnd);
        }
    }

    /** The underlying memory. New records start at {@link #end}. */
    UnsafeBuffer buffer() {
        return buffer;
    }

    /** Whether the record at this offset of the current file is in the buffer. */
    boolean has(final long offset) {
        return offset >= start;
    }

    /**
     * Releases the memory of old, written records once enough has accumulated. No view of the buffer may be in use.
     *
     * @return whether the start of the buffer has advanced
     */
    boolean release() {
        final long newStart = Math.min(written, end.get() - KEPT_BYTES);
        if (newStart - start < KEPT_BYTES) {
            return false;
        }
        releasePages(start, newStart);
        start = newStart;
        return true;
    }

    /**
     * Returns memory to the kernel; it reads as zeros afterwards. A page that also holds retained data is left for the
     * next call.
     */
    private void releasePages(final long from, final long to) {
        final long first = BitUtil.align(address, RELEASE_ALIGNMENT);
        final long low = Math.max(first, alignDown(address + from));
        final long high = alignDown(address + to);
        if (high > low) {
            LibC.madvise(low, high - low, LibC.MADV_DONTNEED);
        }
    }

    private static long alignDown(final long pointer) {
        return pointer & -RELEASE_ALIGNMENT;
    }

    /** The offset at which the appended records end and the next document starts. */
    long end() {
        return end.get();
    }

    /**
     * Publishes the buffer's new end. This is not a volatile store, which would make the event loop wait for the CPU's
     * store buffer to drain on every record. A volatile store follows when another thread is asked to {@link #write}.
     */
    void appended(final long newEnd) {
        end.setRelease(newEnd);
    }

    /**
     * Writes all records appended before this call to the file, that is, to the page cache. Any thread.
     *
     * @return the number of bytes written
     * @throws StorageException if the write fails; the node must stop, because the write may have been partial
     */
    synchronized long write() {
        final long from = written;
        final long to = end.get();
        write(from, to);
        written = to;
        return to - from;
    }

    /** Writes zeros ahead of the log after a flush; see {@link ZeroedSpace}. Flush thread only. */
    synchronized void zeroAhead(final long flushedBytes, final LogSpace space) {
        zeroed.extend(flushedBytes, written, space.reservedEnd(file));
    }

    /** End offset of the zeros ahead of the log, for tests. */
    synchronized long zeroedEnd() {
        return zeroed.end();
    }

    /** Writes the last document's offset to the store header. Chronicle searches for the file's end from there. */
    synchronized void writeWritePosition(final long lastDocument) {
        buffer.putLong(StoreFormat.WRITE_POSITION, lastDocument, LITTLE_ENDIAN);
        write(StoreFormat.WRITE_POSITION, StoreFormat.WRITE_POSITION + Long.BYTES);
    }

    private void write(final long from, final long to) {
        unwritten.limit((int) to).position((int) from);
        try {
            zeroed.fillLastPage(channel, from, to);
            while (unwritten.hasRemaining()) {
                channel.write(unwritten, unwritten.position());
            }
        } catch (final IOException e) {
            throw new StorageException(path + ": cannot be written at offset " + from + ": " + IoErrors.of(e), e);
        }
    }

    /** Must be called only once. Does not write pending records. */
    @Override
    public synchronized void close() {
        buffer.wrap(0, 0);
        CloseHelper.quietCloseAll(zeroed, channel);
        MEMORY.freeMemory(address);
    }
}
