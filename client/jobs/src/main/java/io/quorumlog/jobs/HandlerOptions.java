package io.quorumlog.jobs;

import io.quorumlog.jobs.internal.values.HandlerRules;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The options of a {@link JobRouter}'s route, which replace those of its worker. It is immutable.
 *
 * <p>A function is called once per attempt, before the handler. If it returns null, the worker's option applies. If it throws or returns
 * an invalid value, the attempt fails under the queue's policy.
 */
@SuppressWarnings("exports") // A caller compiles without the module of @Nullable.
public sealed interface HandlerOptions permits HandlerRules {
    /** Starts with the worker's options. */
    static HandlerOptions defaults() {
        return HandlerRules.NONE;
    }

    /** Starts with a retry policy. */
    static HandlerOptions retry(final RetryPolicy policy) {
        return HandlerRules.NONE.withRetry(policy);
    }

    /** Starts with a retry policy that depends on the job. */
    static HandlerOptions retryFrom(final Function<Job, @Nullable RetryPolicy> function) {
        return HandlerRules.NONE.withRetryFrom(function);
    }

    /** Cancels a handler that runs for longer. Its job fails, unless it still returns normally. */
    HandlerOptions timeLimit(Duration limit);

    /** Does the same with a limit that depends on the job. */
    HandlerOptions timeLimitFrom(Function<Job, @Nullable Duration> function);
}
