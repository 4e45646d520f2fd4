package io.quorumlog.jobs.internal.tracked;

import io.quorumlog.jobs.JobState;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.producer.Warnings;
import io.quorumlog.jobs.internal.setup.Remedies;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.JobReference;
import java.util.List;

/**
 * Looks up the jobs of one queue.
 *
 * @param runsWorkers false for the test client
 */
public record TrackedQueue(String name, JobStore store, Link link, Warnings warnings, boolean runsWorkers) {
    public List<JobRecord> find(final List<JobReference> references, final boolean isFull) {
        final List<JobRecord> found = findSilently(references, isFull);
        found.forEach(job -> warnings.onLookedUp(name, job.reference));
        return found;
    }

    public List<JobRecord> findSilently(final List<JobReference> references, final boolean isFull) {
        return link.retry(() -> store.find(references, isFull));
    }

    /** Such an ID can't be followed: a scheduled job gets another one when it is due, and two of a queue's streams can have the same. */
    public void refusePlainId(final String key) {
        if (store.isPlainId(key)) {
            throw new IllegalArgumentException(
                    "cancel needs a key, but " + key + " is the ID of a plain job, which still runs;"
                            + " add the job with submit or schedule, and cancel its key");
        }
    }

    /** Throws if the key may be a tracked job's ID, and this user lacks the right to find that out. */
    public void refuseHiddenId(final String key) {
        try {
            if (JobReference.isIssuedId(key)) {
                findSilently(List.of(JobReference.ofKeyOrLongId(key)), false);
            }
        } catch (JobsException e) {
            if (e.kind() == JobsException.Kind.FORBIDDEN) {
                throw Remedies.ifForbidden(e, "to cancel a job by its ID, grant the right read=" + name);
            }
        }
    }

    /** This is decided before any change, because after a lost reply, a canceled key would seem unused. */
    public boolean isOnlyAnId(final String text) {
        if (!JobReference.isIssuedId(text)) {
            return false;
        }
        try {
            final JobRecord job =
                    find(List.of(JobReference.ofKeyOrLongId(text)), false).get(0);
            return job.state != JobState.UNKNOWN && text.equals(job.reference.id());
        } catch (JobsException e) {
            if (Errors.isRetriable(e)) {
                throw e;
            }
            // The queue may be plain, or the user may have only the right to cancel by key.
            return false;
        }
    }
}
