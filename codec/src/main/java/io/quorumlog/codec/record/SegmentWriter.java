package io.quorumlog.codec.record;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.NullMarked;

/** Encodes the {@link Segment}s of one entry or frame into a reused buffer. */
@NullMarked
public final class SegmentWriter {
    /** An entry or frame of this size takes no further segment. With the largest one, it still fits any peer's buffer. */
    public static final int FULL_BYTES = 64 * 1024;

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final int prefixLength;
    private int length;
    private int start;
    private long session;

    /** The first bytes of the buffer are left to the owner. */
    public SegmentWriter(final int prefixLength) {
        this.prefixLength = prefixLength;
        length = prefixLength;
    }

    public void clear() {
        length = prefixLength;
        session = 0;
    }

    /** Makes the following segments belong to a session. */
    public SegmentWriter session(final long id) {
        if (id != session) {
            session = id;
            begin(Segment.SESSION).number(id);
        }
        return this;
    }

    public SegmentWriter begin(final byte type) {
        start = length;
        buffer.putInt(start, type, LITTLE_ENDIAN);
        length += Segment.HEADER_LENGTH;
        return this;
    }

    public SegmentWriter number(final long value) {
        buffer.putLong(length, value, LITTLE_ENDIAN);
        extend(Long.BYTES);
        return this;
    }

    public void bytes(final byte[] value) {
        buffer.putBytes(length, value);
        extend(value.length);
    }

    public void bytes(final DirectBuffer source, final int offset, final int count) {
        buffer.putBytes(length, source, offset, count);
        extend(count);
    }

    private void extend(final int count) {
        length += count;
        buffer.putInt(start, buffer.getInt(start, LITTLE_ENDIAN) + (count << Byte.SIZE), LITTLE_ENDIAN);
    }

    public boolean isEmpty() {
        return length == prefixLength;
    }

    public boolean isFull() {
        return length >= FULL_BYTES;
    }

    public MutableDirectBuffer buffer() {
        return buffer;
    }

    /** Including the prefix. */
    public int length() {
        return length;
    }
}
