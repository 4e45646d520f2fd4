package io.quorumlog.jobs;

/** An awaited job is dead, canceled or unknown, or the result of a job that is not done was read. */
public final class JobNotDoneException extends JobsException {
    private static final long serialVersionUID = 1L;

    private final transient JobStatus status;

    JobNotDoneException(final JobStatus status) {
        super(Kind.OTHER, status + detail(status));
        this.status = status;
    }

    private static String detail(final JobStatus status) {
        if (status.state() == JobState.UNKNOWN) {
            return "; it has never existed, was removed or has expired, so it may or may not have run";
        }
        if (status.state().isUnfinished()) {
            return ", so it has no result yet; call await first";
        }
        return status.error().map(error -> ": " + error).orElse("");
    }

    /** Returns the job's status, which Java serialization does not keep. */
    public JobStatus status() {
        return status;
    }
}
