package io.quorumlog.sim.invariant;

import io.quorumlog.sim.invariant.ObservedJob.Place;
import io.quorumlog.sim.invariant.ObservedJob.State;
import java.util.HashSet;
import java.util.Set;

/**
 * A job is done only after XJOBDONE for its own pending message, and no other job reads done. An accepted report stores an outcome.
 * Workers report their message's ID as the result.
 */
public final class DoneMeansSuccess extends SimulationInvariant {
    private final JobHistory history;

    // The IDs of messages in the queue.
    private final Set<String> reported = new HashSet<>();
    private final Set<String> succeeded = new HashSet<>();

    DoneMeansSuccess(final JobHistory history) {
        this.history = history;
    }

    public void onReportSent(final String messageId) {
        reported.add(messageId);
    }

    /** XJOBDONE has returned 1, and the disks had room. Returns whether it has ended a tracked job. */
    public boolean onReportAccepted(final int since, final String messageId) {
        if (succeeded.contains(messageId)) {
            return true;
        }
        requirePlain(since, messageId);
        return false;
    }

    /** XACK with IFOWNER has returned 1, which it must not for a tracked job. */
    public void onAcknowledgedByOwner(final int since, final String messageId) {
        requirePlain(since, messageId);
    }

    private void requirePlain(final int since, final String messageId) {
        if (!history.wasEver(
                since,
                state -> state.pending().contains(messageId)
                        && state.inQueue(messageId).isEmpty())) {
            throw broken("the success of " + messageId + " is confirmed, but has left no outcome");
        }
    }

    void onDone(final ObservedJob job, final ObservedJobMessage outcome) {
        final String messageId = job.position().id();
        final String result = outcome.field("job-result");
        final boolean isReported = job.position().place() == Place.QUEUE
                && history.current().pending().contains(messageId)
                && reported.contains(messageId);
        if (!isReported || !(result.isEmpty() || result.equals(messageId))) {
            throw broken("no worker has reported " + outcome + " for " + job);
        }
        succeeded.add(messageId);
    }

    void onRecord(final int since, final String reference, final ReportedJob record) {
        if (record.get("state").equals("done") && !history.wasEver(since, state -> isDone(reference, state))) {
            throw broken(reference + " reads " + record + ", but is "
                    + history.current().find(reference));
        }
    }

    private static boolean isDone(final String reference, final JobSnapshot state) {
        return state.find(reference).filter(job -> job.state() == State.DONE).isPresent();
    }
}
