package io.quorumlog.stream;

import static java.nio.ByteOrder.BIG_ENDIAN;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The truncated SHA-256 of a scheduled message's key. It is stored, and a collision would delete another job. */
public record ScheduleKey(long high, long low) {
    static final int LENGTH = 2 * Long.BYTES;

    public static ScheduleKey of(final DirectBuffer value) {
        final MessageDigest sha256;
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (final NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
        for (int i = 0; i < value.capacity(); i++) {
            sha256.update(value.getByte(i));
        }
        return read(new UnsafeBuffer(sha256.digest()), 0);
    }

    static ScheduleKey read(final DirectBuffer source, final int offset) {
        return new ScheduleKey(source.getLong(offset, BIG_ENDIAN), source.getLong(offset + Long.BYTES, BIG_ENDIAN));
    }

    void write(final MutableDirectBuffer target, final int offset) {
        target.putLong(offset, high, BIG_ENDIAN);
        target.putLong(offset + Long.BYTES, low, BIG_ENDIAN);
    }
}
