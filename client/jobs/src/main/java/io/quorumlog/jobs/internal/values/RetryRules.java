package io.quorumlog.jobs.internal.values;

import io.quorumlog.jobs.JobFailure;
import io.quorumlog.jobs.RetryPolicy;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link RetryPolicy}.
 *
 * @param attempts 0 for the queue's
 */
public record RetryRules(
        int attempts,
        @Nullable Delay delay,
        Duration maxDelay,
        double jitter,
        List<Class<? extends Throwable>> rejected)
        implements RetryPolicy {
    private static final double DEFAULT_JITTER = 0.25;
    private static final Duration LONGEST_DELAY = Duration.ofDays(366);

    private record Doubling(Duration first) implements Delay {
        @Override
        public Duration after(final int attempt, final Throwable error) {
            return Duration.ofMillis((long) Math.scalb((double) delayMs(first), attempt - 1));
        }
    }

    public RetryRules(final int attempts) {
        this(attempts, null, ChronoUnit.FOREVER.getDuration(), DEFAULT_JITTER, List.of());
    }

    public static void check(final boolean holds, final String expectation, final Object value) {
        if (!holds) {
            throw new IllegalArgumentException("in a retry policy, " + expectation + ", but is " + value);
        }
    }

    /** Throws unless the policy is complete. */
    public static RetryRules of(final RetryPolicy policy) {
        final RetryRules rules = (RetryRules) Objects.requireNonNull(policy, "policy");
        check(rules.delay != null, "delay is required", "missing");
        final Duration first = rules.delay instanceof Doubling doubling ? doubling.first() : Duration.ZERO;
        check(rules.maxDelay.compareTo(first) >= 0, "maxDelay must not be below delay", rules.maxDelay);
        return rules;
    }

    @Override
    public RetryPolicy delay(final Duration first) {
        check(!first.isNegative(), "delay must not be negative", first);
        return delay(new Doubling(first));
    }

    @Override
    public RetryPolicy delay(final Delay function) {
        return new RetryRules(attempts, Objects.requireNonNull(function, "function"), maxDelay, jitter, rejected);
    }

    @Override
    public RetryPolicy maxDelay(final Duration longest) {
        return new RetryRules(attempts, delay, Objects.requireNonNull(longest, "longest"), jitter, rejected);
    }

    @Override
    public RetryPolicy jitter(final double share) {
        check(share >= 0 && share <= 1, "jitter must be from 0 to 1", share);
        return new RetryRules(attempts, delay, maxDelay, share, rejected);
    }

    @Override
    public RetryPolicy rejectOn(final Class<? extends Throwable> type) {
        final List<Class<? extends Throwable>> types = new ArrayList<>(rejected);
        types.add(type);
        return new RetryRules(attempts, delay, maxDelay, jitter, List.copyOf(types));
    }

    public boolean rejects(final Throwable error) {
        return JobFailure.find(error).isEmpty() && Reasons.throughFutures(error).anyMatch(this::hasRejectedClass);
    }

    private boolean hasRejectedClass(final Throwable error) {
        return rejected.stream().anyMatch(type -> type.isInstance(error));
    }

    public boolean isExhausted(final int attempt) {
        return attempts > 0 && attempt >= attempts;
    }

    /** The jitter comes after maxDelay, so that the jobs that have reached it still spread. */
    public long delayMsAfter(final int attempt, final Throwable error, final double random) {
        final Duration grown = Objects.requireNonNull(delay).after(attempt, error);
        check(!grown.isNegative(), "delay must not be negative", grown);
        final long cappedMs = Math.min(delayMs(grown), delayMs(maxDelay));
        return delayMs(Duration.ofMillis((long) Math.ceil(cappedMs * (1 + jitter * random))));
    }

    /** Converts a delay to one that the cluster accepts. */
    public static long delayMs(final Duration delay) {
        return Fields.millis(delay.compareTo(LONGEST_DELAY) > 0 ? LONGEST_DELAY : delay);
    }
}
