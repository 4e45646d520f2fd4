package io.quorumlog.client.internal;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The loop in which every call waits for a leader and repeats its attempts. The caller says whether a repeat is safe, because only it knows
 * what an attempt may have changed. The two constants differ only in their longest pause.
 */
@NullMarked
public enum Retries {
    /** This notices a new leader soon. */
    BRISK(200),
    /** This is for work that may wait long, such as sends to a full cluster. */
    SPARING(500);

    private static final long PAUSE_STEP_MS = 25;

    private final long longestPauseMs;

    Retries(final long longestPauseMs) {
        this.longestPauseMs = longestPauseMs;
    }

    /**
     * Makes one attempt, and further ones until the time is up or the thread is interrupted. It returns the last result.
     *
     * @param mayRepeat is asked once for each result whether another attempt is both useful and safe
     */
    public <T extends @Nullable Object> T run(
            final CallTime time, final Supplier<T> attempt, final Predicate<T> mayRepeat) {
        return resume(attempt.get(), time, attempt, mayRepeat);
    }

    /** Does the same after a first attempt that has had this result. */
    public <T extends @Nullable Object> T resume(
            final T first, final CallTime time, final Supplier<T> attempt, final Predicate<T> mayRepeat) {
        T result = first;
        for (long failures = 0; mayRepeat.test(result); failures++) {
            LockSupport.parkNanos(Math.min(pauseNs(failures), time.endNs() - System.nanoTime()));
            if (!time.isLeft() || Thread.currentThread().isInterrupted()) {
                break;
            }
            result = attempt.get();
        }
        return result;
    }

    /** Paces a background loop, which has no caller and no timeout. An interrupt ends the pause, and stays set. */
    public void pause(final long earlierFailures) {
        LockSupport.parkNanos(pauseNs(earlierFailures));
    }

    /** The first repeat follows at once, because it usually finds the new leader. Later pauses vary, so that clients spread out. */
    long pauseNs(final long earlierFailures) {
        final long mostNs = TimeUnit.MILLISECONDS.toNanos(Math.min(longestPauseMs, PAUSE_STEP_MS * earlierFailures));
        return ThreadLocalRandom.current().nextLong(mostNs / 2, mostNs + 1);
    }
}
