package io.quorumlog.store.directory;

import io.quorumlog.store.StoreLayout;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Decides when to flush what the loop has written in page-cache mode: a second after the last flush, or after
 * {@link #MOST_BYTES}. No client waits for this flush. It limits the loss by a power failure to little more than a
 * second. It also keeps elections short: a vote is flushed together with all that stands before it, which could
 * otherwise be gigabytes.
 */
final class BackgroundFlush {
    /** With more, the loop's writes would wait longer for a flush (measured with 2 to 64 MiB). */
    static final int MOST_BYTES = 4 * StoreLayout.MIB;

    static final long SPACING_NS = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier nanoTime;
    private final AtomicLong writtenBytes = new AtomicLong(); // added to by the loop
    private volatile long flushedBytes;
    private long flushedNs; // flush thread only

    BackgroundFlush(final LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        flushedNs = nanoTime.getAsLong();
    }

    /**
     * Counts bytes that the loop has written. On the loop's thread, after it has said that the records count as
     * durable.
     *
     * @param bytes how many. 0 if the flush thread has written them, together with a vote. Its flush need not have
     *     covered them, so they are to be flushed like others.
     * @return whether the flush thread has to be woken: it may rest while there is nothing to flush
     */
    boolean wrote(final long bytes) {
        final long counted = Math.max(1, bytes);
        final long before = writtenBytes.getAndAdd(counted);
        final long flushed = flushedBytes;
        return before == flushed || before + counted - flushed >= MOST_BYTES;
    }

    /**
     * Nanoseconds until the next flush is due; {@link Long#MAX_VALUE} while there is nothing to flush. On the flush
     * thread.
     */
    long dueInNs() {
        final long unflushed = writtenBytes.get() - flushedBytes;
        if (unflushed == 0) {
            return Long.MAX_VALUE;
        }
        return unflushed >= MOST_BYTES ? 0 : Math.max(0, SPACING_NS - (nanoTime.getAsLong() - flushedNs));
    }

    /**
     * Bytes that the loop has written, for {@link #flushed}. On the flush thread, before it looks what there is to
     * flush.
     */
    long writtenBytes() {
        return writtenBytes.get();
    }

    /**
     * Notes the end of a flush. On the flush thread.
     *
     * @param bytes how much of what the loop has written the flush covers
     * @return how much of that no earlier flush covered
     */
    long flushed(final long bytes) {
        final long more = bytes - flushedBytes;
        flushedBytes = bytes;
        flushedNs = nanoTime.getAsLong();
        return more;
    }
}
