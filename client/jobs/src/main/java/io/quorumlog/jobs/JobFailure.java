package io.quorumlog.jobs;

import io.quorumlog.jobs.internal.values.Reasons;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * A handler throws this to choose what happens to its job. After any other exception, its {@link RetryPolicy} or the queue's
 * backoff applies. It also counts inside a {@code CompletionException} or an {@code ExecutionException}, so a future's callback can
 * throw it.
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

    /** Does the same with a cause, whose stack trace is logged. */
    public static JobFailure retryIn(final Duration delay, final String reason, final Throwable cause) {
        return retryIn(delay, reason).causedBy(cause);
    }

    /** Runs the job again after such a delay without using an attempt, as after an HTTP 429. */
    public static JobFailure postpone(final Duration delay) {
        return new JobFailure(Outcome.POSTPONED, delay, "postponed");
    }

    /** Does the same with a cause, whose stack trace is logged. */
    public static JobFailure postpone(final Duration delay, final Throwable cause) {
        return postpone(delay).causedBy(cause);
    }

    /** Makes the job a dead letter at once. */
    public static JobFailure reject(final String reason) {
        return new JobFailure(Outcome.REJECTED, Duration.ZERO, reason);
    }

    /** Does the same with a cause, whose stack trace is logged. */
    public static JobFailure reject(final String reason, final Throwable cause) {
        return reject(reason).causedBy(cause);
    }

    private JobFailure causedBy(final Throwable cause) {
        initCause(cause);
        return this;
    }

    /** Returns the failure that a worker finds in this error: the error itself, or what the exceptions of futures wrap. */
    public static Optional<JobFailure> find(final Throwable error) {
        return Reasons.throughFutures(error)
                .filter(JobFailure.class::isInstance)
                .map(JobFailure.class::cast)
                .findFirst();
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
