package io.quorumlog.sim.invariant;

import java.util.ArrayList;
import java.util.List;

/** After XJOBCANCEL with EARLIER, no predecessor still waits. No cancellation reaches a job that its request does not cover. */
public final class CancelsReachPredecessors extends SimulationInvariant {
    /**
     * One XJOBCANCEL request.
     *
     * @param since the number of the state in which it was sent
     */
    public record Cancellation(String reference, boolean hasEarlier, int since) {
        private String key() {
            return reference.substring(reference.indexOf(':') + 1);
        }

        private boolean isBefore(final ObservedJob job, final JobSnapshot state) {
            if (!hasEarlier || !job.key().equals(key()) || state.isLatest(job)) {
                return false;
            }
            final String serial = reference.substring(0, reference.indexOf(':'));
            return reference.startsWith(JobSnapshot.BY_KEY)
                    || Long.parseLong(job.serial()) < Long.parseLong(serial)
                    || state.find(reference).filter(state::isLatest).isPresent();
        }

        /** A latest job that is unknown may still have its row. */
        private boolean mayCover(final ObservedJob job, final JobSnapshot state) {
            return state.find(reference).filter(job::equals).isPresent()
                    || isBefore(job, state)
                    || (hasEarlier && reference.equals(state.latest().get(job.key())));
        }
    }

    private final JobHistory history;
    private final List<Cancellation> unanswered = new ArrayList<>();

    CancelsReachPredecessors(final JobHistory history) {
        this.history = history;
    }

    public void onSent(final Cancellation request) {
        unanswered.add(request);
    }

    /** The request was not refused as {@code ordered}. Returns whether it had a predecessor to cancel when it was sent. */
    public boolean onAnswer(final Cancellation request) {
        unanswered.remove(request);
        final List<JobSnapshot> states = history.since(request.since());
        boolean hadWork = false;
        for (final ObservedJob job : states.get(0).jobs().values()) {
            hadWork |= waitsBefore(request, job.id(), states.get(0));
            if (states.stream().allMatch(state -> waitsBefore(request, job.id(), state))) {
                throw broken(job + " still waits after " + request);
            }
        }
        return hadWork;
    }

    private static boolean waitsBefore(final Cancellation request, final String jobId, final JobSnapshot state) {
        return state.find(jobId)
                .filter(job -> job.state().isWaiting() && request.isBefore(job, state))
                .isPresent();
    }

    void onCanceled(final ObservedJob job) {
        if (unanswered.stream().noneMatch(request -> request.mayCover(job, history.current()))) {
            throw broken(job + " is canceled, but none of these requests covers it: " + unanswered);
        }
    }
}
