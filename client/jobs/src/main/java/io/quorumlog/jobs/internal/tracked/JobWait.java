package io.quorumlog.jobs.internal.tracked;

import io.quorumlog.jobs.JobState;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.JobReference;
import io.quorumlog.jobs.internal.values.Threads;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One wait for a job. It decides when the {@link JobPoller} asks next, and how the wait ends. */
public final class JobWait {
    /** This is short enough for arithmetic in nanoseconds. */
    public static final Duration FOREVER = ChronoUnit.CENTURIES.getDuration();

    private static final Duration LONGEST_IN_TESTS = Duration.ofMillis(900);
    private static final long LAST_ANSWER_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long SHORTEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long LONGEST_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int WAITED_PER_PAUSE = 10;
    private static final AtomicLong NUMBERS = new AtomicLong();

    /** The common pool can be occupied by the application, and on two cores it is replaced by a new thread for each task. */
    private static final Executor CALLBACKS = Threads.onDemand("callback");

    final TrackedQueue queue;
    final long number = NUMBERS.incrementAndGet();

    /** This has its own timeout, because a silent leader blocks the poller. Its value means nothing. */
    public final CompletableFuture<Boolean> ended;

    /** When the next poll is due. It changes only while the poller has taken this wait out of its order. */
    public volatile long dueNs;

    /** The pause before the next poll, or 0 before the first. It changes with {@link #dueNs}. */
    volatile long pauseNs;

    private final JobReference asked;
    private final long startNs;
    private final long timeoutNs;
    private volatile @Nullable JobRecord last;
    private volatile @Nullable JobsException outage;
    private volatile @Nullable JobsException failure;

    public JobWait(final TrackedQueue queue, final JobReference asked, final Duration timeout, final long nowNs) {
        this.queue = queue;
        this.asked = asked;
        final Duration longest = queue.runsWorkers() ? FOREVER : LONGEST_IN_TESTS;
        timeoutNs = timeout.isNegative()
                ? 0
                : Collections.min(List.of(timeout, longest)).toNanos();
        startNs = nowNs;
        dueNs = nowNs;
        ended = new CompletableFuture<Boolean>()
                .completeOnTimeout(true, timeoutNs + LAST_ANSWER_NS, TimeUnit.NANOSECONDS);
    }

    /** A wait for a key keeps to the first job that it finds. */
    public JobReference reference() {
        final JobRecord job = last;
        return job == null ? asked : job.reference;
    }

    long deadlineNs() {
        return startNs + timeoutNs;
    }

    boolean needsFullRecord() {
        final JobRecord job = last;
        return job != null && !job.state.isUnfinished() && outage == null && !ended.isDone();
    }

    /** In a backlog, first and last polls overtake the others, whose pauses all grow by the same factor. */
    double urgency(final long nowNs) {
        final boolean isFirstOrLast = pauseNs == 0 || nowNs - startNs >= timeoutNs;
        return isFirstOrLast ? Double.POSITIVE_INFINITY : (double) (nowNs - dueNs) / pauseNs;
    }

    public void onAnswer(final JobRecord job, final long sentNs) {
        last = job;
        outage = null;
        if (job.state.isUnfinished()) {
            planNextPoll(sentNs);
        } else if (isFinal(job)) {
            end();
        }
        // Otherwise the full record decides.
    }

    public static boolean isFinal(final JobRecord job) {
        return job.state == JobState.UNKNOWN || (!job.state.isUnfinished() && job.fields != null);
    }

    void onError(final JobsException error, final long sentNs) {
        if (Errors.isRetriable(error)) {
            outage = error;
            planNextPoll(sentNs);
        } else {
            fail(error);
        }
    }

    private void planNextPoll(final long sentNs) {
        final long waitedNs = sentNs - startNs;
        if (waitedNs >= timeoutNs) {
            end();
            return;
        }
        pauseNs = Math.max(SHORTEST_PAUSE_NS, Math.min(LONGEST_PAUSE_NS, waitedNs / WAITED_PER_PAUSE));
        dueNs = startNs + Math.min(timeoutNs, waitedNs + pauseNs);
    }

    public void fail(final JobsException error) {
        if (!ended.isDone()) {
            failure = error;
            end();
        }
    }

    private void end() {
        ended.complete(true);
    }

    public <T> T get(final Function<JobWait, T> outcome) throws InterruptedException {
        try {
            ended.get();
            return outcome.apply(this);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } finally {
            end();
        }
    }

    /** Another thread completes the future, so that its callbacks can't hold up the polls. */
    @SuppressWarnings("FutureReturnValueIgnored") // Ending a wait can't fail.
    public <T> CompletableFuture<T> toFuture(final Function<JobWait, T> outcome) {
        final CompletableFuture<T> future = ended.thenApplyAsync(_ -> outcome.apply(this), CALLBACKS);
        future.whenComplete((status, error) -> end());
        return future;
    }

    /** Returns the last answer of a wait that has ended, or throws its error with the caller's stack trace. */
    public @Nullable JobRecord lastAnswer() {
        final JobsException error = failure;
        if (error != null) {
            throw Errors.of(error.kind(), String.valueOf(error.getMessage()), error);
        }
        return last;
    }

    public String describeTimeout(final String subject, final @Nullable JobRecord job) {
        final List<String> parts = new ArrayList<>();
        final long timeoutMs = TimeUnit.NANOSECONDS.toMillis(timeoutNs);
        parts.add("the wait for " + subject + " has timed out after " + timeoutMs + " ms");
        parts.add(job == null ? "no poll was answered" : "the job was " + States.word(job.state));
        final JobsException error = outage;
        if (error != null) {
            parts.add("the last error was: " + error.getMessage());
        } else if (job == null) {
            parts.add("the leader is silent, or this client has too many waits for its " + JobPoller.LOOKUPS_PER_SECOND
                    + " polls per second");
        }
        if (!queue.runsWorkers()) {
            parts.add("the test client runs jobs only in drain");
        }
        return String.join("; ", parts);
    }
}
