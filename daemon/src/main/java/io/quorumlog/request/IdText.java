package io.quorumlog.request;

import io.quorumlog.codec.server.ReplyWriter;
import org.agrona.AsciiEncoding;
import org.agrona.MutableDirectBuffer;

/** Writes a message's ID as a bulk string. Does not allocate. */
final class IdText {
    static final int MAX_BULK_LENGTH = ReplyWriter.bulkLength(2 * 20 + 1);

    private IdText() {}

    /** Returns how many bytes it has written. */
    static int write(final MutableDirectBuffer buffer, final int start, final long ms, final long sequence) {
        int at = start + ReplyWriter.bulkHeader(buffer, start, digits(ms) + 1 + digits(sequence));
        at = put(buffer, at, ms);
        buffer.putByte(at, (byte) '-');
        at = put(buffer, at + 1, sequence);
        return at + ReplyWriter.crLf(buffer, at) - start;
    }

    private static int digits(final long unsigned) {
        return unsigned >= 0
                ? AsciiEncoding.digitCount(unsigned)
                : AsciiEncoding.digitCount(Long.divideUnsigned(unsigned, 10)) + 1;
    }

    private static int put(final MutableDirectBuffer buffer, final int offset, final long unsigned) {
        if (unsigned >= 0) {
            return offset + buffer.putNaturalLongAscii(offset, unsigned);
        }
        final long tenth = Long.divideUnsigned(unsigned, 10);
        return put(buffer, put(buffer, offset, tenth), unsigned - 10 * tenth);
    }
}
