package io.quorumlog.jobs;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A job that a worker has received and not finished with. {@link Ledger} guards its fields. */
final class HeldJob {
    /** What identifies a job. */
    record Id(String queue, String id) {}

    /** What the worker tells the cluster. The options of XNACK start with the mode, and are empty for XACK. */
    record Report(Id job, String consumer, List<Object> options) {}

    /** The state of a job when its renewal was sent. */
    record Renewal(HeldJob held, String consumer, int deliveries, boolean startsRun) {}

    enum Cancellation {
        LOST,
        TIME_LIMIT,
        CLOSING
    }

    final Id id;
    final Map<String, byte[]> fields;
    volatile String consumer;

    /** How often this worker has received it, which tells an outdated renewal. */
    int deliveries;

    boolean isOwned = true;

    /** Whether it starts once no run or report is left, and a renewal has succeeded. */
    boolean awaitsStart;

    /** Null unless it occupies a thread. */
    @Nullable
    Job run;

    /** Null unless its handler is running. */
    @Nullable
    Thread thread;

    /** The thread of its last run, which also calls the listener. */
    @Nullable
    Thread runner;

    long startedNs;

    @Nullable
    Cancellation cancellation;

    /** Whether its handler ignores the time limit. */
    boolean isStuck;

    @Nullable
    Report report;

    HeldJob(final Id id, final Map<String, byte[]> fields, final String consumer) {
        this.id = id;
        this.fields = fields;
        this.consumer = consumer;
    }

    boolean isReadyToStart() {
        return awaitsStart && run == null && report == null;
    }

    /** Returns false if there is no handler to cancel. */
    boolean cancel(final Cancellation cause) {
        if (run == null || run.hasEnded || (cancellation != null && cause != Cancellation.LOST)) {
            return false;
        }
        cancellation = cause;
        run.isCanceled = true;
        if (thread != null) {
            thread.interrupt();
        }
        return true;
    }
}
