package io.quorumlog.jobs;

import io.quorumlog.jobs.JobQueue.Cancellation;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Keeps the jobs of {@link TestJobs} in memory. */
final class Recorder implements Backend {
    private static final Comparator<RecordedJob> BY_NUMBER = Comparator.comparingLong(job -> job.number);
    private static final Comparator<RecordedJob> BY_TIME =
            Comparator.<RecordedJob, Instant>comparing(job -> job.readyAt).thenComparing(BY_NUMBER);

    private static final class Contents {
        final NavigableSet<RecordedJob> jobs = new TreeSet<>(BY_TIME);
        final Map<String, RecordedJob> byKey = new HashMap<>();
        final Map<String, String> idsByDeduplicationId = new HashMap<>();
    }

    private final Map<String, Contents> queues = new HashMap<>();
    private final Deque<JobsException.Kind> failures = new ArrayDeque<>();
    private long lastNumber;
    private boolean isClosed;

    /** While a job runs before its time, delays count from that time, so that a job that sends itself again comes to an end. */
    private Instant runningAt = Instant.MIN;

    private Instant now() {
        final Instant real = Instant.now();
        return real.isAfter(runningAt) ? real : runningAt;
    }

    private Contents contents(final String queue) {
        return queues.computeIfAbsent(queue, name -> new Contents());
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
        lastNumber++;
        final RecordedJob recorded = new RecordedJob(job, lastNumber, now());
        final Contents contents = contents(job.queue());
        if (job.key() != null) {
            checkReplacement(contents.byKey.get(job.key()), recorded);
            cancel(job.queue(), job.key());
            contents.byKey.put(job.key(), recorded);
        }
        contents.jobs.add(recorded);
        return recorded.id();
    }

    private void checkReplacement(final @Nullable RecordedJob old, final RecordedJob next) {
        if (old != null
                && old.isScheduledAfter(now())
                && old.rule().isPresent() != next.rule().isPresent()) {
            final JobsException refusal = new JobsException(
                    "a recurring and a one-time job can't replace each other; use another key, or cancel it first");
            throw new SendException(refusal, List.of(), 0);
        }
    }

    /** Recurring jobs never run here, so their rules need no suffix. */
    @Override
    public Overlap overlapOf(final Rule rule) {
        return Overlap.ALLOW;
    }

    @Override
    public synchronized Cancellation cancel(final String queue, final String key) {
        ping();
        final Contents contents = contents(queue);
        final RecordedJob job = contents.byKey.remove(key);
        if (job == null || !job.isScheduledAfter(now())) {
            return Cancellation.NOT_FOUND;
        }
        contents.jobs.remove(job);
        return Cancellation.CANCELED;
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
        return contents(queue).jobs.stream().sorted(BY_NUMBER).toList();
    }

    /** Removes the first job that is due now or by the given time. Its run lasts until {@link #endRun}. */
    synchronized Optional<RecordedJob> beginRun(final String queue, final Instant until) {
        final Instant now = now();
        final NavigableSet<RecordedJob> jobs = contents(queue).jobs;
        final Optional<RecordedJob> first = jobs.stream()
                .filter(job -> !job.isScheduledAfter(now) || !job.isScheduledAfter(until))
                .findFirst();
        if (first.isPresent()) {
            final RecordedJob job = first.get();
            jobs.remove(job);
            job.key().ifPresent(key -> contents(queue).byKey.remove(key, job));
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
