package io.quorumlog.command.stream;

import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.server.Request;
import io.quorumlog.stream.index.StreamId;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Parses the numbers and IDs in stream commands. Does not allocate. Applications compare the error texts with Redis'. */
final class Arguments {
    static final String SYNTAX_ERROR = "ERR syntax error";
    static final String INVALID_INTEGER = "ERR value is not an integer or out of range";
    static final String INVALID_ID = "ERR Invalid stream ID specified as stream command argument";
    static final String NO_SUCH_KEY = "ERR no such key";

    static final long NOT_AN_INTEGER = Long.MIN_VALUE;

    private static final long MAX_TENTH = Long.divideUnsigned(StreamId.MAX, 10);

    private Arguments() {}

    /** Whether an argument is this single character. */
    static boolean is(final Request request, final int argument, final char symbol) {
        return request.argumentLength(argument) == 1 && startsWith(request, argument, symbol);
    }

    static boolean startsWith(final Request request, final int argument, final char symbol) {
        return request.argumentLength(argument) > 0
                && request.buffer().getByte(request.argumentOffset(argument)) == symbol;
    }

    /** A signed number, or {@link #NOT_AN_INTEGER}. */
    static long integer(final Request request, final int argument) {
        final boolean isNegative = startsWith(request, argument, '-');
        final long magnitude = request.argumentAsLong(argument, isNegative ? 1 : 0);
        if (magnitude == Request.NOT_A_NUMBER || (isNegative && magnitude == 0)) {
            return NOT_AN_INTEGER;
        }
        return isNegative ? -magnitude : magnitude;
    }

    /** Parses {@code ms-sequence}, or {@code ms}, whose sequence is 0. */
    static boolean id(final Request request, final int argument, final StreamId id) {
        return id(request.buffer(), request.argumentOffset(argument), request.argumentLength(argument), 0, id);
    }

    static boolean id(
            final DirectBuffer text,
            final int offset,
            final int length,
            final long defaultSequence,
            final StreamId id) {
        final int end = offset + length;
        int dash = offset;
        while (dash < end && text.getByte(dash) != '-') {
            dash++;
        }
        if (!unsigned(text, offset, dash, id)) {
            return false;
        }
        final long ms = id.ms();
        if (dash < end && !unsigned(text, dash + 1, end, id)) {
            return false;
        }
        id.set(ms, dash < end ? id.ms() : defaultSequence);
        return true;
    }

    /** Parses an unsigned 64-bit number into the milliseconds of {@code result}, because every value is valid. */
    static boolean unsigned(final DirectBuffer text, final int from, final int to, final StreamId result) {
        long value = 0;
        for (int at = from; at < to; at++) {
            final int digit = text.getByte(at) - '0';
            final long next = 10 * value + digit;
            if (digit < 0
                    || digit > 9
                    || Long.compareUnsigned(value, MAX_TENTH) > 0
                    || Long.compareUnsigned(next, digit) < 0) {
                return false;
            }
            value = next;
        }
        result.set(value, 0);
        return to > from;
    }

    /** The error for a name that no stream can have; null if it is valid. */
    static @Nullable String nameError(final Request request, final int argument) {
        return request.argumentLength(argument) <= MessageEntry.MAX_NAME_LENGTH
                ? null
                : "ERR the stream name has " + request.argumentLength(argument) + " bytes; the limit is "
                        + MessageEntry.MAX_NAME_LENGTH;
    }
}
