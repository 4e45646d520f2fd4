package io.quorumlog.jobs.internal.testing;

import io.quorumlog.jobs.FailedAttempt;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobCounts;
import io.quorumlog.jobs.JobQueue.Cancellation;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.ScheduledJob;
import io.quorumlog.jobs.TestJobs;
import io.quorumlog.jobs.WorkerInfo;
import io.quorumlog.jobs.internal.client.Backend;
import io.quorumlog.jobs.internal.producer.Receipt;
import io.quorumlog.jobs.internal.setup.Declaration;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.MiddlewareChain;
import io.quorumlog.jobs.internal.values.NewJob;
import io.quorumlog.jobs.internal.values.RunState;
import io.quorumlog.jobs.internal.worker.Report;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Keeps the jobs of {@link TestJobs} in memory. */
public final class Recorder implements Backend {
    public record Run(Entry recorded, Job job) {}

    public final RecordedWorkers workers = new RecordedWorkers();

    private final Map<String, Declaration> declared = new HashMap<>();
    private final Map<String, Integer> defaultAttempts = new HashMap<>();
    private final Set<String> withDeclaredAttempts = new HashSet<>();
    private final Set<String> trackedQueues = new HashSet<>();
    private final Map<String, RecordedQueue> queues = new HashMap<>();
    private final Deque<JobsException.Kind> failures = new ArrayDeque<>();
    private int plannedTimeouts;
    private long lastNumber;
    private long lastSerial;
    private boolean isClosed;

    /** While a job runs before its time, delays count from that time, so that a job that sends itself again comes to an end. */
    private Instant runningAt = Instant.MIN;

    Instant now() {
        final Instant real = Instant.now();
        return real.isAfter(runningAt) ? real : runningAt;
    }

    RecordedQueue contents(final String queue) {
        return queues.computeIfAbsent(queue, name -> new RecordedQueue());
    }

    @Override
    public synchronized void declare(final String queue, final Declaration options) {
        ping();
        declared.merge(queue, options, (existing, later) -> existing.updatedBy(later, queue));
        if (options.values().containsKey("maxdeliver")) {
            withDeclaredAttempts.add(queue);
        }
        if (options.isTracked()) {
            trackedQueues.add(queue);
        }
        trimDead(queue);
    }

    @Override
    public synchronized void raiseDefaultAttempts(final String queue, final int attempts) {
        // The queue exists only in memory, so it does not matter whether it was declared first.
        defaultAttempts.merge(queue, attempts, Math::max);
    }

    /** Does what {@link QueueSetup#allowAttempts} does on a cluster. */
    public synchronized QueueSetup.Policy allowAttempts(final String queue, final int attempts) {
        if (!withDeclaredAttempts.contains(queue)) {
            raiseDefaultAttempts(queue, attempts);
        }
        return policy(queue);
    }

    /** Applies keepDead. Call it only while onDead has no job left to finish. */
    public synchronized void trimDead(final String queue) {
        Optional.ofNullable(optionsOf(queue).values().get(Declaration.KEEP_DEAD))
                .ifPresent(kept -> contents(queue).states.trimDead(Long.parseLong(kept)));
    }

    private Declaration optionsOf(final String queue) {
        return declared.getOrDefault(queue, Declaration.DEFAULTS);
    }

    public boolean isOrdered(final String queue) {
        return optionsOf(queue).isOrdered();
    }

    synchronized QueueSetup.Policy policy(final String queue) {
        return Declaration.policy(queue, optionsOf(queue).values(), defaultAttempts.getOrDefault(queue, 0));
    }

    boolean isTracked(final String queue) {
        return trackedQueues.contains(queue);
    }

    @Override
    public void declareNow(final List<String> lazyQueues) {
        ping();
    }

    @Override
    public synchronized List<Receipt> add(final List<NewJob> jobs, final @Nullable String deduplicationId) {
        if (jobs.isEmpty()) {
            return List.of();
        }
        if (isClosed) {
            throw Errors.ofSend(Errors.closed(), List.of(), 0);
        }
        if (!failures.isEmpty()) {
            throw Errors.ofSend(Errors.of(failures.remove(), "the test has called failNextSend"), List.of(), 0);
        }
        final NewJob first = jobs.get(0);
        if (first.isTracked()) {
            return store(first.queue()).submit(jobs);
        }
        if (deduplicationId == null) {
            return jobs.stream().map(job -> new Receipt(record(job), true)).toList();
        }
        final Map<String, String> ids = contents(first.queue()).idsByDeduplicationId;
        return List.of(new Receipt(ids.computeIfAbsent(deduplicationId, id -> record(first)), true));
    }

    private String record(final NewJob job) {
        final Entry recorded = numbered(job);
        final RecordedQueue contents = contents(job.queue());
        if (contents.refuses(recorded, now())) {
            final JobsException refusal =
                    Errors.of("a recurring and a one-time job can't replace each other, nor a tracked job;"
                            + " use another key, or cancel it first");
            throw Errors.ofSend(refusal, List.of(), 0);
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
    public synchronized Runnable recordRow(final String queue, final @Nullable String key, final @Nullable NewJob job) {
        final Runnable undo;
        if (job == null) {
            undo = recordCancellation(queue, Objects.requireNonNull(key));
        } else if (job.isTracked()) {
            undo = store(queue).submitRow(job);
        } else {
            undo = recordPlainRow(queue, key, numbered(job));
        }
        return () -> {
            synchronized (this) {
                undo.run();
            }
        };
    }

    private Runnable recordCancellation(final String queue, final String key) {
        final Runnable undoTracked = store(queue).cancelRow(key);
        final Runnable undoPlain = recordPlainRow(queue, key, null);
        return () -> {
            undoPlain.run();
            undoTracked.run();
        };
    }

    private Runnable recordPlainRow(final String queue, final @Nullable String key, final @Nullable Entry recorded) {
        final RecordedQueue contents = contents(queue);
        if (recorded != null && contents.refuses(recorded, now())) {
            return () -> {};
        }
        final RecordedQueue.Change change = contents.replace(key, recorded, now());
        return () -> contents.undo(change);
    }

    private Entry numbered(final NewJob job) {
        return new Entry(job, nextNumber(), 0, now());
    }

    long nextNumber() {
        lastNumber++;
        return lastNumber;
    }

    long nextSerial() {
        lastSerial = Math.max(lastSerial + 1, System.currentTimeMillis() * RecordedStates.SERIALS_PER_MS);
        return lastSerial;
    }

    @Override
    public synchronized Cancellation cancel(final String queue, final String key) {
        ping();
        final Instant now = now();
        final boolean isFound =
                store(queue).cancelLatest(key) || contents(queue).scheduled(key, now) != null;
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
        final long ready = contents(queue).jobs.size() - scheduled;
        final RecordedStates states = contents(queue).states;
        return new JobCounts(scheduled, ready, states.running.size(), states.retrying.size(), states.deadCount());
    }

    @Override
    public synchronized List<FailedAttempt> failures(
            final String queue, final @Nullable String group, final String messageId) {
        ping();
        final RecordedHistory history = contents(queue).plainHistories.get(messageId);
        return history == null ? List.of() : history.failures();
    }

    @Override
    public synchronized List<WorkerInfo> workers(final String queue, final @Nullable String group) {
        ping();
        final Set<Entry> running = contents(queue).states.running.keySet();
        return workers.of(queue).stream()
                .map(RecordedWorkers.Started::name)
                .sorted()
                .map(name -> new WorkerInfo(
                        name,
                        running.stream()
                                .filter(job -> job.history.worker().equals(name))
                                .count()))
                .toList();
    }

    @Override
    public RecordedStore store(final String queue) {
        return new RecordedStore(this, queue);
    }

    @Override
    public synchronized void setPaused(final String queue, final @Nullable String group, final boolean isPaused) {
        ping();
        contents(queue).isPaused = isPaused;
    }

    @Override
    public synchronized boolean isPaused(final String queue, final @Nullable String group) {
        ping();
        return contents(queue).isPaused;
    }

    public synchronized List<Entry> recorded(final String queue) {
        return contents(queue).jobs.stream().sorted(RecordedQueue.BY_NUMBER).toList();
    }

    /** Removes the first job that is due now or by the given time. The clock shows its time until {@link #resetClock}. */
    public synchronized Optional<Run> beginRun(
            final String queue, final Instant until, final MiddlewareChain middleware) {
        final Instant now = now();
        final Optional<Entry> first = contents(queue).jobs.stream()
                .filter(job -> !job.isScheduledAfter(now) || !job.isScheduledAfter(until))
                .findFirst();
        if (first.isEmpty() || contents(queue).isPaused) {
            return Optional.empty();
        }
        final Entry recorded = first.get();
        runningAt = recorded.readyAt;
        final Job job = start(recorded, 1, RecordedWorkers.DRAIN, middleware);
        contents(queue).remove(recorded);
        if (isTracked(queue)) {
            contents(queue).states.running.put(recorded, job);
        }
        return Optional.of(new Run(recorded, job));
    }

    private Job start(final Entry recorded, final int attempt, final String worker, final MiddlewareChain middleware) {
        final Job job = recorded.job(attempt, middleware);
        recorded.history.onStart(worker, now());
        RunState.of(job).onProgress = () -> {
            if (RunState.of(job).isTracked() && !RunState.of(job).hasEnded) {
                job.progress().ifPresent(recorded.history::onProgress);
            }
        };
        return job;
    }

    /** A job that was canceled during its run gets no record. */
    public synchronized void onFailure(final Run run, final String reason, final Report.Details details) {
        final Entry recorded = run.recorded();
        if (isTracked(recorded.queue()) && !isRunning(recorded)) {
            return;
        }
        recorded.history.onFailure(run.job().attempt(), reason, details, now());
        if (!recorded.isTracked()) {
            contents(recorded.queue()).plainHistories.put(recorded.id(), recorded.history);
        }
    }

    /** Starts an attempt of a job from {@link #beginRun}. It then counts as running, and perhaps as dead, even in a plain queue. */
    synchronized Run beginAttempt(
            final Entry recorded, final int attempt, final String worker, final MiddlewareChain middleware) {
        final Job job = start(recorded, attempt, worker, middleware);
        final RecordedStates states = contents(recorded.queue()).states;
        states.retrying.remove(recorded);
        states.running.put(recorded, job);
        return new Run(recorded, job);
    }

    synchronized boolean isRunning(final Entry recorded) {
        return contents(recorded.queue()).states.running.containsKey(recorded);
    }

    /** The job is retrying until {@link #beginAttempt}. A postponed run does not count as an attempt. */
    synchronized void awaitRetry(final Run run, final Report report, final Duration delay) {
        final RecordedStates states = contents(run.recorded().queue()).states;
        if (states.running.remove(run.recorded()) != null) {
            final int attempts = run.job().attempt() - (report.kind() == Report.Kind.RELEASE ? 1 : 0);
            states.retrying.put(run.recorded(), new RecordedStates.Retry(attempts, report.reason(), now().plus(delay)));
        }
    }

    synchronized boolean isRetrying(final Entry recorded) {
        return contents(recorded.queue()).states.retrying.containsKey(recorded);
    }

    /** Ends a job whose run is over, if a replacement has passed over it. Returns whether it has. */
    public synchronized boolean cancelIfSuperseded(final Run run) {
        return store(run.recorded().queue()).cancelIfSuperseded(run.recorded());
    }

    /** With an error, the job dies. */
    public synchronized void endRun(final Run run, final @Nullable String error) {
        final Job job = run.job();
        RunState.of(job).hasEnded = true;
        if (error == null && (RunState.of(job).stopRequest.reason() == null || isRunning(run.recorded()))) {
            RunState.of(job).followUps.jobs().forEach(this::record);
        }
        store(job.queue()).endRun(run.recorded(), error);
    }

    public synchronized void resetClock() {
        runningAt = Instant.MIN;
    }

    public synchronized void planTimeout() {
        plannedTimeouts++;
    }

    synchronized boolean takePlannedTimeout() {
        final boolean isPlanned = plannedTimeouts > 0;
        plannedTimeouts = Math.max(0, plannedTimeouts - 1);
        return isPlanned;
    }

    public synchronized void failNextSend(final JobsException.Kind kind) {
        failures.add(kind);
    }

    public synchronized void clear() {
        queues.clear();
        failures.clear();
        plannedTimeouts = 0;
    }

    @Override
    public synchronized void ping() {
        if (isClosed) {
            throw Errors.closed();
        }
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
