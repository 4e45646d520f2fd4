package io.quorumlog.spring;

import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.JobsException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.commons.logging.LogFactory;

/** Runs the rounds of each queue's {@link RecurringSchedule} in a thread, until it is closed. */
final class ScheduleRounds {
    private static final Duration PAUSE = Duration.ofSeconds(20);
    private static final Duration SETUP_POLL = Duration.ofMillis(250);

    /** A long schedule gets a longer pause, which limits the load on the cluster. */
    private static final int LISTED_PER_PAUSE = 1000;

    private final Jobs jobs;
    private final List<RecurringSchedule> schedules;
    private final BooleanSupplier mayBegin;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Set<String> refusedQueues = new HashSet<>();
    private int listed;

    ScheduleRounds(final Jobs jobs, final List<RecurringSchedule> schedules, final BooleanSupplier mayBegin) {
        this.jobs = jobs;
        this.schedules = schedules;
        this.mayBegin = mayBegin;
    }

    void start() {
        if (!schedules.isEmpty()) {
            Thread.ofPlatform().name("quorumlog-recurring").daemon().start(this::run);
        }
    }

    private void run() {
        try {
            Duration pause = Duration.ZERO;
            while (!closed.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
                pause = mayBegin.getAsBoolean() ? runRounds() : SETUP_POLL;
            }
        } catch (InterruptedException e) {
            // The JVM is shutting down.
        }
    }

    /** Returns the pause before the next ones. */
    private Duration runRounds() {
        listed = 0;
        for (final RecurringSchedule schedule : schedules) {
            if (closed.getCount() > 0) {
                runRound(schedule);
            }
        }
        return PAUSE.multipliedBy(Math.max(1, listed / LISTED_PER_PAUSE));
    }

    private void runRound(final RecurringSchedule schedule) {
        try {
            jobs.withoutRetries(() -> listed += schedule.runRound());
        } catch (JobsException e) {
            final String queue = schedule.queue.name();
            final boolean isOutage = e.kind() == JobsException.Kind.UNAVAILABLE;
            if (!isOutage && closed.getCount() > 0 && refusedQueues.add(queue)) {
                LogFactory.getLog(ScheduleRounds.class)
                        .error("could not check the recurring jobs of '" + queue + "': " + e.getMessage());
            }
        }
    }

    void close() {
        closed.countDown();
    }
}
