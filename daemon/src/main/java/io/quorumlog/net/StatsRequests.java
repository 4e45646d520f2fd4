package io.quorumlog.net;

import io.quorumlog.metrics.Figures;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;

/**
 * Lets other threads request the event loop's statistics. The loop collects them at the end of an iteration, so its
 * mutable state is never shared, and a response proves that the loop is alive. Concurrent callers share one request, so
 * requests do not pile up while the loop is stalled. An iteration without a request costs one write and one read.
 */
final class StatsRequests {
    private final NanoClock clock;
    private final Runnable wakeUp;
    private final AtomicReference<Request> open = new AtomicReference<>();
    private final AtomicLong iterationStartNs;

    private static final class Request {
        private final CountDownLatch isAnswered = new CountDownLatch(1);
        /** The time from which the loop counts as stalled if it does not respond. */
        private final long unansweredSinceNs;

        private volatile Figures figures;

        Request(final long unansweredSinceNs) {
            this.unansweredSinceNs = unansweredSinceNs;
        }
    }

    StatsRequests(final NanoClock clock, final Runnable wakeUp) {
        this.clock = clock;
        this.wakeUp = wakeUp;
        iterationStartNs = new AtomicLong(clock.nanoTime());
    }

    // Called on the loop thread.

    void onIteration(final long nowNs) {
        iterationStartNs.setOpaque(nowNs);
    }

    boolean hasRequest() {
        return open.get() != null;
    }

    /** Takes the request before it collects the statistics, so that no caller gets values older than its call. */
    void answer(final Supplier<Figures> figures) {
        final Request pending = open.getAndSet(null);
        pending.figures = figures.get();
        pending.isAnswered.countDown();
    }

    // Called from other threads.

    /**
     * @param isWaiting whether the loop is idle and waiting for work; that time does not count as a stall
     * @return null on timeout
     */
    Figures request(final long timeoutNs, final boolean isWaiting) {
        final Request pending = join(isWaiting);
        wakeUp.run();
        try {
            pending.isAnswered.await(timeoutNs, TimeUnit.NANOSECONDS);
        } catch (final InterruptedException unexpected) {
            Thread.currentThread().interrupt();
        }
        return pending.figures;
    }

    private Request join(final boolean isWaiting) {
        Request own = null;
        while (true) {
            final Request asked = open.get();
            if (asked != null) {
                return asked;
            }
            if (own == null) {
                own = new Request(isWaiting ? clock.nanoTime() : iterationStartNs.getOpaque());
            }
            if (open.compareAndSet(null, own)) {
                return own;
            }
        }
    }

    long stalledNs() {
        final Request asked = open.get();
        if (asked == null) {
            return 0;
        }
        // If an iteration started after the request, it has not finished, and the stall counts from its start.
        final long startNs = iterationStartNs.getOpaque();
        final long sinceNs = startNs - asked.unansweredSinceNs > 0 ? startNs : asked.unansweredSinceNs;
        return Math.max(0, clock.nanoTime() - sinceNs);
    }
}
