package io.quorumlog.stream;

import io.quorumlog.stream.index.FieldCursor;
import io.quorumlog.stream.index.MessageFields;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Names one tracked job of a queue, by the hash of its key and its serial. */
public record JobId(ScheduleKey key, long serial) {
    // A tracked job's messages start with these two fields.
    public static final UnsafeBuffer SERIAL_FIELD = MessageFields.word("job-serial");
    public static final UnsafeBuffer KEY_FIELD = MessageFields.word("job-key");

    public static final int MAX_KEY_BYTES = 1024;

    private static final int MAX_SERIAL_DIGITS = 18;
    private static final Pattern SERIAL = Pattern.compile("[1-9][0-9]*");

    /** The job that a message claims to be; null if it does not start like one. Only a row can confirm the claim. */
    public static @Nullable JobId claimedBy(final DirectBuffer fields) {
        final FieldCursor field = new FieldCursor(fields);
        if (!field.nextIs(SERIAL_FIELD)) {
            return null;
        }
        final DirectBuffer serial = new UnsafeBuffer(field.value());
        return field.nextIs(KEY_FIELD) ? parse(serial, field.value()) : null;
    }

    /** Null if either part is invalid. */
    public static @Nullable JobId parse(final DirectBuffer serial, final DirectBuffer key) {
        if (serial.capacity() > MAX_SERIAL_DIGITS || !isValidKey(key)) {
            return null;
        }
        final String digits = serial.getStringWithoutLengthAscii(0, serial.capacity());
        return SERIAL.matcher(digits).matches() ? new JobId(ScheduleKey.of(key), Long.parseLong(digits)) : null;
    }

    public static boolean isValidKey(final DirectBuffer key) {
        return key.capacity() > 0 && key.capacity() <= MAX_KEY_BYTES;
    }
}
