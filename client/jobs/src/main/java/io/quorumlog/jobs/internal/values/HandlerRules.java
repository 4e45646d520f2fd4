package io.quorumlog.jobs.internal.values;

import io.quorumlog.jobs.HandlerOptions;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.RetryPolicy;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The retry policy and the time limit of a worker or a route.
 *
 * @param owner for messages
 */
public record HandlerRules(Option<RetryRules> retry, Option<Duration> timeLimit, String owner)
        implements HandlerOptions {
    public static final HandlerRules NONE =
            new HandlerRules(new Option<>(null, null), new Option<>(null, null), "the worker");

    /** A constant, a function of the job, or neither. */
    public record Option<T>(@Nullable T constant, @Nullable Function<Job, Optional<T>> function) {
        public boolean isSet() {
            return constant != null || function != null;
        }

        public @Nullable T of(final Job job) {
            return function == null ? constant : function.apply(job).orElse(null);
        }
    }

    public HandlerRules ownedBy(final String name) {
        return new HandlerRules(retry, timeLimit, name);
    }

    public HandlerRules withRetry(final RetryPolicy policy) {
        return new HandlerRules(new Option<>(RetryRules.of(policy), null), timeLimit, owner);
    }

    public HandlerRules withRetryFrom(final Function<Job, @Nullable RetryPolicy> function) {
        Objects.requireNonNull(function, "function");
        final Option<RetryRules> option = new Option<>(
                null, job -> Optional.ofNullable(function.apply(job)).map(RetryRules::of));
        return new HandlerRules(option, timeLimit, owner);
    }

    @Override
    public HandlerRules timeLimit(final Duration limit) {
        return new HandlerRules(retry, new Option<>(checked(limit), null), owner);
    }

    @Override
    public HandlerRules timeLimitFrom(final Function<Job, @Nullable Duration> function) {
        Objects.requireNonNull(function, "function");
        final Option<Duration> option = new Option<>(
                null, job -> Optional.ofNullable(function.apply(job)).map(HandlerRules::checked));
        return new HandlerRules(retry, option, owner);
    }

    private static Duration checked(final Duration limit) {
        if (limit.isNegative() || limit.isZero()) {
            throw new IllegalArgumentException("the time limit must be positive, but is " + limit);
        }
        return limit;
    }
}
