package io.quorumlog.jobs;

import io.quorumlog.jobs.internal.values.RetryRules;
import java.time.Duration;

/**
 * How a handler's failures are retried. It is immutable, and needs a {@linkplain #delay(Duration) delay}. It changes neither the queue's
 * timeout, nor what happens after a crash.
 *
 * <pre>{@code
 * RetryPolicy.attempts(3).delay(Duration.ofSeconds(5)).rejectOn(BadFile.class)
 * }</pre>
 */
public sealed interface RetryPolicy permits RetryRules {
    /** Chooses each delay. It must not block, because it runs in the thread that acknowledges the worker's jobs. */
    @FunctionalInterface
    interface Delay {
        /** Returns the delay after a failed attempt, which counts from 1. If it throws, the queue's backoff applies. */
        Duration after(int attempt, Throwable error);
    }

    /** Starts a policy with the queue's attempts. */
    static RetryPolicy defaults() {
        return new RetryRules(0);
    }

    /**
     * Starts a policy under which a failure of this attempt is final. If a queue allows fewer attempts, a worker with this policy raises
     * them at its start, or does not start if it lacks the rights. The queue's attempts remain the upper limit if the worker's client has
     * declared them, and for a policy that a function returns.
     */
    static RetryPolicy attempts(final int attempts) {
        RetryRules.check(attempts > 0, "attempts must be positive", attempts);
        return new RetryRules(attempts);
    }

    /** Sets the first delay, which doubles with each attempt. */
    RetryPolicy delay(Duration first);

    /** Lets a function choose each delay instead. */
    RetryPolicy delay(Delay function);

    /** Limits the delay before the jitter is added. */
    RetryPolicy maxDelay(Duration longest);

    /** Makes each delay grow by a random share of up to this, from 0 to 1. The default is 0.25. */
    RetryPolicy jitter(double share);

    /**
     * Adds a class of errors that make the job a dead letter at once. Of an error's causes, only that of a {@code CompletionException} or
     * an {@code ExecutionException} counts.
     */
    RetryPolicy rejectOn(Class<? extends Throwable> type);
}
