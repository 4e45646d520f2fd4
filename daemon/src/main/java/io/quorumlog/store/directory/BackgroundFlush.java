package io.quorumlog.store.directory;

import io.quorumlog.store.StoreLayout;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Decides when to flush what the append thread has written in page-cache mode: one second after the last flush, or after
 * {@link #MAX_UNFLUSHED_BYTES}. No client waits for this flush. It limits the data lost in a power failure to little
 * more than one second's worth. It also keeps elections short, because flushing a vote also flushes everything before
 * it, which could otherwise be gigabytes.
 */
final class BackgroundFlush {
    /** A higher limit makes the append thread wait longer for a flush (measured from 2 to 64 MiB). */
    static final int MAX_UNFLUSHED_BYTES = 4 * StoreLayout.MIB;

    static final long SPACING_NS = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier nanoTime;
    private final AtomicLong writtenBytes = new AtomicLong(); // incremented by the append thread
    private volatile long flushedBytes;
    private long flushedNs; // flush thread only

    BackgroundFlush(final LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        flushedNs = nanoTime.getAsLong();
    }

    /**
     * Counts bytes that the append thread has written. Called on that thread after it has marked the records as durable.
     *
     * @param bytes the number of bytes, or 0 if the flush thread wrote the records together with a vote. That flush may
     *     not have covered them, so they still need a flush.
     * @return whether to wake the flush thread, which may sleep while there is nothing to flush
     */
    boolean wrote(final long bytes) {
        final long counted = Math.max(1, bytes);
        final long before = writtenBytes.getAndAdd(counted);
        final long flushed = flushedBytes;
        return before == flushed || before + counted - flushed >= MAX_UNFLUSHED_BYTES;
    }

    /**
     * Nanoseconds until the next flush is due, or {@link Long#MAX_VALUE} if there is nothing to flush. Flush thread
     * only.
     */
    long dueInNs() {
        final long unflushed = writtenBytes.get() - flushedBytes;
        if (unflushed == 0) {
            return Long.MAX_VALUE;
        }
        return unflushed >= MAX_UNFLUSHED_BYTES ? 0 : Math.max(0, SPACING_NS - (nanoTime.getAsLong() - flushedNs));
    }

    /**
     * Total bytes that the append thread has written, to be passed to {@link #flushed}. The flush thread must read this
     * before it determines what to flush.
     */
    long writtenBytes() {
        return writtenBytes.get();
    }

    /**
     * Records a completed flush. Flush thread only.
     *
     * @param bytes how many of the bytes written by the append thread the flush covers
     * @return how many of those bytes no earlier flush covered
     */
    long flushed(final long bytes) {
        final long more = bytes - flushedBytes;
        flushedBytes = bytes;
        flushedNs = nanoTime.getAsLong();
        return more;
    }
}
