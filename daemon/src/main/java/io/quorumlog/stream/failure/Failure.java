package io.quorumlog.stream.failure;

import io.quorumlog.stream.group.JobKey;

/**
 * The record of one failed attempt.
 *
 * @param number orders the records of all jobs, whatever the clocks do
 * @param attempt the message's delivery count when it failed
 * @param limit the ATTEMPTS that the worker has reported, or 0
 * @param startedMs 0 if it is unknown
 * @param reason the hash of a text, which {@link FailureRecords#text} returns; {@link #NO_TEXT} after a timeout
 * @param stack the same, or {@link #NO_TEXT}
 * @param pattern see {@link ReasonPatterns}
 */
@SuppressWarnings("ArrayRecordComponent") // A name need not be text, and records are never compared.
public record Failure(
        JobKey job,
        long number,
        long attempt,
        long limit,
        long startedMs,
        long endedMs,
        long reason,
        long stack,
        int pattern,
        byte[] worker) {
    public static final long NO_TEXT = 0;

    public boolean isTimeout() {
        return reason == NO_TEXT;
    }

    Failure storedAs(final JobKey newJob, final long newNumber) {
        return new Failure(newJob, newNumber, attempt, limit, startedMs, endedMs, reason, stack, pattern, worker);
    }
}
