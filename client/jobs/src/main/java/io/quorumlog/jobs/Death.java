package io.quorumlog.jobs;

import java.util.Optional;

/**
 * How a job has died, for {@link Worker.Builder#onDead}.
 *
 * @param id the ID of the job's message in its queue
 * @param attempts 0 if that is unknown
 * @param reason the last attempt's error, which is missing after a crash
 */
public record Death(String queue, String id, int attempts, Optional<String> reason) {}
