package io.quorumlog.jobs;

import static java.lang.System.Logger.Level.WARNING;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The state that a worker's threads share: its jobs and its consumer names. It decides what may run, and does no I/O. */
final class Ledger {
    static final List<Object> GIVE_BACK = List.of("SILENT");

    /** How long a handler may take to stop after its time limit. */
    private static final Duration STOP_TIME = Duration.ofSeconds(5);

    /** For each place, so many jobs may be held, which bounds the reports that an outage piles up. */
    private static final int HELD_PER_PLACE = 4;

    private static final int MAX_REPORTS = 500;
    private static final String PROCESS =
            hostName() + "-" + ProcessHandle.current().pid() + "-";

    private final int places;
    private final Function<HeldJob, Job> starter;
    private final Map<HeldJob.Id, HeldJob> held = new LinkedHashMap<>();
    private final Set<HeldJob.Id> endedDuringRead = new HashSet<>();

    /** The names under which it no longer reads, and since when. */
    private final Map<String, Long> retiredNs = new HashMap<>();

    private String consumer = newName();

    /** The name of the outstanding read. */
    private @Nullable String readsAs;

    private boolean isClosing;
    private boolean hasUnconfirmedReports;

    /** The starter makes another thread run a job. */
    Ledger(final int places, final Function<HeldJob, Job> starter) {
        this.places = places;
        this.starter = starter;
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName().split("\\.", 2)[0];
        } catch (UnknownHostException e) {
            return Objects.requireNonNullElse(System.getenv("HOSTNAME"), "unknown");
        }
    }

    private static String newName() {
        return PROCESS + Long.toHexString(UUID.randomUUID().getLeastSignificantBits());
    }

    /** Returns whether the condition holds before the time is up. Only the worker's own threads wait here, and nobody interrupts them. */
    synchronized boolean await(final BooleanSupplier condition, final Duration most) {
        final long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            final long leftNs = most.toNanos() - (System.nanoTime() - startNs);
            if (leftNs <= 0) {
                return false;
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, leftNs);
            } catch (InterruptedException e) {
                throw new IllegalStateException("a worker's thread was interrupted", e);
            }
        }
        return true;
    }

    synchronized boolean any(final Predicate<HeldJob> condition) {
        for (final HeldJob job : held.values()) {
            if (condition.test(job)) {
                return true;
            }
        }
        return false;
    }

    // Reads.

    /** A finished job must not be delivered again, so its report comes first. */
    synchronized int freePlaces() {
        int free = places;
        for (final HeldJob job : held.values()) {
            free -= job.run != null || job.awaitsStart ? 1 : 0;
        }
        return isClosing || hasUnconfirmedReports ? 0 : Math.min(free, HELD_PER_PLACE * places - held.size());
    }

    /** Returns the consumer's name. */
    synchronized String beginRead() {
        endedDuringRead.clear();
        readsAs = consumer;
        return consumer;
    }

    synchronized void endRead() {
        if (!consumer.equals(readsAs)) {
            notifyAll();
        }
        readsAs = null;
    }

    synchronized void onDelivered(final List<HeldJob> jobs) {
        for (final HeldJob delivered : jobs) {
            final HeldJob job = held.computeIfAbsent(delivered.id, unused -> delivered);
            job.consumer = delivered.consumer;
            job.isOwned = true;
            // A report that crossed the read may have ended this delivery already.
            if (job.deliveries++ == 0
                    && !isClosing
                    && job.consumer.equals(consumer)
                    && !endedDuringRead.contains(job.id)) {
                start(job);
            } else if (job.run == null || job.run.isCanceled || job.run.hasEnded) {
                job.awaitsStart = true;
                settle(job);
            }
        }
    }

    private void start(final HeldJob job) {
        job.cancellation = null;
        job.startedNs = System.nanoTime();
        try {
            job.run = starter.apply(job);
            job.awaitsStart = false;
        } catch (OutOfMemoryError e) {
            // No thread can be created now. The next renewal tries again.
            job.awaitsStart = true;
        }
    }

    /** Takes the next step for a job that may have neither a run nor a report left. */
    private void settle(final HeldJob job) {
        // Under a retired name, a report that runs late would release the job during its run.
        if ((isClosing || !job.consumer.equals(consumer)) && job.isReadyToStart()) {
            job.awaitsStart = false;
            job.report = new HeldJob.Report(job.id, job.consumer, GIVE_BACK);
        }
        if (job.run == null && job.report == null && !job.awaitsStart && held.remove(job.id, job)) {
            endedDuringRead.add(job.id);
        }
        notifyAll();
    }

    // Runs.

    synchronized void enterHandler(final HeldJob job) {
        job.thread = Thread.currentThread();
        job.runner = job.thread;
        if (job.cancellation != null) {
            job.thread.interrupt();
        }
    }

    /** Returns why the run was canceled. Afterwards the thread is no longer interrupted. */
    synchronized HeldJob.@Nullable Cancellation leaveHandler(final HeldJob job, final Job run) {
        job.thread = null;
        job.isStuck = false;
        run.hasEnded = true;
        Thread.interrupted();
        return job.cancellation;
    }

    /** Frees the job's place. The options are those of {@link HeldJob.Report}, or null to report nothing. */
    synchronized void endRun(final HeldJob job, final @Nullable List<Object> options) {
        job.run = null;
        job.report = options == null ? null : new HeldJob.Report(job.id, job.consumer, options);
        settle(job);
    }

    synchronized void enforce(final Duration timeLimit) {
        for (final HeldJob job : held.values()) {
            final Duration excess = Link.since(job.startedNs).minus(timeLimit);
            if (job.thread != null && !excess.isNegative()) {
                job.cancel(HeldJob.Cancellation.TIME_LIMIT);
                if (!job.isStuck && excess.compareTo(STOP_TIME) > 0) {
                    job.isStuck = true;
                    Link.LOG.log(
                            WARNING,
                            "the handler of " + job.run + " ignores its time limit, so the job is no longer renewed");
                }
            }
        }
    }

    // Reports.

    synchronized List<HeldJob.Report> reports() {
        final List<HeldJob.Report> reports = new ArrayList<>();
        for (final HeldJob job : held.values()) {
            final HeldJob.Report report = job.report;
            if (report == null || reports.size() == MAX_REPORTS) {
                continue;
            }
            if (report.consumer().equals(consumer) || report.options().indexOf("FAIL") != 0) {
                reports.add(report);
            } else if (!report.consumer().equals(readsAs)) {
                // If the last read under this name has brought the job again, a repeat would fail that attempt too.
                reports.add(job.awaitsStart ? new HeldJob.Report(job.id, report.consumer(), GIVE_BACK) : report);
            }
        }
        return reports;
    }

    synchronized void onConfirmed(final List<HeldJob.Report> reports) {
        for (final HeldJob.Report report : reports) {
            final HeldJob job = Objects.requireNonNull(held.get(report.job()));
            job.report = null;
            settle(job);
        }
    }

    synchronized void setUnconfirmedReports(final boolean exist) {
        if (hasUnconfirmedReports != exist) {
            hasUnconfirmedReports = exist;
            notifyAll();
        }
    }

    // Renewals.

    synchronized List<HeldJob.Renewal> renewals() {
        return held.values().stream()
                .filter(job -> job.isOwned && !job.isStuck)
                .map(job -> new HeldJob.Renewal(job, job.consumer, job.deliveries, job.isReadyToStart()))
                .toList();
    }

    synchronized void onRenewal(final HeldJob.Renewal renewal, final boolean isOwned) {
        final HeldJob job = renewal.held();
        if (job.deliveries != renewal.deliveries()) {
            return;
        }
        if (!isOwned) {
            job.isOwned = false;
            job.awaitsStart = false;
            if (job.cancel(HeldJob.Cancellation.LOST)) {
                Link.LOG.log(WARNING, "this worker has lost " + job.run + ", and cancels its handler");
            }
            settle(job);
        } else if (renewal.startsRun() && job.isReadyToStart()) {
            start(job);
        }
    }

    // Names.

    /** A request under this name got no reply. If it is repeated or runs late, it must not affect later deliveries. */
    synchronized void retire(final String name) {
        retiredNs.put(name, System.nanoTime());
        consumer = name.equals(consumer) ? newName() : consumer;
    }

    synchronized Map<String, Long> retired() {
        return Map.copyOf(retiredNs);
    }

    synchronized void forget(final String name) {
        retiredNs.remove(name);
    }

    synchronized boolean holds(final HeldJob.Id id, final String name) {
        final HeldJob job = held.get(id);
        return job != null && job.isOwned && job.consumer.equals(name);
    }

    // Closing.

    synchronized boolean isClosing() {
        return isClosing;
    }

    synchronized void close() {
        isClosing = true;
        retire(consumer);
        List.copyOf(held.values()).forEach(this::settle);
        notifyAll();
    }

    synchronized void cancelAll() {
        held.values().forEach(job -> job.cancel(HeldJob.Cancellation.CLOSING));
    }
}
