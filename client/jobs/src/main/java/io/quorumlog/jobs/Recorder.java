package io.quorumlog.jobs;

import io.quorumlog.jobs.JobQueue.Cancellation;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Keeps the jobs of {@link TestJobs} in memory. */
final class Recorder implements Backend {
    private final Map<String, RecordedQueue> queues = new HashMap<>();
    private final Deque<JobsException.Kind> failures = new ArrayDeque<>();
    private long lastNumber;
    private boolean isClosed;

    /** While a job runs before its time, delays count from that time, so that a job that sends itself again comes to an end. */
    private Instant runningAt = Instant.MIN;

    private Instant now() {
        final Instant real = Instant.now();
        return real.isAfter(runningAt) ? real : runningAt;
    }

    private RecordedQueue contents(final String queue) {
        return queues.computeIfAbsent(queue, name -> new RecordedQueue());
    }

    @Override
    public void declare(final String queue, final QueueOptions options) {
        ping();
    }

    @Override
    public void declareNow(final List<String> lazyQueues) {
        ping();
    }

    @Override
    public synchronized List<String> add(final List<NewJob> jobs, final @Nullable String deduplicationId) {
        if (jobs.isEmpty()) {
            return List.of();
        }
        if (isClosed) {
            throw new SendException(closed(), List.of(), 0);
        }
        if (!failures.isEmpty()) {
            throw new SendException(
                    new JobsException(failures.remove(), "the test has called failNextSend"), List.of(), 0);
        }
        if (deduplicationId == null) {
            return jobs.stream().map(this::record).toList();
        }
        final NewJob job = jobs.get(0);
        return List.of(contents(job.queue()).idsByDeduplicationId.computeIfAbsent(deduplicationId, id -> record(job)));
    }

    synchronized String record(final NewJob job) {
        final RecordedJob recorded = numbered(job);
        final RecordedQueue contents = contents(job.queue());
        if (contents.refuses(recorded, now())) {
            final JobsException refusal = new JobsException(
                    "a recurring and a one-time job can't replace each other; use another key, or cancel it first");
            throw new SendException(refusal, List.of(), 0);
        }
        contents.replace(job.key(), recorded, now());
        return recorded.id();
    }

    /**
     * Does what a relay would do with an outbox's row, and returns the action that undoes it. It never throws, because the cluster's
     * errors don't reach an outbox's sender.
     *
     * @param job null for a cancellation
     */
    synchronized Runnable recordRow(final String queue, final @Nullable String key, final @Nullable NewJob job) {
        final RecordedJob recorded = job == null ? null : numbered(job);
        final RecordedQueue contents = contents(queue);
        if (recorded != null && contents.refuses(recorded, now())) {
            return () -> {};
        }
        final RecordedQueue.Change change = contents.replace(key, recorded, now());
        return () -> {
            synchronized (this) {
                contents.undo(change);
            }
        };
    }

    private RecordedJob numbered(final NewJob job) {
        lastNumber++;
        return new RecordedJob(job, lastNumber, now());
    }

    /** Recurring jobs never run here, so their rules need no suffix. */
    @Override
    public Overlap overlapOf(final Rule rule) {
        return Overlap.ALLOW;
    }

    @Override
    public synchronized Cancellation cancel(final String queue, final String key) {
        ping();
        final Instant now = now();
        final boolean isFound = contents(queue).scheduled(key, now) != null;
        contents(queue).replace(key, null, now);
        return isFound ? Cancellation.CANCELED : Cancellation.NOT_FOUND;
    }

    @Override
    public synchronized List<ScheduledJob> scheduled(final String queue, final int most) {
        ping();
        final Instant now = now();
        return contents(queue).jobs.stream()
                .filter(job -> job.isScheduledAfter(now))
                .limit(most)
                .map(job -> new ScheduledJob(job.job(), job.dueAt(), job.rule()))
                .toList();
    }

    @Override
    public synchronized JobCounts counts(final String queue, final @Nullable String group) {
        final long scheduled = scheduled(queue, Integer.MAX_VALUE).size();
        return new JobCounts(scheduled, contents(queue).jobs.size() - scheduled, 0, 0, 0);
    }

    synchronized List<RecordedJob> recorded(final String queue) {
        return contents(queue).jobs.stream().sorted(RecordedQueue.BY_NUMBER).toList();
    }

    /** Removes the first job that is due now or by the given time. Its run lasts until {@link #endRun}. */
    synchronized Optional<RecordedJob> beginRun(final String queue, final Instant until) {
        final Instant now = now();
        final Optional<RecordedJob> first = contents(queue).jobs.stream()
                .filter(job -> !job.isScheduledAfter(now) || !job.isScheduledAfter(until))
                .findFirst();
        if (first.isPresent()) {
            final RecordedJob job = first.get();
            contents(queue).remove(job);
            runningAt = job.readyAt;
        }
        return first;
    }

    synchronized void endRun() {
        runningAt = Instant.MIN;
    }

    synchronized void failNextSend(final JobsException.Kind kind) {
        failures.add(kind);
    }

    synchronized void clear() {
        queues.clear();
        failures.clear();
    }

    @Override
    public synchronized void ping() {
        if (isClosed) {
            throw closed();
        }
    }

    private static JobsException closed() {
        return new JobsException(JobsException.Kind.CLOSED, "the client is closed");
    }

    @Override
    public boolean runsWorkers() {
        return false;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
    }
}
