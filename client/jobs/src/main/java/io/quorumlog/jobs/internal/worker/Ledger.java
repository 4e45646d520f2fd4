package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.CancelReason;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.internal.connection.Moment;
import io.quorumlog.jobs.internal.values.Log;
import io.quorumlog.jobs.internal.values.RunState;
import io.quorumlog.jobs.internal.worker.Confirmation.Answer;
import io.quorumlog.jobs.internal.worker.HeldJob.Ownership;
import io.quorumlog.jobs.internal.worker.HeldJob.PendingReport;
import io.quorumlog.jobs.internal.worker.HeldJob.Renewal;
import io.quorumlog.jobs.internal.worker.HeldJob.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state that a worker's threads share: its jobs and its consumer names. It decides what may run, and does no I/O. */
public final class Ledger {
    /** How long a handler may take to stop after its time limit. */
    private static final Duration STOP_TIME = Duration.ofSeconds(5);

    /** This bounds the reports that an outage piles up. */
    private static final int HELD_PER_SLOT = 4;

    private static final int MAX_REPORTS = 500;

    // With so many deferred jobs or bytes, a queue is no longer read.
    private static final int MAX_DEFERRED_JOBS = 1000;
    private static final long MAX_DEFERRED_BYTES = 64 << 20;

    private final Slots slots;
    private final Function<HeldJob, Job> starter;
    private final LongSupplier clockNs;
    private final Supplier<Moment> proofClock;
    private final Semaphore permit;
    private final Map<HeldJob, Long> deferredBytes = new HashMap<>();
    private final Map<HeldJob.Id, HeldJob> held = new LinkedHashMap<>();
    private final Set<HeldJob.Id> removedDuringRead = new HashSet<>();

    /** Those whose runs have yet to announce their outcomes. */
    private final Set<Confirmation> confirmations = new HashSet<>();

    /** The names under which it no longer reads, and since when. */
    private final Map<String, Long> retiredNs = new HashMap<>();

    private String consumer = ConsumerNames.next();

    /** The name of the outstanding read. */
    private @Nullable String readsAs;

    /** When the latest read was sent. */
    private Moment readSent;

    /** The job that holds the permit. */
    private @Nullable HeldJob isolated;

    private boolean isClosing;
    private boolean isAbandoned;
    private boolean hasUnconfirmedReports;

    /**
     * The starter makes another thread run a job. The second clock tells how old a proof of ownership is. The permit for isolated jobs is
     * shared by the process's workers.
     */
    Ledger(
            final int slots,
            final Function<HeldJob, Job> starter,
            final LongSupplier clockNs,
            final Supplier<Moment> proofClock,
            final Semaphore permit) {
        this.permit = permit;
        this.slots = new Slots(slots);
        this.starter = starter;
        this.clockNs = clockNs;
        this.proofClock = proofClock;
        readSent = proofClock.get();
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

    public synchronized List<HeldJob> select(final Predicate<HeldJob> condition) {
        return held.values().stream().filter(condition).toList();
    }

    public synchronized boolean any(final Predicate<HeldJob> condition) {
        return held.values().stream().anyMatch(condition);
    }

    public boolean has(final State state) {
        return any(job -> job.state == state);
    }

    // Reads.

    public synchronized int freeSlots() {
        // A finished job must not be delivered again, so its report comes first.
        if (isClosing || hasUnconfirmedReports) {
            return 0;
        }
        int free = slots.count;
        for (final HeldJob job : held.values()) {
            if (job.needsSlot()) {
                free--;
            }
        }
        final int room = HELD_PER_SLOT * slots.count - held.size() + deferredBytes.size();
        return Math.max(0, Math.min(free, room));
    }

    /** Returns the queues that must not be read, because too many of their jobs are deferred. */
    synchronized Set<String> blockedQueues() {
        final Map<String, LongSummaryStatistics> totals = new HashMap<>();
        deferredBytes.forEach((job, bytes) -> totals.computeIfAbsent(job.id.queue(), _ -> new LongSummaryStatistics())
                .accept(bytes));
        totals.values().removeIf(total -> total.getCount() < MAX_DEFERRED_JOBS && total.getSum() < MAX_DEFERRED_BYTES);
        return totals.keySet();
    }

    /** Returns the consumer's name. */
    synchronized String beginRead() {
        removedDuringRead.clear();
        readsAs = consumer;
        readSent = proofClock.get();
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
            delivered.renewedNs = clockNs.getAsLong();
            delivered.proven = readSent;
            final HeldJob known = held.putIfAbsent(delivered.id, delivered);
            if (known != null) {
                onRedelivered(known, delivered.consumer);
            } else if (mayStart(delivered) && !removedDuringRead.contains(delivered.id)) {
                makeReady(delivered);
            } else {
                // A report that crossed the read may have ended this delivery already.
                waitOrRelease(delivered);
            }
        }
    }

    private void onRedelivered(final HeldJob job, final String name) {
        job.consumer = name;
        job.deliveries++;
        job.renewedNs = clockNs.getAsLong();
        job.hungNs = job.renewedNs;
        job.attempt = 0;
        if (job.isUnstarted()) {
            waitOrRelease(job);
        } else if (job.state == State.RUNNING || job.state == State.DEFERRED) {
            job.ownership = Ownership.OWNED;
            // The cluster forgets the progress when it delivers a job again.
            RunState.of(Objects.requireNonNull(job.run)).onProgress.run();
        } else {
            job.ownership = Ownership.REDELIVERED;
        }
    }

    /** Under a retired name, a report that runs late would release the job during its run. */
    private boolean mayStart(final HeldJob job) {
        return !isClosing && job.consumer.equals(consumer);
    }

    private void waitOrRelease(final HeldJob job) {
        job.ownership = Ownership.OWNED;
        if (mayStart(job)) {
            job.state = State.WAITING;
        } else {
            beginReport(job, Report.RELEASE, null);
        }
    }

    // Isolated jobs.

    /** If it returns true, {@link #onIsolatedRead} must follow. */
    boolean acquirePermit() {
        return permit.tryAcquire();
    }

    /** Passes the permit to the job that the read has delivered, if there is one. */
    synchronized void onIsolatedRead(final List<HeldJob> jobs) {
        onDelivered(jobs);
        final HeldJob job = jobs.isEmpty() ? null : held.get(jobs.get(0).id);
        if (job == null || job.state == State.DEFERRED || isClosing) {
            permit.release();
        } else {
            isolated = job;
        }
    }

    synchronized boolean hasIsolatedJob() {
        return isolated != null;
    }

    private void releasePermit(final HeldJob job) {
        if (job.equals(isolated)) {
            isolated = null;
            permit.release();
        }
    }

    // Runs.

    private void makeReady(final HeldJob job) {
        job.state = State.READY;
        slots.request(job);
        startReadyJobs();
    }

    private void startReadyJobs() {
        for (HeldJob job = slots.grantNext(); job != null; job = slots.grantNext()) {
            if (proofClock.get().since(job.proven).compareTo(job.timeout) < 0) {
                start(job);
            } else {
                // It may have timed out, and have been canceled or taken since.
                slots.free(job);
                waitOrRelease(job);
            }
        }
    }

    private void start(final HeldJob job) {
        job.cancellation = null;
        job.isOverdue = false;
        job.thread = null;
        job.startedNs = clockNs.getAsLong();
        try {
            job.run = starter.apply(job);
            job.state = State.RUNNING;
        } catch (OutOfMemoryError e) {
            // No thread can be created now. The next renewal tries again.
            slots.free(job);
            job.state = State.WAITING;
        }
    }

    synchronized void enterHandler(final HeldJob job) {
        job.thread = Thread.currentThread();
        if (job.cancellation != null) {
            RunState.of(Objects.requireNonNull(job.run)).stopRequest.make(job.cancellation, job.thread);
        }
    }

    /** Returns why the run was canceled. Afterwards the thread is no longer interrupted. */
    synchronized @Nullable CancelReason leaveHandler(final HeldJob job) {
        job.state = State.FINISHING;
        RunState.of(Objects.requireNonNull(job.run)).hasEnded = true;
        Thread.interrupted();
        return job.cancellation;
    }

    /** Frees the slot and the permit of a job whose follow-ups must wait, which can take days. */
    synchronized void defer(final HeldJob job, final long bytes) {
        job.state = State.DEFERRED;
        if (job.ownership == Ownership.REDELIVERED) {
            job.ownership = Ownership.OWNED;
        }
        deferredBytes.put(job, bytes);
        releasePermit(job);
        slots.free(job);
        startReadyJobs();
        notifyAll();
    }

    /**
     * Frees the job's slot, or passes it to the report's confirmation, for which {@link #onAnnounced} must follow. The report is null if
     * the cluster needs none.
     */
    synchronized void endRun(
            final HeldJob job, final @Nullable Report report, final @Nullable Confirmation confirmation) {
        if (job.state == State.DEFERRED) {
            deferredBytes.remove(job);
        }
        if (confirmation != null) {
            slots.pass(job, confirmation);
        }
        slots.free(job);
        if (report != null) {
            // An expired job has timed out, so a read that overtook its report would use an attempt.
            hasUnconfirmedReports |= job.cancellation == CancelReason.EXPIRED;
            beginReport(job, report, confirmation);
        } else if (job.hasReports()) {
            job.state = State.REPORTING;
        } else {
            complete(job);
        }
        startReadyJobs();
        notifyAll();
    }

    /** A run without a report announces its outcome in another thread, and {@link #onAnnounced} must follow. */
    synchronized void onAnnouncing(final Confirmation confirmation) {
        confirmations.add(confirmation);
    }

    /** The run has logged its end, and called the listener. */
    synchronized void onAnnounced(final Confirmation confirmation) {
        confirmations.remove(confirmation);
        slots.free(confirmation);
        startReadyJobs();
    }

    /** Returns whether a run has yet to announce its outcome in such a thread, which is null until it has begun to wait. */
    synchronized boolean isAnnouncing(final Predicate<@Nullable Thread> condition) {
        return confirmations.stream().anyMatch(confirmation -> condition.test(confirmation.thread));
    }

    /** The first cause stays, unless the job is lost, because its failure must then not be reported. */
    private void cancel(final HeldJob job, final CancelReason cause) {
        if (job.state == State.RUNNING) {
            job.state = State.CANCELED;
        } else if (!job.isInHandler() || job.isOverdue || cause != CancelReason.LOST) {
            return;
        }
        job.cancellation = cause;
        RunState.of(Objects.requireNonNull(job.run)).stopRequest.make(cause, job.thread);
        Log.warn("the handler of " + job + " is canceled, because " + explanationOf(cause));
    }

    private static String explanationOf(final CancelReason cause) {
        return switch (cause) {
            case LOST -> "this worker has lost the job";
            case EXPIRED -> "the job could not be renewed within its timeout";
            case TIME_LIMIT -> "its time limit is over";
            case CLOSING -> "the worker is closing, and its grace period is over";
        };
    }

    synchronized void enforceTimeLimits() {
        for (final HeldJob job : held.values()) {
            final Duration timeLimit =
                    job.isInHandler() ? RunState.of(Objects.requireNonNull(job.run)).timeLimit : null;
            if (timeLimit == null || since(job.startedNs).compareTo(timeLimit) < 0) {
                continue;
            }
            final Duration excess = since(job.startedNs).minus(timeLimit);
            cancel(job, CancelReason.TIME_LIMIT);
            releasePermit(job);
            if (job.state == State.CANCELED && excess.compareTo(STOP_TIME) > 0) {
                job.state = State.HUNG;
                job.hungNs = clockNs.getAsLong();
                Log.warn("the handler of " + job + " ignores its time limit, so the job fails unless it ends soon");
            }
        }
    }

    /** Returns the hung jobs whose deliveries the worker should fail now. */
    List<HeldJob> hungTooLong(final Function<HeldJob, Duration> longestHang) {
        return select(job -> job.mayFailAsHung() && since(job.hungNs).compareTo(longestHang.apply(job)) >= 0);
    }

    /** Ends the delivery of a job whose handler keeps its slot. Returns false if that is no longer due. */
    synchronized boolean failAsHung(final HeldJob job, final Report report, final @Nullable Confirmation confirmation) {
        if (!job.mayFailAsHung()) {
            return false;
        }
        job.isOverdue = true;
        job.ownership = Ownership.OWNED;
        addReport(job, report, confirmation);
        return true;
    }

    /** Cancels the handlers whose job has gone without a renewal for its expiry time. */
    synchronized void expire(final Function<HeldJob, Duration> expiry) {
        for (final HeldJob job : held.values()) {
            if (since(job.renewedNs).compareTo(expiry.apply(job)) >= 0) {
                cancel(job, CancelReason.EXPIRED);
            }
        }
    }

    boolean areAllSlotsHung() {
        return select(job -> job.state == State.HUNG).size() >= slots.count;
    }

    private Duration since(final long startNs) {
        return Duration.ofNanos(clockNs.getAsLong() - startNs);
    }

    // Reports.

    private void beginReport(final HeldJob job, final Report report, final @Nullable Confirmation confirmation) {
        addReport(job, report, confirmation);
        job.state = State.REPORTING;
    }

    private void addReport(final HeldJob job, final Report report, final @Nullable Confirmation confirmation) {
        job.reports.add(new PendingReport(job, job.consumer, report, confirmation));
        if (confirmation != null) {
            confirmations.add(confirmation);
            if (isAbandoned) {
                confirmation.settle(Answer.LOST);
            }
        }
        notifyAll();
    }

    /** Returns the reports that may be sent now. */
    synchronized List<PendingReport> reports() {
        if (isAbandoned) {
            // A run may have announced its report as lost.
            return new ArrayList<>();
        }
        final List<PendingReport> reports = new ArrayList<>();
        for (final HeldJob job : held.values()) {
            if (!job.hasReports() || reports.size() == MAX_REPORTS) {
                continue;
            }
            final PendingReport pending = job.reports.getFirst();
            // If the last read under a retired name brings the job again, a repeat would fail that attempt too.
            final boolean mayFailTwice = pending.report().kind() == Report.Kind.FAIL
                    && !pending.consumer().equals(consumer);
            if (mayFailTwice && pending.consumer().equals(readsAs)) {
                continue;
            }
            if (mayFailTwice && job.ownership == Ownership.REDELIVERED) {
                reports.add(pending.with(Report.RELEASE));
            } else {
                reports.add(pending);
            }
        }
        return reports;
    }

    synchronized void replaceReport(final HeldJob job, final Report report) {
        job.reports.addFirst(job.reports.removeFirst().with(report));
    }

    /** The cluster has given its final answer to the first report of each job. */
    synchronized void onConfirmed(final List<HeldJob> jobs, final boolean hasEffect) {
        jobs.forEach(job -> confirm(job, hasEffect));
    }

    private void confirm(final HeldJob job, final boolean hasEffect) {
        final Confirmation confirmation = job.reports.removeFirst().confirmation();
        if (job.state == State.REPORTING && !job.hasReports()) {
            complete(job);
        } else if (job.ownership == Ownership.OWNED) {
            job.ownership = Ownership.LOST;
        }
        if (confirmation != null) {
            confirmation.onReply(hasEffect);
        }
    }

    /** A report got no reply, and will be repeated. */
    synchronized void onUncertain(final PendingReport pending) {
        final Confirmation confirmation = pending.confirmation();
        if (confirmation != null) {
            confirmation.isUncertain = true;
        }
        retire(pending.consumer());
    }

    /** Frees the slots of the runs that wait for an answer, because only running further jobs can empty the cluster. */
    synchronized void onClusterFull() {
        confirmations.stream().filter(each -> each.answer() == null).forEach(slots::free);
        startReadyJobs();
    }

    /** Ends a delivery that has neither a run nor a report left. */
    private void complete(final HeldJob job) {
        if (job.ownership == Ownership.REDELIVERED) {
            waitOrRelease(job);
        } else {
            job.state = State.REMOVED;
            held.remove(job.id);
            slots.free(job);
            removedDuringRead.add(job.id);
            releasePermit(job);
        }
        notifyAll();
    }

    synchronized void setUnconfirmedReports(final boolean exist) {
        if (hasUnconfirmedReports != exist) {
            hasUnconfirmedReports = exist;
            notifyAll();
        }
    }

    // Renewals.

    synchronized List<Renewal> renewals() {
        final Moment now = proofClock.get();
        return held.values().stream()
                .filter(job -> job.ownership != Ownership.LOST)
                .map(job -> new Renewal(job, job.consumer, job.deliveries, job.state, clockNs.getAsLong(), now))
                .toList();
    }

    synchronized void onRenewal(final Renewal renewal, final boolean isOwned) {
        final HeldJob job = renewal.job();
        if (job.deliveries != renewal.deliveries()) {
            return;
        }
        if (!isOwned) {
            onLost(job);
            return;
        }
        job.renewedNs = renewal.sentNs();
        job.proven = renewal.sent();
        if (renewal.state() == State.WAITING && job.state == State.WAITING) {
            makeReady(job);
        }
    }

    private void onLost(final HeldJob job) {
        job.ownership = Ownership.LOST;
        if (job.isUnstarted()) {
            complete(job);
        } else {
            cancel(job, CancelReason.LOST);
            notifyAll();
        }
    }

    // Names.

    /** A request under this name got no reply. If it is repeated or runs late, it must not affect later deliveries. */
    synchronized void retire(final String name) {
        retiredNs.put(name, clockNs.getAsLong());
        if (name.equals(consumer)) {
            consumer = ConsumerNames.next();
        }
    }

    /** Closing leaves a name that is never used, and so never deleted. */
    public synchronized Optional<String> nameUnlessClosing() {
        return isClosing ? Optional.empty() : Optional.of(consumer);
    }

    synchronized Map<String, Long> retired() {
        return Map.copyOf(retiredNs);
    }

    synchronized void forget(final String name) {
        retiredNs.remove(name);
    }

    synchronized boolean holds(final HeldJob.Id id, final String name) {
        final HeldJob job = held.get(id);
        return job != null && job.ownership != Ownership.LOST && job.consumer.equals(name);
    }

    // Closing.

    synchronized boolean isClosing() {
        return isClosing;
    }

    synchronized void close() {
        isClosing = true;
        retire(consumer);
        for (final HeldJob job : select(HeldJob::isUnstarted)) {
            beginReport(job, Report.RELEASE, null);
        }
        notifyAll();
    }

    synchronized void cancelAll() {
        held.values().forEach(job -> cancel(job, CancelReason.CLOSING));
    }

    /** No run waits any longer for the answer to a report that has begun. Handlers that still run keep their jobs. */
    synchronized void endClosing() {
        confirmations.forEach(confirmation -> confirmation.settle(Answer.UNKNOWN));
        for (final HeldJob job : held.values()) {
            releasePermit(job);
            if (job.isInHandler() && job.ownership != Ownership.LOST && !job.isOverdue) {
                Log.warn("the handler of " + job + " has not stopped, so the job is renewed while this process lives");
            }
        }
    }

    /** The worker sends nothing from now on. */
    synchronized void abandon() {
        isAbandoned = true;
        confirmations.forEach(confirmation -> confirmation.settle(Answer.UNKNOWN));
    }
}
