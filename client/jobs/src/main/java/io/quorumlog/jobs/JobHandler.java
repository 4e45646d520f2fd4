package io.quorumlog.jobs;

/** Does the work of a job. Several threads call it at once. */
@FunctionalInterface
public interface JobHandler {
    /**
     * Returning finishes the job, and throwing anything fails it; see {@link JobFailure}. The thread is interrupted if the run is
     * {@linkplain Job#isCanceled canceled}. Returning with the interrupt flag set then counts as stopping, except after a
     * time limit.
     */
    void handle(Job job) throws Exception;
}
