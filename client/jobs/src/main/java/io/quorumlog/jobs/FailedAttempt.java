package io.quorumlog.jobs;

import java.time.Instant;
import java.util.Optional;

/**
 * One failed attempt of a job, from {@link JobQueue#failures} or {@link JobHandle#failures}.
 *
 * @param attempt its number, which starts at 1 again when a dead job is requeued
 * @param worker the name of the worker, as in {@link JobQueue#workers}
 * @param startedAt empty if the attempt has spanned a failover
 * @param timedOut whether the worker has never reported, as after a crash; there is then no error
 * @param error the reason, as in {@link JobStatus#error}
 * @param errorClass the stack's first line
 * @param stack the class names and frames of the error and its causes, without their messages; a report may have none
 */
public record FailedAttempt(
        int attempt,
        String worker,
        Optional<Instant> startedAt,
        Instant endedAt,
        boolean timedOut,
        Optional<String> error,
        Optional<String> errorClass,
        Optional<String> stack) {}
