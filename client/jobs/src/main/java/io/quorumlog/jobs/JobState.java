package io.quorumlog.jobs;

/** The state of a job. In the first four, it is unfinished. */
public enum JobState {
    /** It waits for its time. */
    SCHEDULED,
    /** It waits for a worker. */
    READY,
    /** A worker has it, or it has had its last attempt and is no dead letter yet. */
    RUNNING,
    /** It has failed, timed out or been postponed, and gets another attempt. */
    RETRYING,
    /** It is a dead letter. */
    DEAD,
    /** Its handler has returned. */
    DONE,
    /** It was canceled. */
    CANCELED,
    /** It has never existed, or its message or outcome is gone. It may or may not have run. */
    UNKNOWN;

    /** Returns whether the job is scheduled, ready, running or retrying. */
    public boolean isUnfinished() {
        return compareTo(RETRYING) <= 0;
    }
}
