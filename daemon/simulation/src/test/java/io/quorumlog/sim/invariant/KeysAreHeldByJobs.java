package io.quorumlog.sim.invariant;

import io.quorumlog.sim.invariant.JobSubmission.Answer;
import io.quorumlog.sim.invariant.JobSubmission.Effect;
import io.quorumlog.sim.invariant.JobSubmission.Mode;
import java.util.Optional;

/**
 * A submission is a duplicate, or replaces a job, exactly if its key's latest job holds the key. Nothing else holds a key, except that a
 * canceled job holds it against its own successor.
 */
final class KeysAreHeldByJobs extends SimulationInvariant {
    private final JobHistory history;

    KeysAreHeldByJobs(final JobHistory history) {
        this.history = history;
    }

    /** Checks a submission whose message is being committed, and returns the reply that it must get. */
    Answer onStored(final JobSubmission submission, final ObservedJob job) {
        final Optional<ObservedJob> holder =
                holder(submission, history.current()).or(() -> timedOut(submission, job));
        if (holder.isEmpty()) {
            if (history.current().jobs().containsKey(job.id())) {
                throw broken(submission + " takes the place of " + job.id() + ", which does not hold the key");
            }
            return new Answer(Effect.ADDED, job.serial());
        }
        if (!submission.mode().replaces() || !holder.get().id().equals(job.id())) {
            throw broken(submission + " adds " + job + " beside " + holder.get());
        }
        return new Answer(Effect.REPLACED, job.serial());
    }

    void onDuplicate(final JobSubmission submission, final String serial) {
        final boolean wasHeld = history.wasEver(
                submission.since(),
                state -> holder(submission, state).map(ObservedJob::serial).equals(Optional.of(serial)));
        if (!wasHeld || submission.mode().replaces()) {
            throw broken(submission + " is a duplicate of " + serial + ", but its key names "
                    + history.current().latestOf(submission.key()));
        }
    }

    void onKeyRefused(final JobSubmission submission) {
        if (!history.wasEver(submission.since(), state -> state.plainKeys().contains(submission.key()))) {
            throw broken(submission + " is refused, but no plain scheduled message had its key");
        }
    }

    void onRequeued(final ObservedJob job) {
        if (history.current().isUnfinished(job.key())) {
            throw broken(job + " is requeued beside " + history.current().latestOf(job.key()));
        }
    }

    private static Optional<ObservedJob> holder(final JobSubmission submission, final JobSnapshot state) {
        return Optional.ofNullable(state.jobs().get(submission.after() + ":" + submission.key()))
                .filter(job -> job.state() == ObservedJob.State.CANCELED)
                .or(() -> latestHolder(submission, state));
    }

    private static Optional<ObservedJob> latestHolder(final JobSubmission submission, final JobSnapshot state) {
        return state.latestOf(submission.key()).filter(job -> switch (submission.mode()) {
            case UNTIL_ENDED ->
                job.serial().equals(submission.after())
                        ? job.state().isUnstarted()
                        : job.state().isUnfinished();
            case UNTIL_STARTED, REPLACE -> job.state().isUnstarted();
            case REPLACE_RETRYING -> job.state().isWaiting();
        });
    }

    /** The job that a submission has replaced, if only the leader's clock can tell whether that was right. */
    private Optional<ObservedJob> timedOut(final JobSubmission submission, final ObservedJob stored) {
        return history.current()
                .latestOf(submission.key())
                .filter(job -> submission.mode() == Mode.REPLACE_RETRYING
                        && job.state() == ObservedJob.State.STARTED
                        && job.id().equals(stored.id()));
    }
}
