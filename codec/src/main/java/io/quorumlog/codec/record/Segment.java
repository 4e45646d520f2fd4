package io.quorumlog.codec.record;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.ProtocolException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Iterates over the segments of a {@link RecordKind#REPLIES} entry or a forwarding frame. Each is
 * {@code type (1) | length (3) | fields}, little-endian. A field is a number (8), or bytes up to the segment's end.
 */
@NullMarked
public final class Segment {
    /** The ID that an origin has chosen for a new channel. */
    public static final byte OPEN = 1;
    /** The ID of the session that the following segments belong to. */
    public static final byte SESSION = 2;

    // Replies. A long one is a series of pieces, followed by END or PART.
    /** A whole reply in RESP. */
    public static final byte REPLY = 3;

    public static final byte TEXT = 4;
    public static final byte MESSAGE_RANGE = 5;
    public static final byte MESSAGE_LIST = 6;
    public static final byte LAG = 7;
    public static final byte CONSUMERS = 8;
    /** The lowest log index that the pieces refer to. */
    public static final byte END = 9;
    /** The progress of a request that changes the log in several batches. */
    public static final byte PART = 10;
    /** The leader has no memory for the session. */
    public static final byte REFUSED = 11;

    // From the origin.
    /** Starts the session: the RESP version, and the credentials. */
    public static final byte LOGIN = 12;
    /** The next bytes of the session's requests. */
    public static final byte REQUESTS = 13;
    /** For a request that blocks or has a long reply: nanoseconds waited, memory for the reply, and how to unblock it. */
    public static final byte OPTIONS = 14;
    /** The origin has the reply that was not logged. */
    public static final byte CONFIRM = 15;

    public static final byte CLOSE = 16;

    /** Within a forwarded transaction: a watched stream. */
    public static final byte WATCH = 17;

    /** A piece of a reply: a {@link #MESSAGE_LIST} whose messages each have an idle time and a delivery count. */
    public static final byte CLAIMED_LIST = 18;

    static final int HEADER_LENGTH = Integer.BYTES;

    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private byte type;
    private int position;
    private int end;

    /** Whether whole segments fill these bytes exactly. */
    public static boolean areWellFormed(final DirectBuffer source, final int offset, final int length) {
        int at = 0;
        while (length - at >= HEADER_LENGTH) {
            at += HEADER_LENGTH + (source.getInt(offset + at, LITTLE_ENDIAN) >>> Byte.SIZE);
        }
        return at == length;
    }

    /** Moves before the first of these well-formed segments. */
    public Segment wrap(final DirectBuffer source, final int offset, final int length) {
        buffer.wrap(source, length == 0 ? 0 : offset, length);
        end = 0;
        return this;
    }

    /** Returns false after the last segment. */
    public boolean next() {
        if (end == buffer.capacity()) {
            return false;
        }
        final int header = buffer.getInt(end, LITTLE_ENDIAN);
        type = (byte) header;
        position = end + HEADER_LENGTH;
        end = position + (header >>> Byte.SIZE);
        return true;
    }

    public byte type() {
        return type;
    }

    /** Reads the next field. */
    public long number() {
        if (remaining() < Long.BYTES) {
            throw new ProtocolException("a segment of type " + type + " is too short");
        }
        position += Long.BYTES;
        return buffer.getLong(position - Long.BYTES, LITTLE_ENDIAN);
    }

    /** Copies the last field. */
    public byte[] bytes() {
        final byte[] copy = new byte[remaining()];
        buffer.getBytes(position, copy);
        return copy;
    }

    public DirectBuffer buffer() {
        return buffer;
    }

    /** Where the next field starts in {@link #buffer}. */
    public int position() {
        return position;
    }

    public int remaining() {
        return end - position;
    }
}
