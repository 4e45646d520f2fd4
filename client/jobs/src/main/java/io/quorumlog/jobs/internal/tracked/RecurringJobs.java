package io.quorumlog.jobs.internal.tracked;

import io.quorumlog.jobs.JobState;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.setup.Remedies;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.JobReference;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Finds the rule that has a key, and runs it now. A rule is a plain scheduled job, so the store knows it only by its position. */
public final class RecurringJobs {
    /** Each call of repeat gives the rule a new position, also between two requests of a lookup. */
    private static final int MAX_LOOKUPS = 3;

    private final TrackedQueue queue;
    private final JobStore store;

    public RecurringJobs(final TrackedQueue queue) {
        this.queue = queue;
        store = queue.store();
    }

    /** Returns the full record of the rule that has the key of this untracked job, or else that job. */
    public JobRecord describe(final JobRecord untracked) {
        try {
            return find(untracked.reference).orElse(untracked);
        } catch (JobsException e) {
            throw e.kind() == JobsException.Kind.FORBIDDEN
                    ? Errors.causedBy(Remedies.hiddenSchedule(queue.name(), untracked.reference), e)
                    : e;
        }
    }

    /** Runs the rule that this key or position names, if it is one. The refusal is what a retry has answered so far. */
    public JobStore.Answer runNow(
            final JobReference reference, final List<JobState> states, final JobStore.Answer refusal) {
        JobStore.Answer answer = refusal;
        for (int lookups = 0; lookups < MAX_LOOKUPS; lookups++) {
            final Optional<JobReference> rule = reference.isPlain() ? Optional.of(reference) : findRule(reference);
            if (rule.isEmpty()) {
                return answer;
            }
            if (!states.isEmpty() && !states.contains(JobState.SCHEDULED)) {
                return JobStore.Answer.declined(States.word(JobState.SCHEDULED));
            }
            answer = store.runNow(rule.get());
            if (reference.isPlain() || !answer.reason().equals(States.word(JobState.UNKNOWN))) {
                break;
            }
        }
        return answer;
    }

    /** A user who may not read the schedule finds none. */
    private Optional<JobReference> findRule(final JobReference key) {
        return QueueSetup.unless(JobsException.Kind.FORBIDDEN, () -> find(key))
                .flatMap(found -> found)
                .map(job -> job.reference);
    }

    private Optional<JobRecord> find(final JobReference key) {
        for (int lookups = 0; lookups < MAX_LOOKUPS; lookups++) {
            final Optional<JobRecord> job = queue.link()
                    .retry(() -> store.scheduledPosition(Objects.requireNonNull(key.key()))
                            .map(position -> store.get(List.of(position), true).get(0)));
            if (job.isEmpty() || job.get().state != JobState.UNKNOWN) {
                return job.filter(found -> found.isRule);
            }
        }
        return Optional.empty();
    }
}
