package io.quorumlog.stream.queue;

import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The time in a message's SCHEDULE field.
 *
 * @param ms 0 means at once
 * @param fault why the value is not used; otherwise null
 */
record ScheduledTime(long ms, @Nullable String fault) {
    /** Later than the year 5000, so it is in microseconds or nanoseconds. */
    private static final double MAX_MS = 1e14;

    private static final int MAX_LENGTH = 40;
    /** Also as languages print a floating-point number. */
    private static final Pattern NUMBER = Pattern.compile("[0-9]+(\\.[0-9]*)?([eE]\\+?[0-9]+)?");

    static ScheduledTime of(final @Nullable DirectBuffer value) {
        if (value == null) {
            return new ScheduledTime(0, "is missing");
        }
        final String text = value.capacity() > MAX_LENGTH
                ? ""
                : value.getStringWithoutLengthAscii(0, value.capacity()).strip();
        final double ms = NUMBER.matcher(text).matches() ? Math.ceil(Double.parseDouble(text)) : MAX_MS;
        if (ms >= MAX_MS) {
            return new ScheduledTime(0, "is not a Unix time in milliseconds");
        }
        return ms > 0 && ms < PolicyRows.FIRST_TIME_MS
                ? new ScheduledTime(0, "looks like seconds or a delay, but must be a Unix time in milliseconds")
                : new ScheduledTime((long) ms, null);
    }
}
