package io.quorumlog.jobs;

import java.time.Duration;
import java.util.Objects;

/**
 * A handler throws this to choose what happens to its job. After any other exception, its {@link RetryPolicy} or the queue's
 * backoff applies.
 */
public final class JobFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** See {@link #outcome()}. */
    private final Outcome outcome;

    /** See {@link #delay()}. */
    private final Duration delay;

    private JobFailure(final Outcome outcome, final Duration delay, final String reason) {
        super(reason);
        this.outcome = outcome;
        this.delay = Objects.requireNonNull(delay, "delay");
    }

    /** Fails this attempt, and retries after a delay of at most 366 days. A negative one means now. */
    public static JobFailure retryIn(final Duration delay, final String reason) {
        return new JobFailure(Outcome.FAILED, delay, reason);
    }

    /** Runs the job again after such a delay without using an attempt, as after an HTTP 429. */
    public static JobFailure postpone(final Duration delay) {
        return new JobFailure(Outcome.POSTPONED, delay, "postponed");
    }

    /** Makes the job a dead letter at once. */
    public static JobFailure reject(final String reason) {
        return new JobFailure(Outcome.REJECTED, Duration.ZERO, reason);
    }

    /** Returns what the handler has chosen. */
    public Outcome outcome() {
        return outcome;
    }

    /** Returns the wait before the next run. */
    public Duration delay() {
        return delay;
    }
}
