package io.quorumlog.log;

import org.jspecify.annotations.NullMarked;

/**
 * What of the log is kept; 0 keeps all.
 *
 * @param bytes the oldest files go when the log takes more
 * @param ms entries expire when they are older
 * @param freeBytes the oldest files go when a disk has less free
 */
@NullMarked
public record Retained(long bytes, long ms, long freeBytes) {
    /** Keeps all. */
    public static final Retained ALL = new Retained(0, 0, 0);

    /** Whether anything may go by itself. */
    public boolean isLimited() {
        return bytes != 0 || ms != 0 || freeBytes > 0;
    }

    /** For each setting, the value that deletes less. */
    public Retained mostGenerous(final Retained other) {
        return new Retained(
                mostGenerous(bytes, other.bytes), mostGenerous(ms, other.ms), Math.min(freeBytes, other.freeBytes));
    }

    private static long mostGenerous(final long one, final long other) {
        return one == 0 || other == 0 ? 0 : Math.max(one, other);
    }
}
