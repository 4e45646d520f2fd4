package io.quorumlog.net.io;

import java.nio.ByteBuffer;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A direct buffer from a {@link BufferPool}, with the range that holds data. Owned by the code that took it. Loop
 * thread only.
 */
public final class Chunk {
    final ByteBuffer bytes;
    public final UnsafeBuffer buffer;
    /** Offset of the first byte held; at most {@link #tail}. */
    public int head;
    /** Offset after the last byte held. */
    public int tail;
    /** The next chunk in the free list or output queue. */
    Chunk next;

    public Chunk(final int capacity) {
        bytes = ByteBuffer.allocateDirect(capacity);
        buffer = new UnsafeBuffer(bytes);
    }

    public int capacity() {
        return bytes.capacity();
    }

    public int length() {
        return tail - head;
    }

    public int room() {
        return bytes.capacity() - tail;
    }

    /** Moves the data to the front, so that all free space follows it. */
    public void moveToFront() {
        if (head > 0) {
            final int length = length();
            buffer.putBytes(0, buffer, head, length);
            head = 0;
            tail = length;
        }
    }

    /** Returns the data, for a socket write. */
    ByteBuffer content() {
        return bytes.limit(tail).position(head);
    }

    /** Returns the free space after the data, for a socket read. */
    public ByteBuffer space() {
        return bytes.limit(bytes.capacity()).position(tail);
    }

    /** Frees the native memory. Any later access to {@link #buffer} fails its bounds check. */
    void free() {
        buffer.wrap(0, 0);
        BufferUtil.free(bytes);
    }
}
