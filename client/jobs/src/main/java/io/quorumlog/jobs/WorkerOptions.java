package io.quorumlog.jobs;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The values of a {@link Worker.Builder} when its worker starts. */
record WorkerOptions(
        List<JobQueue> queues,
        int concurrency,
        boolean rotates,
        HandlerRules rules,
        boolean failsWhenHung,
        Duration gracePeriod,
        Consumer<JobResult> listener,
        @Nullable JobHandler onDead) {
    private static final Duration DEFAULT_DEAD_TIME_LIMIT = Duration.ofMinutes(5);

    /** Returns the options of the second worker, which calls onDead. */
    WorkerOptions forDeadJobs() {
        final Duration timeLimit = Objects.requireNonNullElse(rules.timeLimit().constant(), DEFAULT_DEAD_TIME_LIMIT);
        return new WorkerOptions(
                queues,
                1,
                /* rotates= */ true,
                HandlerRules.NONE.timeLimit(timeLimit),
                /* failsWhenHung= */ false,
                gracePeriod,
                result -> {},
                null);
    }
}
