package io.quorumlog.store;

import com.kenai.jffi.MemoryIO;
import io.quorumlog.store.os.LibC;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds the end of the current file in memory, at the same offsets as in the file. It contains every record that the
 * {@link FileAppender} has not stored yet, and some that it has. The event loop appends to the buffer and reads from
 * it, because an access to the mapping might wait for the disk. Older records are only in the file.
 *
 * <p>Only the event loop changes the content. The appender reads it from {@link #stored} to {@link #end}.
 */
final class WriteBuffer implements AutoCloseable {
    /** Stored bytes that stay in the buffer for readers of recent entries. Up to twice as many may be kept. */
    static final int KEPT_BYTES = 2 * StoreLayout.MIB;

    private static final MemoryIO MEMORY = MemoryIO.getInstance();

    /** Size of a huge page. The kernel would have to split a huge page to reclaim part of it. */
    private static final long RELEASE_ALIGNMENT = 2L * StoreLayout.MIB;

    private final long address;
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private long start;
    private long lastDocument;

    private final AtomicLong end = new AtomicLong(); // set by the event loop
    private volatile long stored; // set by the appender

    WriteBuffer() {
        // Not cleared, so that the kernel allocates each page only when it is first written.
        address = MEMORY.allocateMemory(StoreLayout.BLOCK_BYTES, false);
        // Wrap a ByteBuffer instead of the raw address, because the JDK cannot compute a CRC from an address.
        buffer.wrap(MEMORY.newDirectByteBuffer(address, StoreLayout.BLOCK_BYTES));
    }

    /** Switches to a file whose records end at {@code usedEnd}. The previous file must have been stored completely. */
    void begin(final long usedEnd) {
        releasePages(0, end.get());
        start = usedEnd;
        lastDocument = StoreFormat.FIRST_DOCUMENT;
        stored = usedEnd;
        end.set(usedEnd);
    }

    /** The underlying memory. New records start at {@link #end}. */
    UnsafeBuffer buffer() {
        return buffer;
    }

    /** Another view of the same memory, with its own position and limit. */
    ByteBuffer newView() {
        return buffer.byteBuffer().duplicate();
    }

    /** Offset of the last document appended since {@link #begin}, or else of the first. Event-loop thread only. */
    long lastDocument() {
        return lastDocument;
    }

    /** The offset from which it has the records. */
    long start() {
        return start;
    }

    /** Whether the record at this offset of the current file is in the buffer. */
    boolean has(final long offset) {
        return offset >= start;
    }

    /**
     * Releases the memory of old, stored records once enough has accumulated. No view of the buffer may be in use.
     *
     * @return whether the start of the buffer has advanced
     */
    boolean release() {
        final long newStart = Math.min(stored, end.get() - KEPT_BYTES);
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
     * Publishes the end of a new document. This is not a volatile store, which would make the event loop wait for the CPU's
     * store buffer to drain on every record. A volatile store follows when another thread is asked to store it.
     */
    void appended(final long newEnd) {
        lastDocument = end.getPlain();
        end.setRelease(newEnd);
    }

    /** The offset up to which the records are also in the file. */
    long stored() {
        return stored;
    }

    void stored(final long newEnd) {
        stored = newEnd;
    }

    /** Must be called only once, after the appender is closed. */
    @Override
    public void close() {
        buffer.wrap(0, 0);
        MEMORY.freeMemory(address);
    }
}
