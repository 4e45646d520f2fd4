package io.quorumlog.jobs.internal.setup;

import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.JobReference;
import io.quorumlog.jobs.internal.values.NewJob;
import java.util.Map;

/** Tells the user what to do if a call for tracked jobs is refused. */
public final class Remedies {
    /** The reasons for which a node refuses to change a job, each with its explanation. */
    public static final Map<String, String> REFUSALS = Map.of(
            "running", "a worker has it; wait for its end, or call cancel(SCHEDULED, READY, RETRYING, RUNNING)",
            "taken", "another unfinished job has its key; wait for that job, or cancel it",
            "ordered", "it runs in order, so its successor would overlap it; wait for its end",
            "shared", "that would affect the stream's other consumer groups; use a queue with one group",
            "recurring", "it is a recurring job; end it with queue.cancel(key)",
            "untracked", "its key belongs to schedule or repeat; use queue.scheduled or queue.cancel(key)");

    private Remedies() {}

    /** Returns the error of an XJOB command with its remedy, if it needs one. */
    public static JobsException explain(final JobsException error, final String queue) {
        // A node names a missing right on a stream, but not a missing role.
        if (String.valueOf(error.getMessage()).endsWith("' command")) {
            return ifForbidden(error, "give the user the role append");
        }
        return error.kind() == JobsException.Kind.MISSING ? Errors.causedBy(notTracked(queue), error) : error;
    }

    public static JobsException explain(final JobsException error, final NewJob job) {
        if (!job.isTracked()) {
            return error;
        }
        return ifForbidden(explain(error, job.queue()), "a submission needs the right add=" + job.queue());
    }

    /** A node names only the right of the first command that it refuses, which may not be enough for the call. */
    public static JobsException ifForbidden(final JobsException error, final String remedy) {
        return Errors.hasCode(error, "NOPERM") ? Errors.of(error.getMessage() + "; " + remedy, error) : error;
    }

    public static JobsException notTracked(final String queue) {
        return Errors.of(
                JobsException.Kind.MISSING,
                "the queue '" + queue + "' does not exist, or does not track jobs;"
                        + " declare it with the option tracked, or run: queue create " + queue + " --tracked");
    }

    public static JobsException untracked(final String queue, final JobReference job) {
        return Errors.of("the key '" + job.key() + "' of '" + queue
                + "' belongs to schedule or repeat, whose jobs are not tracked; find it with queue.scheduled");
    }

    public static JobsException hiddenSchedule(final String queue, final JobReference job) {
        return Errors.of(untracked(queue, job).getMessage() + ", or grant read=" + NewJob.scheduledStream(queue)
                + " for the status of a recurring job");
    }
}
