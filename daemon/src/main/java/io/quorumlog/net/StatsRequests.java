package io.quorumlog.net;

import io.quorumlog.metrics.Figures;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;

/**
 * How other threads ask the event loop for its figures. The loop fills them in at the end of a turn, so nothing that it
 * writes is shared, and an answer proves that it is alive. All who ask before the loop answers share one question: a
 * loop that hangs gathers no more than that. A turn in which nobody asks costs the loop a write and a read.
 */
final class StatsRequests {
    private final NanoClock clock;
    private final Runnable wakeUp;
    private final AtomicReference<Question> open = new AtomicReference<>();
    private final AtomicLong turnBeganNs;

    private static final class Question {
        private final CountDownLatch isAnswered = new CountDownLatch(1);
        /** Since when the loop has stood still, should it not answer. */
        private final long unansweredSinceNs;

        private volatile Figures figures;

        Question(final long unansweredSinceNs) {
            this.unansweredSinceNs = unansweredSinceNs;
        }
    }

    StatsRequests(final NanoClock clock, final Runnable wakeUp) {
        this.clock = clock;
        this.wakeUp = wakeUp;
        turnBeganNs = new AtomicLong(clock.nanoTime());
    }

    // The loop's.

    void onTurn(final long nowNs) {
        turnBeganNs.setOpaque(nowNs);
    }

    boolean isAsked() {
        return open.get() != null;
    }

    /** Takes the question first and makes the figures then, so that nobody gets figures from before he asked. */
    void answer(final Supplier<Figures> figures) {
        final Question question = open.getAndSet(null);
        question.figures = figures.get();
        question.isAnswered.countDown();
    }

    // Any other thread's.

    /**
     * @param isWaiting whether the loop waits for something to do, and so stands still in any case
     * @return null if there was no answer in time
     */
    Figures ask(final long timeoutNs, final boolean isWaiting) {
        final Question question = join(isWaiting);
        wakeUp.run();
        try {
            question.isAnswered.await(timeoutNs, TimeUnit.NANOSECONDS);
        } catch (final InterruptedException nobodyInterrupts) {
            Thread.currentThread().interrupt();
        }
        return question.figures;
    }

    private Question join(final boolean isWaiting) {
        Question own = null;
        while (true) {
            final Question asked = open.get();
            if (asked != null) {
                return asked;
            }
            if (own == null) {
                own = new Question(isWaiting ? clock.nanoTime() : turnBeganNs.getOpaque());
            }
            if (open.compareAndSet(null, own)) {
                return own;
            }
        }
    }

    long stalledNs() {
        final Question asked = open.get();
        if (asked == null) {
            return 0;
        }
        // A turn that began behind the question has not come to its end.
        final long turnNs = turnBeganNs.getOpaque();
        final long sinceNs = turnNs - asked.unansweredSinceNs > 0 ? turnNs : asked.unansweredSinceNs;
        return Math.max(0, clock.nanoTime() - sinceNs);
    }
}
