package io.quorumlog.jobs;

/** How one run of a job has ended. */
public enum Outcome {
    /** The handler has returned. */
    DONE,
    /** The attempt counts. The job is retried, or becomes a dead letter after its last attempt. */
    FAILED,
    /** The job runs again without using an attempt, because the handler has asked for that or the worker has given it back. */
    POSTPONED,
    /** The job becomes a dead letter at once. */
    REJECTED,
    /** Another worker has the job, or it was canceled or deleted, so the run has had no effect on it. */
    LOST
}
