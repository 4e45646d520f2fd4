package io.quorumlog.jobs;

/**
 * What {@link JobQueue#retryAll} or {@link JobQueue#cancelAll} has done.
 *
 * @param changed the jobs that were retried or canceled
 * @param refused those for which a handle would throw a {@link JobRefusedException}
 * @param superseded the dead jobs that were not requeued, because they are not their key's latest job
 * @param uncertain those that may or may not have been changed, because a reply was lost
 */
public record BulkResult(long changed, long refused, long superseded, long uncertain) {}
