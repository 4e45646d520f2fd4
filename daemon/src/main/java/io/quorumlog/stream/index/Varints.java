package io.quorumlog.stream.index;

import io.quorumlog.raft.Invariant;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads and writes unsigned numbers with seven bits per byte, lowest first. A set high bit says that more bytes follow. */
public final class Varints {
    public static final int MAX_LENGTH = 10;

    private DirectBuffer source = new UnsafeBuffer(0, 0);
    private int position;
    private int limit;

    /** Returns the offset after the number. */
    public static int put(final MutableDirectBuffer target, final int offset, final long value) {
        int at = offset;
        long rest = value;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            target.putByte(at++, (byte) (rest | 0x80));
        }
        target.putByte(at, (byte) rest);
        return at + 1;
    }

    /** The same for an array. It is faster, and each XADD encodes a row of about 15 numbers. */
    static int put(final byte[] target, final int offset, final long value) {
        int at = offset;
        long rest = value;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            target[at++] = (byte) (rest | 0x80);
        }
        target[at] = (byte) rest;
        return at + 1;
    }

    public Varints wrap(final DirectBuffer buffer, final int offset, final int length) {
        source = buffer;
        position = offset;
        limit = offset + length;
        return this;
    }

    int position() {
        return position;
    }

    public boolean hasNext() {
        return position < limit;
    }

    /** Copies the next bytes to the start of {@code target}. */
    void copy(final UnsafeBuffer target, final int length) {
        Invariant.check(
                length <= limit - position, "a stream's row is too short (length, rest)", length, limit - position);
        target.putBytes(0, source, position, length);
        position += length;
    }

    public long next() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && position < limit; shift += 7) {
            final byte next = source.getByte(position++);
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw Invariant.impossible("a stream's row or index node is malformed");
    }
}
