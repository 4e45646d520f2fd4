package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.internal.values.Log;
import io.quorumlog.jobs.internal.values.Threads;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps a closed worker's receiver running for the handlers that have outlasted closing, because another worker would otherwise start
 * their jobs. It uses only daemon threads. Thread-safe.
 */
public final class LateHandlers {
    /** After the last handler has ended, the cluster has this long to answer. */
    private static final Duration LAST_REPORTS = Duration.ofMinutes(1);

    /** An exit often waits for something that a handler frees just before it returns. */
    private static final Duration RETURN_TIME = Duration.ofMillis(250);

    private static final Duration EXIT_DELAY = Duration.ofSeconds(2);

    /** An exit concerns the whole process, whatever client a worker belongs to. */
    private static final Set<LateHandlers> OF_PROCESS = ConcurrentHashMap.newKeySet();

    private final Receiver receiver;
    private final Ledger ledger;
    private final Set<HeldJob> jobs;
    private final Thread exitHook =
            Threads.create("exit", /* isDaemon= */ false, () -> awaitLastReports(new GracePeriod(RETURN_TIME)));

    /** Notes the handlers that are running now, and the canceled ones that have ended too late for closing to await their reports. */
    LateHandlers(final Receiver receiver) {
        this.receiver = receiver;
        ledger = receiver.ledger;
        jobs = Set.copyOf(ledger.select(job -> job.isActive() && job.cancellation != null));
    }

    /** Ends the receiver now, or in the background once these handlers no longer need it. */
    void serve() {
        if (jobs.isEmpty() || !ledger.any(HeldJob::needsCluster)) {
            receiver.end();
            return;
        }
        OF_PROCESS.add(this);
        unlessExiting(() -> Runtime.getRuntime().addShutdownHook(exitHook));
        Threads.create("late-handlers", /* isDaemon= */ true, this::awaitEnd).start();
    }

    private void awaitEnd() {
        try {
            new GracePeriod(ChronoUnit.FOREVER.getDuration())
                    .await(() -> !ledger.any(job -> job.isInHandler() && job.needsCluster()), Duration.ZERO);
            final GracePeriod last = new GracePeriod(LAST_REPORTS);
            if (last.await(() -> receiver.isIdle() && !ledger.any(HeldJob::needsCluster), Duration.ZERO)) {
                receiver.deleteConsumers(last);
            } else {
                Log.warn(receiver + " ends without an answer from the cluster, so its last jobs may run again");
            }
        } finally {
            receiver.end();
            OF_PROCESS.remove(this);
            unlessExiting(() -> Runtime.getRuntime().removeShutdownHook(exitHook));
        }
    }

    private static void unlessExiting(final Runnable changeOfHooks) {
        try {
            changeOfHooks.run();
        } catch (IllegalStateException e) {
            // The JVM is shutting down, and its hooks can no longer change.
        }
    }

    public static void awaitLastReportsOfProcess() {
        final GracePeriod period = new GracePeriod(RETURN_TIME);
        OF_PROCESS.forEach(late -> late.awaitLastReports(period));
    }

    /** Waits briefly for the reports of the handlers that have ended, but not for those that still run. */
    private void awaitLastReports(final GracePeriod period) {
        period.await(receiver::hasEnded, Duration.ZERO);
        period.await(() -> jobs.isEmpty() || !isReporting(), EXIT_DELAY);
    }

    private boolean isReporting() {
        return (!receiver.hasEnded() && ledger.any(job -> jobs.contains(job) && !job.isInHandler()))
                || ledger.isAnnouncing(thread -> !HandlerThreads.isExiting(thread));
    }
}
