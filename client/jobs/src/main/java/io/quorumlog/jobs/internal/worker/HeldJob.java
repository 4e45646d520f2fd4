package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.CancelReason;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.internal.connection.Moment;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A job that a worker has received and not finished with. {@link Ledger} guards its fields. */
public final class HeldJob {
    /** docs/internals/job-libraries.md lists the transitions. */
    public enum State {
        /** It starts once a renewal has proved that the worker owns it. */
        WAITING,
        /** It starts once a slot is free. */
        READY,
        RUNNING,
        /** Its handler was told to stop. */
        CANCELED,
        /** Its handler ignores the time limit, so the worker soon fails the job. */
        HUNG,
        /** Its handler has ended, and the worker stores its follow-ups or chooses its report. */
        FINISHING,
        /** Its follow-ups must wait, and it has freed its slot. */
        DEFERRED,
        /** The cluster has yet to confirm its report. */
        REPORTING,
        REMOVED
    }

    public enum Ownership {
        OWNED,
        /** It was delivered again, and needs a new run after the current run and report. */
        REDELIVERED,
        LOST
    }

    public record Id(String queue, String id) {}

    /** A report, with the consumer name under which it has begun. It has a confirmation if a run waits for its answer. */
    record PendingReport(
            HeldJob job,
            String consumer,
            Report report,
            @Nullable Confirmation confirmation) {
        PendingReport with(final Report other) {
            return new PendingReport(job, consumer, other, confirmation);
        }
    }

    /** A job as it was when its renewal was sent. */
    record Renewal(HeldJob job, String consumer, int deliveries, State state, long sentNs, Moment sent) {}

    final Id id;

    /** What the handler sees. Leases and reports use the message's ID, because a copy of a tracked job has the same one here. */
    final String jobId;

    final Map<String, byte[]> fields;
    volatile String consumer;
    public State state = State.WAITING;
    public volatile Ownership ownership = Ownership.OWNED;

    /** How often this worker has received it, which identifies an outdated renewal. */
    int deliveries = 1;

    /** When it was delivered, or when its last successful renewal was sent. */
    long renewedNs;

    /** When the last read or renewal that has proved the ownership was sent. */
    Moment proven = new Moment(0, 0);

    /** Its queue's timeout, for which such a proof is valid. */
    Duration timeout = ChronoUnit.FOREVER.getDuration();

    /** They are sent in order. Only a late success can follow another report. */
    final Deque<PendingReport> reports = new ArrayDeque<>(2);

    // These describe its latest run.

    @Nullable
    Job run;

    volatile @Nullable Thread thread;

    long startedNs;

    /** The number of the attempt, or 0 until the renewer has asked for it. */
    volatile long attempt;

    @Nullable
    CancelReason cancellation;

    /** When the handler began to hang, or the job was delivered again after that. */
    long hungNs;

    /** Whether the worker has failed the run while its handler hung. */
    volatile boolean isOverdue;

    /** What the run has set last, once it has failed or is released. The reporter sends it before that report. */
    volatile @Nullable String finalProgress;

    /** Waits for the run's progress request in flight, if there is one. Call it without the ledger's lock. */
    public volatile Runnable awaitProgress = () -> {};

    /** Makes the run fail its job. Call it without the ledger's lock. */
    volatile Runnable failAsHung = () -> {};

    /** Announces the run without the cluster's answer. It is null unless the run is storing its follow-ups. */
    volatile @Nullable Runnable announceUnconfirmed;

    public HeldJob(final Id id, final Map<String, byte[]> fields, final String consumer) {
        this(id, id.id(), fields, consumer);
    }

    public HeldJob(final Id id, final String jobId, final Map<String, byte[]> fields, final String consumer) {
        this.id = id;
        this.jobId = jobId;
        this.fields = fields;
        this.consumer = consumer;
    }

    boolean isInHandler() {
        return state == State.RUNNING || state == State.CANCELED || state == State.HUNG;
    }

    /** Returns whether its run has started and not ended. */
    public boolean isActive() {
        return isInHandler() || state == State.FINISHING;
    }

    boolean isUnstarted() {
        return state == State.WAITING || state == State.READY;
    }

    boolean needsSlot() {
        return isActive() || isUnstarted() || ownership == Ownership.REDELIVERED;
    }

    public boolean hasReports() {
        return !reports.isEmpty();
    }

    boolean mayFailAsHung() {
        return state == State.HUNG && ownership != Ownership.LOST && !hasReports();
    }

    /** Returns false if only a handler is left, whose job needs neither a renewal nor a report. */
    boolean needsCluster() {
        return !isInHandler() || ownership != Ownership.LOST || hasReports();
    }

    @Override
    public String toString() {
        return "job " + jobId + " of '" + id.queue() + "'";
    }
}
