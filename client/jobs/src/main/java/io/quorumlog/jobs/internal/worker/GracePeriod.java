package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.internal.connection.Link;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Limits how long the steps of closing wait. The period starts when this object is created. */
public final class GracePeriod {
    // When the steps of closing end, after the grace period.
    static final Duration HANDLERS_END = Duration.ofSeconds(2);
    public static final Duration REPORTS_END = Duration.ofSeconds(4);
    public static final Duration CLOSING_END = Duration.ofMillis(4500);

    /** After those steps, listeners get at least this long. */
    static final Duration LISTENERS_TIME = Duration.ofMillis(400);

    private final long startNs = System.nanoTime();
    private final Duration length;

    public GracePeriod(final Duration length) {
        this.length = length;
    }

    /** Returns whether the condition holds at most {@code afterGrace} after the period's end. An interrupt does not end the wait. */
    public boolean await(final BooleanSupplier condition, final Duration afterGrace) {
        while (!condition.getAsBoolean()) {
            if (Link.since(startNs).minus(afterGrace).compareTo(length) >= 0) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
        return true;
    }
}
