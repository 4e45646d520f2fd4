package io.quorumlog.jobs;

import java.time.Duration;
import java.util.Optional;

/**
 * One call of a handler in {@link TestJobs#runWorker}.
 *
 * @param delay how long the job would wait for its next run, without the jitter; it is empty if the job has ended
 */
public record RecordedAttempt(
        Job job,
        int attempt,
        Outcome outcome,
        Optional<Throwable> error,
        Optional<Duration> delay,
        Optional<Duration> timeLimit) {}
