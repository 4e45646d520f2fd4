package io.quorumlog.jobs.internal.connection;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A time by both clocks, because the monotonic one stops while a machine sleeps, and the wall clock can be set back. */
public record Moment(long monotonicNs, long wallMs) {
    public Duration since(final Moment start) {
        final long wallNs = TimeUnit.MILLISECONDS.toNanos(wallMs - start.wallMs);
        return Duration.ofNanos(Math.max(monotonicNs - start.monotonicNs, wallNs));
    }
}
