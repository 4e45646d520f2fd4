package io.quorumlog.net.io;

import java.nio.ByteBuffer;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A direct buffer of a {@link BufferPool}, and the range of it that holds bytes. Owned by the code that took it; the
 * loop's thread only.
 */
public final class Chunk {
    final ByteBuffer bytes;
    public final UnsafeBuffer buffer;
    /** Offset of the first byte held; at most {@link #tail}. */
    public int head;
    /** Offset behind the last byte held. */
    public int tail;
    /** The next chunk in the list that this one is in. */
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

    /** Moves the bytes held to the front, so that all free room is behind them. */
    public void moveToFront() {
        if (head > 0) {
            final int length = length();
            buffer.putBytes(0, buffer, head, length);
            head = 0;
            tail = length;
        }
    }

    /** The bytes held, for a write. */
    ByteBuffer content() {
        return bytes.limit(tail).position(head);
    }

    /** The room behind the bytes held, for a read. */
    public ByteBuffer space() {
        return bytes.limit(bytes.capacity()).position(tail);
    }

    /**
     * Gives the memory back to the system. Code that still uses {@link #buffer} fails at its bounds check from now on.
     */
    void free() {
        buffer.wrap(0, 0);
        BufferUtil.free(bytes);
    }
}
