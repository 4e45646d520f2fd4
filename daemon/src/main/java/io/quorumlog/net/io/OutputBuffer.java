package io.quorumlog.net.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.GatheringByteChannel;
import org.agrona.MutableDirectBuffer;

/**
 * A socket's queued output. It uses pooled buffers and releases them when the queue is empty. Space is claimed and then
 * committed, one claim at a time; neither step allocates unless the pool has no free buffer. The owner decides how much
 * may be queued.
 */
public final class OutputBuffer {
    private final BufferPool pool;
    private int firstChunkBytes;
    private int largestChunkBytes;
    private Chunk first;
    private Chunk last;
    private long queuedBytes;
    private long heldBytes;
    private int claimedLength;

    /**
     * @param firstChunkBytes size of the first buffer; each further buffer is four times the previous one
     * @param largestChunkBytes maximum buffer size, unless a single claim needs more. While the pool is exhausted,
     *     buffers are as small as the claim allows.
     */
    public OutputBuffer(final BufferPool pool, final int firstChunkBytes, final int largestChunkBytes) {
        this.pool = pool;
        this.firstChunkBytes = firstChunkBytes;
        this.largestChunkBytes = largestChunkBytes;
    }

    /** Sets the size of all further buffers, unless a single claim needs more. */
    public void chunkBytes(final int bytes) {
        firstChunkBytes = bytes;
        largestChunkBytes = bytes;
    }

    /** Claims contiguous space, starting at {@link #claimedOffset()}. */
    public MutableDirectBuffer claim(final int length) {
        if (last == null || last.room() < length) {
            if (hasRoomAtFront(length)) {
                last.moveToFront();
            } else {
                addChunk(length);
            }
        }
        claimedLength = length;
        return last.buffer;
    }

    public int claimedOffset() {
        return last.tail;
    }

    /** Queues the first {@code length} bytes of the last claim; 0 cancels the claim. */
    public void commit(final int length) {
        if (length < 0 || length > claimedLength) {
            throw new IllegalArgumentException("commit of " + length + " bytes, claimed were " + claimedLength);
        }
        claimedLength = 0;
        last.tail += length;
        queuedBytes += length;
        if (queuedBytes == 0) {
            release();
        }
    }

    public boolean isEmpty() {
        return queuedBytes == 0;
    }

    public long queuedBytes() {
        return queuedBytes;
    }

    /** Capacity of the buffers that hold the queued bytes. */
    public long heldBytes() {
        return heldBytes;
    }

    /** Returns the buffer capacity that a claim of this length would add. */
    public int growthFor(final int length) {
        return last != null && last.room() >= length || hasRoomAtFront(length)
                ? 0
                : BufferPool.capacityFor(nextChunkBytes(length));
    }

    /**
     * Writes queued bytes until the socket is full or the budget for this loop iteration is used up.
     *
     * @param gather scratch array for a gathering write
     * @return true if the queue is now empty
     */
    boolean writeTo(final GatheringByteChannel channel, final ByteBuffer[] gather) throws IOException {
        long written = 0;
        while (queuedBytes > 0 && written < NetLimits.WRITE_BYTES_PER_ITERATION) {
            int count = 0;
            long offered = 0;
            for (Chunk chunk = first; chunk != null && count < gather.length; chunk = chunk.next) {
                if (chunk.length() > 0) {
                    gather[count++] = chunk.content();
                    offered += chunk.length();
                }
            }
            final long taken = count == 1 ? channel.write(gather[0]) : channel.write(gather, 0, count);
            advance(taken);
            written += taken;
            if (taken < offered) {
                return false;
            }
        }
        return queuedBytes == 0;
    }

    /** Discards the queued bytes and releases all buffers. */
    void release() {
        while (first != null) {
            dropFirst();
        }
        queuedBytes = 0;
    }

    private void advance(final long bytes) {
        queuedBytes -= bytes;
        if (queuedBytes == 0) {
            release();
            return;
        }
        long left = bytes;
        while (left >= first.length()) {
            left -= first.length();
            dropFirst();
        }
        first.head += (int) left;
    }

    private void dropFirst() {
        final Chunk chunk = first;
        first = chunk.next;
        if (first == null) {
            last = null;
        }
        heldBytes -= chunk.capacity();
        pool.release(chunk);
    }

    /**
     * Whether moving the queued bytes to the front makes enough room. A move never copies more bytes than were sent
     * since the previous move.
     */
    private boolean hasRoomAtFront(final int length) {
        return last != null && first == last && last.head >= last.length() && last.capacity() - last.length() >= length;
    }

    private int nextChunkBytes(final int length) {
        if (pool.isExhausted()) {
            return length;
        }
        final int regular = last == null
                ? firstChunkBytes
                : Math.min(largestChunkBytes, Math.max(firstChunkBytes, 4 * last.capacity()));
        return Math.max(length, regular);
    }

    private void addChunk(final int length) {
        final Chunk chunk = pool.take(nextChunkBytes(length));
        heldBytes += chunk.capacity();
        if (last == null) {
            first = chunk;
        } else {
            last.next = chunk;
        }
        last = chunk;
    }
}
