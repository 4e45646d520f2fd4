package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.internal.connection.Link;
import java.time.Duration;

/** Interrupts a long series of calls of onDead, which would otherwise keep the permit from isolated jobs. The permit guards it. */
final class CallBreaks {
    private static final Duration SERIES = Duration.ofSeconds(5);

    /** In this time, each worker with a free slot asks for an isolated job. */
    private static final Duration BREAK = Duration.ofMillis(1500);

    static final CallBreaks OF_PROCESS = new CallBreaks();

    private boolean isInSeries;
    private long seriesStartNs;
    private long breakStartNs = System.nanoTime() - BREAK.toNanos();

    private CallBreaks() {}

    void onCall() {
        if (!isInSeries) {
            isInSeries = true;
            seriesStartNs = System.nanoTime();
        }
    }

    boolean allowsCall() {
        if (isInSeries && Link.since(seriesStartNs).compareTo(SERIES) >= 0) {
            isInSeries = false;
            breakStartNs = System.nanoTime();
        }
        return Link.since(breakStartNs).compareTo(BREAK) >= 0;
    }
}
