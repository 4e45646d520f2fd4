package io.quorumlog.stream;

import java.util.concurrent.TimeUnit;

/**
 * The time up to which scheduled messages are due. It is the wall clock, except that a jump ahead counts only once two other members
 * confirm it, or after an hour. Followers keep it too, so that a new leader is as careful as the old one.
 */
public final class DueClock {
    private static final long JUMP_MS = TimeUnit.MINUTES.toMillis(1);
    private static final long DISTRUST_NS = TimeUnit.HOURS.toNanos(1);
    /** A confirmation can come a few iterations after its jump. */
    private static final long GRACE_NS = TimeUnit.SECONDS.toNanos(1);

    private boolean hasBegun;
    private boolean hasMajority = true;
    private long nowNs;
    private boolean isDistrusted;
    private long jumpedNs;
    // Distances from the monotonic clock.
    private long wallOffsetMs;
    private long trustedOffsetMs;

    public void time(final long now, final long wallMs) {
        nowNs = now;
        final long offsetMs = wallMs - monotonicMs();
        if (hasBegun && !agree(offsetMs, wallOffsetMs)) {
            isDistrusted = !agree(offsetMs, trustedOffsetMs);
            jumpedNs = now;
        }
        hasBegun = true;
        wallOffsetMs = offsetMs;
        isDistrusted &= now - jumpedNs < DISTRUST_NS;
        trustedOffsetMs = isDistrusted ? trustedOffsetMs : offsetMs;
    }

    /** Two other members' clocks agree with this time. */
    public void confirm(final long wallMs) {
        isDistrusted &= !agree(wallMs - monotonicMs(), wallOffsetMs);
        trustedOffsetMs = isDistrusted ? trustedOffsetMs : wallOffsetMs;
    }

    public void setMajority(final boolean agrees) {
        hasMajority = agrees;
    }

    /** Whether a majority of the voters' clocks agree with the wall clock. */
    public boolean hasMajority() {
        return hasMajority;
    }

    public long nowMs() {
        return monotonicMs() + Math.min(wallOffsetMs, trustedOffsetMs);
    }

    /** How far it is behind the wall clock because of a jump that nobody has confirmed. */
    public long ignoredMs() {
        return nowNs - jumpedNs < GRACE_NS ? 0 : Math.max(0, wallOffsetMs - trustedOffsetMs);
    }

    private long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(nowNs);
    }

    private static boolean agree(final long oneMs, final long otherMs) {
        return Math.abs(oneMs - otherMs) <= JUMP_MS;
    }
}
