package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.JobHandler;
import io.quorumlog.jobs.JobResult;
import io.quorumlog.jobs.Worker;
import io.quorumlog.jobs.internal.setup.PolicySource.NamedQueue;
import io.quorumlog.jobs.internal.values.HandlerRules;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The values of a {@link Worker.Builder} when its worker starts. */
public record WorkerOptions(
        List<NamedQueue> queues,
        int concurrency,
        boolean rotates,
        List<Integer> weights,
        HandlerRules rules,
        boolean failsWhenHung,
        Duration gracePeriod,
        @Nullable Consumer<JobResult> listener,
        @Nullable JobHandler onDead) {
    private static final Duration DEFAULT_DEAD_TIME_LIMIT = Duration.ofMinutes(5);

    /** The permit allows one call at a time. The other slots are for calls that ignore their time limit. */
    private static final int DEAD_JOB_SLOTS = 8;

    /** Returns the options of the second worker, which calls onDead. */
    public WorkerOptions forDeadJobs() {
        return new WorkerOptions(
                queues,
                DEAD_JOB_SLOTS,
                /* rotates= */ true,
                /* weights= */ List.of(),
                HandlerRules.NONE.timeLimit(DEFAULT_DEAD_TIME_LIMIT),
                /* failsWhenHung= */ false,
                gracePeriod,
                /* listener= */ null,
                null);
    }
}
