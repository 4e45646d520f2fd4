package io.quorumlog.log;

import io.quorumlog.codec.peer.Handshake;
import org.jspecify.annotations.NullMarked;

/**
 * What of the log is kept; 0 keeps all.
 *
 * @param bytes the oldest files go when the log takes more
 * @param ms entries expire when they are older
 * @param freeBytes the oldest files go when a disk has less free; {@link Handshake#NOT_REPORTED} by an older member
 */
@NullMarked
public record Retained(long bytes, long ms, long freeBytes) {
    /** Keeps all. */
    public static final Retained ALL = new Retained(0, 0, 0);

    /** Whether anything may go by itself. */
    public boolean isLimited() {
        return bytes != 0 || ms != 0 || freeBytes > 0;
    }

    /** For each setting, the value that deletes less. A member that does not report a setting consents. */
    public Retained mostGenerous(final Retained other) {
        final boolean isReportedByBoth = freeBytes >= 0 && other.freeBytes >= 0;
        return new Retained(
                mostGenerous(bytes, other.bytes),
                mostGenerous(ms, other.ms),
                isReportedByBoth ? Math.min(freeBytes, other.freeBytes) : Math.max(freeBytes, other.freeBytes));
    }

    private static long mostGenerous(final long one, final long other) {
        return one == 0 || other == 0 ? 0 : Math.max(one, other);
    }
}
