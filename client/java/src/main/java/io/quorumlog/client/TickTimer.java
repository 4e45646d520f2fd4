package io.quorumlog.client;

import io.quorumlog.client.internal.Deadlines;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Says when a replica proposes the next tick. It measures from when this replica has applied the last one, so ticks never come faster to
 * make up for an outage. One thread uses it.
 */
@NullMarked
final class TickTimer {
    /** Without this pause, a replica that lags would propose the same tick for each page that it reads. */
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(1);

    private boolean isRunning;
    private long ticks;
    private long startNs;
    private long dueNs;
    private boolean isProposed;

    /** Returns whether the tick after the last applied one must be proposed now. */
    boolean poll(final @Nullable Duration interval, final long appliedTicks, final long nowNs) {
        if (!isRunning || ticks != appliedTicks) {
            ticks = appliedTicks;
            startNs = nowNs;
            isProposed = false;
        }
        isRunning = interval != null;
        if (interval == null) {
            return false;
        }
        if (!isProposed) {
            dueNs = startNs + Deadlines.ns(interval);
        }
        if (nowNs - dueNs < 0) {
            return false;
        }
        isProposed = true;
        dueNs = nowNs + REPEAT_NS;
        return true;
    }

    /** Returns how long the replica may wait for messages before it polls again. */
    long waitMs(final long longestMs, final long nowNs) {
        final long leftNs = dueNs - nowNs;
        return isRunning ? Math.clamp(TimeUnit.NANOSECONDS.toMillis(leftNs) + 1, 1, longestMs) : longestMs;
    }
}
