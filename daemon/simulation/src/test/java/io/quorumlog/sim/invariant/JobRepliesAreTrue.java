package io.quorumlog.sim.invariant;

import io.quorumlog.sim.invariant.ObservedJob.Place;
import io.quorumlog.sim.invariant.ObservedJob.State;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Each lookup, cancellation and retry fits a state that was current during its request, and a listing misses no job. */
public final class JobRepliesAreTrue extends SimulationInvariant {
    private final JobHistory history;
    private boolean mayDropDeadJobs;

    JobRepliesAreTrue(final JobHistory history) {
        this.history = history;
    }

    /** In a small table, a dead job may become plain at any time. */
    public void allowDroppingDeadJobs() {
        mayDropDeadJobs = true;
    }

    void onRecord(final int since, final String reference, final ReportedJob record) {
        check(
                since,
                reference,
                record,
                state -> record.isTracked()
                        ? state.find(reference).filter(record::describes).isPresent()
                        : isNoJob(reference, record.get("state"), state));
    }

    /** XJOBCANCEL or XJOBRETRY has returned this previous state or reason. */
    public void onAction(final int since, final String reference, final String text) {
        check(
                since,
                reference,
                text,
                state -> isNoJob(reference, text, state)
                        || state.find(reference)
                                .filter(job -> fits(job, text, state))
                                .isPresent());
    }

    /** XJOBCANCEL with EARLIER has returned the previous state of any job of this key. */
    public void onAnyCanceled(final int since, final String key, final String text) {
        check(
                since,
                JobSnapshot.BY_KEY + key,
                text,
                state -> state.jobs().values().stream()
                        .anyMatch(job -> job.key().equals(key) && job.state().isCalled(text)));
    }

    /** An action has succeeded for a job's ID, so the job must have left that state. */
    public void onChanged(final int since, final String jobId, final String previous) {
        check(
                since,
                jobId,
                "that it is no longer " + previous,
                state -> state.find(jobId)
                        .filter(job -> job.state().isCalled(previous))
                        .isEmpty());
    }

    /** A listing of the default states has reached its end. A cursor says nothing about a stream that was re-created. */
    public void onListed(final int since, final List<ReportedJob> records) {
        final List<JobSnapshot> states = history.since(since);
        if (!states.get(0).numbers().equals(history.current().numbers())) {
            return;
        }
        for (final ObservedJob job : history.jobs()) {
            final String fields = "job-serial " + job.serial() + " job-key " + job.key() + " ";
            if (states.stream().allMatch(state -> mustBeListed(job.id(), state))
                    && records.stream()
                            .noneMatch(each ->
                                    each.isTracked() && each.get("message").contains(fields))) {
                throw broken(job + " is missing from " + records);
            }
        }
    }

    private boolean mustBeListed(final String jobId, final JobSnapshot state) {
        return certain(jobId, state)
                .filter(job -> job.position().place() != Place.OUTCOME)
                .isPresent();
    }

    private static boolean fits(final ObservedJob job, final String text, final JobSnapshot state) {
        return switch (text) {
            case "taken" -> job.state() == State.DEAD && state.isUnfinished(job.key());
            case "ordered" -> job.state().isCalled("running");
            default -> job.state().isCalled(text);
        };
    }

    /** The states of plain jobs are not checked. */
    private boolean isNoJob(final String reference, final String text, final JobSnapshot state) {
        if (text.equals("untracked") && reference.startsWith(JobSnapshot.BY_KEY)) {
            final String key = reference.substring(JobSnapshot.BY_KEY.length());
            return state.plainKeys().contains(key) && !state.isUnfinished(key);
        }
        return certain(reference, state).isEmpty() && (text.equals("unknown") || JobSnapshot.isPosition(reference));
    }

    private Optional<ObservedJob> certain(final String reference, final JobSnapshot state) {
        return state.find(reference).filter(job -> !mayDropDeadJobs || job.state() != State.DEAD);
    }

    private void check(
            final int since, final String reference, final Object told, final Predicate<JobSnapshot> isTrue) {
        if (!history.wasEver(since, isTrue)) {
            throw broken(reference + " is told " + told + ", which was never true during the request; now "
                    + history.current().find(reference));
        }
    }
}
