package io.quorumlog.jobs;

/**
 * The jobs of a queue by their state.
 *
 * @param scheduled those that wait for their time, including the recurring ones
 * @param ready those that wait for a worker
 * @param running those that a worker has
 * @param retrying those that have failed or were postponed, and wait for their next run
 * @param dead the dead letters, including those of any other queue or group with the same dead-letter stream
 */
public record JobCounts(long scheduled, long ready, long running, long retrying, long dead) {}
