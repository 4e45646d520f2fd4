package io.quorumlog.jobs;

/** Why a worker has told a handler to stop. */
public enum CancelReason {
    /** The job was canceled or deleted, or another worker has taken it over. It stays as it is. */
    LOST,
    /** The worker could not renew the job, as in an outage. The job goes back to its queue. */
    EXPIRED,
    /** The time limit is over. The attempt fails. */
    TIME_LIMIT,
    /** The worker closes, and its grace period is over. The job goes back to its queue without using an attempt. */
    CLOSING
}
