package io.quorumlog.jobs;

import java.time.Duration;
import java.util.Optional;

/**
 * One run of a job, for {@link Worker.Builder#onResult}.
 *
 * @param duration the time in the handler
 * @param error what the handler has thrown, that it has ignored its time limit, or why its follow-up jobs were refused
 */
public record JobResult(Job job, Outcome outcome, Duration duration, Optional<Throwable> error) {}
