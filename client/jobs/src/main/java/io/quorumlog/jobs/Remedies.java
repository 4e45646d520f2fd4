package io.quorumlog.jobs;

/** Tells the user what to do if a call for tracked jobs is refused. */
final class Remedies {
    private Remedies() {}

    /** Returns the error of an XJOB command with its remedy, if it needs one. */
    static JobsException explain(final JobsException error, final String queue) {
        // A node names a missing right on a stream, but not a missing role.
        if (String.valueOf(error.getMessage()).endsWith("' command")) {
            return ifForbidden(error, "give the user the role append");
        }
        return error.kind() == JobsException.Kind.MISSING ? notTracked(queue).causedBy(error) : error;
    }

    /** A node names only the right of the first command that it refuses, which may not be enough for the call. */
    static JobsException ifForbidden(final JobsException error, final String remedy) {
        return error.hasCode("NOPERM") ? new JobsException(error.getMessage() + "; " + remedy).causedBy(error) : error;
    }

    static JobsException notTracked(final String queue) {
        return new JobsException(
                JobsException.Kind.MISSING,
                "the queue '" + queue + "' does not exist, or does not track jobs;"
                        + " declare it with the option tracked, or run: queue create " + queue + " --tracked");
    }

    static JobsException untracked(final String queue, final JobRecord job) {
        return new JobsException("the key '" + job.reference.key() + "' of '" + queue
                + "' belongs to schedule or repeat, whose jobs are not tracked; find it with queue.scheduled");
    }

    static JobsException hiddenSchedule(final String queue, final JobRecord job) {
        return new JobsException(untracked(queue, job).getMessage() + ", or grant read=" + NewJob.scheduledStream(queue)
                + " for the status of a recurring job");
    }
}
