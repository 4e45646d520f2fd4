package io.quorumlog.jobs.internal.tracked;

import io.quorumlog.jobs.BulkResult;
import io.quorumlog.jobs.JobState;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.tracked.JobStore.Action;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.JobReference;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** One call that retries or cancels all jobs in a state. */
public final class BulkActions {
    private final TrackedQueue queue;
    private final JobStore store;
    private final Action action;
    private final List<JobState> states;
    private long changed;
    private long refused;
    private long superseded;
    private long uncertain;

    public BulkActions(final TrackedQueue queue, final Action action, final JobState state) {
        this.queue = queue;
        this.action = action;
        store = queue.store();
        states = action.checked(state);
    }

    public BulkResult run() {
        // Without this limit, jobs that fail again at once would keep the call from ending.
        final Optional<JobRecord> newest =
                new JobPages(store, 1, true, states).jobs().findFirst();
        try {
            newest.ifPresent(this::changeUpTo);
        } catch (JobsException e) {
            final String message = "the call has failed after changing at least " + changed + " jobs: ";
            throw Errors.of(e.kind(), message + e.getMessage(), e);
        }
        return new BulkResult(changed, refused, superseded, uncertain);
    }

    private void changeUpTo(final JobRecord newest) {
        final JobPages pages = new JobPages(store, JobStore.MAX_RECORDS, false, states);
        while (pages.hasNext()) {
            final List<JobRecord> page = pages.next();
            change(page.stream()
                    .filter(job -> !job.isAfter(newest))
                    .map(job -> job.reference)
                    .toList());
            if (!page.stream().allMatch(newest::isAfter)) {
                return;
            }
        }
    }

    private void change(final List<JobReference> jobs) {
        final boolean requeues = action == Action.RETRY && states.contains(JobState.DEAD);
        final List<JobReference> chosen = requeues ? withoutSuperseded(jobs) : jobs;
        superseded += jobs.size() - chosen.size();
        if (!chosen.isEmpty()) {
            store.change(action, chosen, states, this::count);
        }
    }

    private List<JobReference> withoutSuperseded(final List<JobReference> jobs) {
        final List<JobReference> keys = jobs.stream()
                .filter(job -> !job.isPlain())
                .map(job -> JobReference.ofKey(Objects.requireNonNull(job.key())))
                .toList();
        if (keys.isEmpty()) {
            return jobs;
        }
        final Set<JobReference> latest =
                queue.find(keys, false).stream().map(job -> job.reference).collect(Collectors.toSet());
        return jobs.stream()
                .filter(job -> job.isPlain() || latest.contains(job))
                .toList();
    }

    private void count(final JobStore.Answer answer) {
        switch (answer.effect()) {
            case CHANGED -> changed++;
            case REFUSED -> refused++;
            case UNCERTAIN -> uncertain++;
            case NOT_FOUND -> {
                // The job has left the state since it was listed.
            }
        }
    }
}
