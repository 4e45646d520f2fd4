package io.quorumlog.jobs.internal.worker;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tells a run what has become of its report. A run needs one only if it logs its end, or calls the listener. Thread-safe. */
final class Confirmation {
    enum Answer {
        CONFIRMED,
        /** The report has certainly had no effect. */
        LOST,
        UNKNOWN
    }

    /** The number of the failed attempt, or 0 while that is unknown. */
    volatile int attempt;

    /** Whether a transmission of the report got no reply. */
    volatile boolean isUncertain;

    /** The thread that waits for the answer, and then calls the listener. */
    volatile @Nullable Thread thread;

    private final boolean logsFailure;
    private final CountDownLatch settled = new CountDownLatch(1);
    private volatile @Nullable Answer answer;

    Confirmation(final boolean logsFailure) {
        this.logsFailure = logsFailure;
    }

    /** After a lost reply, the job may already have its next attempt. */
    boolean needsAttempt() {
        return logsFailure && attempt == 0 && !isUncertain;
    }

    /** A repeat also has no effect if the first transmission has had it. */
    void onReply(final boolean hasEffect) {
        if (hasEffect) {
            settle(Answer.CONFIRMED);
        } else {
            settle(isUncertain ? Answer.UNKNOWN : Answer.LOST);
        }
    }

    /** The first answer stays. */
    synchronized void settle(final Answer first) {
        if (answer == null) {
            answer = first;
            settled.countDown();
        }
    }

    @Nullable
    Answer answer() {
        return answer;
    }

    /** Returns null if there is no answer in time, or if a handler's leftover interrupt ends the wait. */
    @Nullable
    Answer await(final Duration most) {
        try {
            return settled.await(most.toNanos(), TimeUnit.NANOSECONDS) ? answer : null;
        } catch (InterruptedException e) {
            return null;
        }
    }
}
