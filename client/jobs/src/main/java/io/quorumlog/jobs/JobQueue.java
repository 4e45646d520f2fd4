package io.quorumlog.jobs;

import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sends jobs to one queue. It is thread-safe.
 *
 * <p>A job is a map of fields. Text is stored as UTF-8, a {@code byte[]} as it is, and a number or a boolean as its text; other values
 * are refused. A method that sends returns the ID once a majority of the nodes has the job. It retries through a failover without
 * adding the job twice, and throws a {@link SendException} after the timeout.
 */
public final class JobQueue {
    /** The result of {@link #cancel}. */
    public enum Cancellation {
        /** The job will not run. */
        CANCELED,
        /** No scheduled job had the key. It may be in the queue already, or have run. */
        NOT_FOUND,
        /** No job has the key now, but a reply was lost, so it is unknown whether this call has stopped one. */
        UNKNOWN
    }

    final @Nullable String group;

    private final Jobs jobs;
    private final String name;

    JobQueue(final Jobs jobs, final String name, final @Nullable String group) {
        this.jobs = jobs;
        this.name = Objects.requireNonNull(name, "name");
        this.group = group;
    }

    /** Returns its name. */
    public String name() {
        return name;
    }

    /** Returns a sender whose jobs are added only if this PostgreSQL connection's transaction commits. */
    public Outbox outbox(final Connection connection) {
        return new Outbox(jobs, name, connection, OutboxSchema.DEFAULT);
    }

    /** Does the same with the outbox in the schema with exactly this name, whatever the connection's search path is. */
    public Outbox outbox(final Connection connection, final String schema) {
        return new Outbox(jobs, name, connection, OutboxSchema.named(schema));
    }

    /** Adds a job. */
    public String send(final Map<String, ?> fields) {
        return add(fields, null, null);
    }

    /** Adds jobs in their order, which is much faster than one by one. After a failure, the exception tells which were added. */
    public List<String> sendAll(final List<? extends Map<String, ?>> all) {
        final List<NewJob> batch = all.stream()
                .map(fields -> jobs.middleware.send(name, fields, encoded -> new NewJob(name, encoded, null, null)))
                .toList();
        return jobs.backend.add(batch, null);
    }

    /**
     * Adds a job, unless any process has recently sent one with this ID, and returns the ID of the first. The queue remembers it for
     * its {@code IDMP-DURATION}, by default 100 seconds, at a cost of 137 bytes of the nodes' {@code table-bytes}.
     */
    public String sendOnce(final String deduplicationId, final Map<String, ?> fields) {
        if (deduplicationId.isEmpty()) {
            throw new IllegalArgumentException("the deduplication ID is empty, so all such jobs would count as one");
        }
        return jobs.middleware.send(
                name, fields, encoded -> store(new NewJob(name, encoded, null, null), deduplicationId));
    }

    /** Adds a job after a delay, by the cluster's clock. It gets another ID then. */
    public String sendIn(final Duration delay, final Map<String, ?> fields) {
        return add(fields, Fields.time(delay), null);
    }

    /** Adds a job at a time. It gets another ID then. */
    public String sendAt(final Instant time, final Map<String, ?> fields) {
        return add(fields, Fields.time(time), null);
    }

    /** Like {@link #sendAt}, but replaces the job with this key if that still waits for its time. */
    public void schedule(final String key, final Instant time, final Map<String, ?> fields) {
        add(fields, Fields.time(time), Objects.requireNonNull(key));
    }

    /** Does the same with a delay. Repeated calls thus debounce a job. */
    public void schedule(final String key, final Duration delay, final Map<String, ?> fields) {
        add(fields, Fields.time(delay), Objects.requireNonNull(key));
    }

    /** Makes a job recur until it is canceled. Calling this at every start, in every process, neither adds nor postpones a run. */
    public void repeat(final String key, final Rule rule, final Map<String, ?> fields) {
        Objects.requireNonNull(key);
        final Map<String, byte[]> encoded = Fields.encode(fields);
        jobs.calls.track(() -> {
            final String time = rule + jobs.backend.overlapOf(rule).suffix;
            return store(new NewJob(name, encoded, time, key), null);
        });
    }

    private String add(final Map<String, ?> fields, final @Nullable String time, final @Nullable String key) {
        return jobs.middleware.send(name, fields, encoded -> store(new NewJob(name, encoded, time, key), null));
    }

    private String store(final NewJob job, final @Nullable String deduplicationId) {
        return jobs.backend.add(List.of(job), deduplicationId).get(0);
    }

    /** Cancels the scheduled or recurring job with this key. After a {@link JobsException}, the job may or may not be canceled. */
    public Cancellation cancel(final String key) {
        return jobs.calls.track(() -> jobs.backend.cancel(name, key));
    }

    /** Lists at most this many scheduled jobs, in the order of their times. */
    public List<ScheduledJob> scheduled(final int most) {
        return jobs.backend.scheduled(name, most);
    }

    /** Counts its jobs by state, without reading them. That needs the right {@code read} on its three streams. */
    public JobCounts counts() {
        return jobs.backend.counts(name, group);
    }
}
