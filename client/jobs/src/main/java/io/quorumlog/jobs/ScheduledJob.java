package io.quorumlog.jobs;

import io.quorumlog.jobs.internal.values.RunState;
import java.time.Instant;
import java.util.Optional;

/**
 * A job that waits for its time.
 *
 * @param job its key and fields; it gets another ID in its queue
 * @param nextRun empty if the cluster can't move it, as the leader's log explains
 * @param rule present if it recurs, and without its {@link Overlap}
 */
public record ScheduledJob(Job job, Optional<Instant> nextRun, Optional<String> rule) {
    /** Returns how many runs a recurring job has skipped since it last added one. */
    public long skippedRuns() {
        return RunState.of(job).skippedRuns;
    }
}
