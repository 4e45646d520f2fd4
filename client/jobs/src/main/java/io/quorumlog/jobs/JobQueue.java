package io.quorumlog.jobs;

import io.quorumlog.jobs.internal.outbox.OutboxSchema;
import io.quorumlog.jobs.internal.producer.Receipt;
import io.quorumlog.jobs.internal.tracked.BulkActions;
import io.quorumlog.jobs.internal.tracked.JobPages;
import io.quorumlog.jobs.internal.tracked.JobStore;
import io.quorumlog.jobs.internal.tracked.States;
import io.quorumlog.jobs.internal.tracked.TrackedQueue;
import io.quorumlog.jobs.internal.values.Fields;
import io.quorumlog.jobs.internal.values.JobReference;
import io.quorumlog.jobs.internal.values.NewJob;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends jobs to one queue, and finds them. It is thread-safe.
 *
 * <p>A job is a map of fields. Text is stored as UTF-8, a {@code byte[]} as it is, and a number or a boolean as its text; other values
 * are refused. A method that sends returns the ID once a majority of the nodes has the job. It retries through a failover without
 * adding the job twice, and throws a {@link SendException} after the timeout.
 */
public final class JobQueue {
    /** The result of {@link #cancel} and {@link JobHandle#cancel}. */
    public enum Cancellation {
        /** The job will not run. */
        CANCELED,
        /** No such job was in a state to be canceled. It may be in the queue already, or have run. */
        NOT_FOUND,
        /** No job has the key now, but a reply was lost, so it is unknown whether this call has stopped one. */
        UNKNOWN
    }

    final @Nullable String group;

    final Jobs jobs;
    final TrackedQueue tracked;
    private final String name;

    JobQueue(final Jobs jobs, final String name, final @Nullable String group) {
        this.jobs = jobs;
        this.name = Objects.requireNonNull(name, "name");
        this.group = group;
        tracked =
                new TrackedQueue(name, jobs.backend.store(name), jobs.link, jobs.warnings, jobs.backend.runsWorkers());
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
        return Receipt.ids(storeAll(batch, null));
    }

    /**
     * Adds a job, unless any process has recently sent one with this ID, and returns the ID of the first. The queue remembers it for
     * its {@code IDMP-DURATION}, by default 100 seconds, at a cost of 137 bytes of the nodes' {@code table-bytes}.
     */
    public String sendOnce(final String deduplicationId, final Map<String, ?> fields) {
        if (JobReference.checkedText("deduplication ID", deduplicationId).isEmpty()) {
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
        add(fields, Fields.time(time), JobReference.checkedText("key", key));
    }

    /** Does the same with a delay. Repeated calls thus debounce a job. */
    public void schedule(final String key, final Duration delay, final Map<String, ?> fields) {
        add(fields, Fields.time(delay), JobReference.checkedText("key", key));
    }

    /** Makes a job recur until it is canceled. Calling this at every start, in every process, neither adds nor postpones a run. */
    public void repeat(final String key, final Rule rule, final Map<String, ?> fields) {
        JobReference.checkedText("key", key);
        final Map<String, byte[]> encoded = Fields.encode(fields);
        final Overlap overlap = Objects.requireNonNullElse(rule.overlap, Overlap.SKIP_IF_WAITING);
        store(new NewJob(name, encoded, Fields.withOverlap(rule.toString(), overlap), key), null);
    }

    private String add(final Map<String, ?> fields, final @Nullable String time, final @Nullable String key) {
        return jobs.middleware.send(name, fields, encoded -> store(new NewJob(name, encoded, time, key), null));
    }

    private String store(final NewJob job, final @Nullable String deduplicationId) {
        return storeAll(List.of(job), deduplicationId).get(0).id();
    }

    private List<Receipt> storeAll(final List<NewJob> batch, final @Nullable String deduplicationId) {
        if (!batch.isEmpty()) {
            jobs.directSendListener.run();
        }
        return jobs.backend.add(batch, deduplicationId);
    }

    /** Submits a tracked job with a random key. */
    public JobHandle submit(final Map<String, ?> fields) {
        return submit(Submission.of(fields));
    }

    /** Adds a tracked job, unless another one holds its key, which the handle then names. The queue needs {@link QueueOptions#tracked}. */
    public JobHandle submit(final Submission submission) {
        return jobs.middleware.send(
                name,
                submission.fields,
                encoded ->
                        storeTracked(List.of(submission.toJob(name, encoded))).get(0));
    }

    /** Submits jobs in their order, and returns a handle for each. After a failure, the exception has the IDs of the first ones. */
    public List<JobHandle> submitAll(final List<Submission> all) {
        return storeTracked(all.stream()
                .map(each -> jobs.middleware.send(name, each.fields, encoded -> each.toJob(name, encoded)))
                .toList());
    }

    private List<JobHandle> storeTracked(final List<NewJob> batch) {
        final List<JobHandle> handles = new ArrayList<>();
        for (final Receipt receipt : storeAll(batch, null)) {
            jobs.warnings.onSubmitted(batch.get(handles.size()), receipt.id());
            handles.add(new JobHandle(this, JobReference.ofId(receipt.id()), receipt.isAdded()));
        }
        return List.copyOf(handles);
    }

    /**
     * Returns a handle of the key's latest submitted or requeued job, without a request. If no job has this key, and it is a tracked job's
     * ID, the handle's calls act on that job.
     */
    public JobHandle job(final String key) {
        return new JobHandle(this, JobReference.ofKeyOrLongId(key), null);
    }

    /** Returns a handle of the tracked job with this {@link JobHandle#id}, without a request. */
    public JobHandle jobById(final String id) {
        if (!JobReference.isId(id)) {
            throw new IllegalArgumentException("'" + id + "' is not SERIAL:KEY, the ID of a job from submit;"
                    + " jobs from send are not tracked, and job(key) takes a key");
        }
        return new JobHandle(this, JobReference.ofId(id), null);
    }

    /**
     * Lists a tracked queue's jobs in these states, by default the unfinished and the dead ones, including plain jobs. The stream reads
     * each page when it needs it. It never misses a job that stays within the states, but may return one twice.
     */
    public Stream<JobStatus> listJobs(final JobState... states) {
        return list(false, States.selection(states));
    }

    /** Does the same for one state, newest first. It can miss a job that moves. */
    public Stream<JobStatus> listNewestFirst(final JobState state) {
        return list(true, States.selection(state));
    }

    private Stream<JobStatus> list(final boolean isNewestFirst, final List<JobState> states) {
        return new JobPages(tracked.store(), JobStore.MAX_RECORDS, isNewestFirst, states)
                .jobs()
                .map(job -> new JobStatus(this, job));
    }

    /** {@linkplain JobHandle#retry Retries} the jobs that are in this state now, oldest first. A dead job must be its key's latest. */
    public BulkResult retryAll(final JobState state) {
        jobs.directSendListener.run();
        return jobs.calls.track(new BulkActions(tracked, JobStore.Action.RETRY, state)::run);
    }

    /** {@linkplain JobHandle#cancel Cancels} the jobs that are in this state now, oldest first. */
    public BulkResult cancelAll(final JobState state) {
        jobs.directSendListener.run();
        return jobs.calls.track(new BulkActions(tracked, JobStore.Action.CANCEL, state)::run);
    }

    /**
     * Cancels the scheduled or recurring job with this key, and the key's latest tracked job if that is scheduled, ready or retrying.
     * It also cancels the key's earlier jobs in those states.
     * If no job has this key, and it is a tracked job's ID, it cancels only that job, in the same states.
     * After a {@link JobsException}, the job may or may not be canceled.
     *
     * @throws IllegalArgumentException if it has canceled nothing, and the key is an ID from {@link #send} or {@link #sendIn}
     */
    public Cancellation cancel(final String key) {
        jobs.directSendListener.run();
        return jobs.calls.track(() -> tracked.isOnlyAnId(key) ? cancelById(key) : cancelByKey(key));
    }

    private Cancellation cancelByKey(final String key) {
        final Cancellation result = jobs.backend.cancel(name, key);
        if (result != Cancellation.CANCELED) {
            tracked.refusePlainId(key);
            tracked.refuseHiddenId(key);
        }
        return result;
    }

    private Cancellation cancelById(final String id) {
        try {
            return jobById(id).cancel();
        } catch (JobRefusedException e) {
            return Cancellation.NOT_FOUND;
        }
    }

    /** Lists at most this many scheduled jobs, in the order of their times. */
    public List<ScheduledJob> scheduled(final int most) {
        return jobs.backend.scheduled(name, most);
    }

    /** Counts its jobs by state, without reading them. That needs the right {@code read} on its three streams. */
    public JobCounts counts() {
        return jobs.backend.counts(name, group);
    }

    /**
     * Lists the failed attempts of the plain or tracked job with this {@link Job#id}, oldest first. The cluster keeps a job's newest 20
     * for up to seven days, also after the job has ended. That needs the right {@code read}.
     */
    public List<FailedAttempt> failures(final String id) {
        if (JobReference.isId(id)) {
            return jobById(id).failures();
        }
        if (!JobReference.isMessageId(id)) {
            throw new IllegalArgumentException(
                    "'" + id + "' is not the ID of a job; pass job.id, or use job(key).failures()");
        }
        return jobs.backend.failures(name, group, id);
    }

    /** Lists the workers that the cluster has seen in the last 30 seconds, by name. That needs the right {@code read}. */
    public List<WorkerInfo> workers() {
        return jobs.backend.workers(name, group);
    }

    /** Keeps all workers from receiving its jobs, while sends and running jobs continue. That needs the right {@code manage}. */
    public void pause() {
        jobs.backend.setPaused(name, group, true);
    }

    /** Ends a {@link #pause}. */
    public void resume() {
        jobs.backend.setPaused(name, group, false);
    }

    /** Returns whether it is paused. */
    public boolean isPaused() {
        return jobs.backend.isPaused(name, group);
    }
}
