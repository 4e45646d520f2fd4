package io.quorumlog.jobs.internal.connection;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** How long the leader may be silent after one kind of request. It grows, so that a large job gets through a slow link. Thread-safe. */
public final class Patience {
    public static final Duration USUAL = Duration.ofSeconds(3);

    private static final Duration LONGEST = Duration.ofMinutes(1);

    /** Without a slow request for this long, the usual time applies again. */
    private static final Duration MEMORY = Duration.ofMinutes(1);

    private Duration lengthened = USUAL;
    private long lastSlowNs = System.nanoTime();

    synchronized Duration current() {
        return Link.since(lastSlowNs).compareTo(MEMORY) < 0 ? lengthened : USUAL;
    }

    /** A request that had this much time has needed more than the usual time. */
    synchronized void onSlow(final Duration granted, final boolean hasTimedOut) {
        final Duration needed = hasTimedOut ? Collections.min(List.of(LONGEST, granted.multipliedBy(2))) : granted;
        lengthened = Collections.max(List.of(current(), needed));
        lastSlowNs = System.nanoTime();
    }
}
