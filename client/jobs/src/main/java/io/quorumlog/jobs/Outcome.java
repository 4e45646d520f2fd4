package io.quorumlog.jobs;

/** How one run of a job has ended. */
public enum Outcome {
    /** The handler has done its work, and the cluster has confirmed that. */
    DONE,
    /** The attempt counts. The job is retried, or becomes a dead letter after its last attempt. */
    FAILED,
    /** The job runs again without using an attempt, because the handler has asked for that or the worker has given it back. */
    POSTPONED,
    /** The job becomes a dead letter at once. */
    REJECTED,
    /** Another worker has the job, or it was canceled or deleted, so the run has had no effect on it. */
    LOST,
    /** The handler has done its work, but the cluster has not confirmed that, so the job may run again. */
    UNKNOWN
}
