package io.quorumlog.codec.server;

import static io.quorumlog.codec.server.RespLimits.MAX_STREAM_ARGUMENTS;

import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Locates the arguments after the first {@link RespLimits#MAX_ARGUMENTS} of an array. It stores the place of only a few, and
 * finds the others by reading the headers again, so that a long request needs hardly any memory beside its bytes.
 */
@NullMarked
final class LaterArguments {
    private static final int STRIDE = 32;
    private static final int CR_LF_LENGTH = 2;

    private int[] offsets = {};
    private int[] lengths = {};
    private int current;
    private int offset;
    private int length;

    void add(final int argument, final int relativeOffset, final int argumentLength) {
        if (argument % STRIDE == 0 && argument < MAX_STREAM_ARGUMENTS) {
            if (argument / STRIDE >= offsets.length) {
                offsets = Arrays.copyOf(offsets, 2 * argument / STRIDE);
                lengths = Arrays.copyOf(lengths, offsets.length);
            }
            offsets[argument / STRIDE] = relativeOffset;
            lengths[argument / STRIDE] = argumentLength;
        }
        current = 0;
    }

    /** Selects an argument of the whole, valid request at {@code start}. */
    LaterArguments select(final int argument, final DirectBuffer buffer, final int start) {
        if (argument < current || argument / STRIDE != current / STRIDE) {
            current = argument - argument % STRIDE;
            offset = offsets[argument / STRIDE];
            length = lengths[argument / STRIDE];
        }
        for (; current < argument; current++) {
            int digit = offset + length + CR_LF_LENGTH + 1;
            for (length = 0; buffer.getByte(start + digit) != '\r'; digit++) {
                length = 10 * length + buffer.getByte(start + digit) - '0';
            }
            offset = digit + CR_LF_LENGTH;
        }
        return this;
    }

    /** Relative to the request's start. */
    int offset() {
        return offset;
    }

    int length() {
        return length;
    }
}
