package io.quorumlog.jobs;

/** Does the work of a job. Several threads call it at once. */
@FunctionalInterface
public interface JobHandler {
    /**
     * Returning finishes the job, and throwing anything fails it; see {@link JobFailure}. The thread is interrupted if the run is
     * {@linkplain Job#isCanceled canceled}. A handler that notices this has not finished its job, even if it returns.
     */
    void handle(Job job) throws Exception;
}
