package io.quorumlog.jobs.internal.testing;

import io.quorumlog.jobs.FailedAttempt;
import io.quorumlog.jobs.JobState;
import io.quorumlog.jobs.RecordedJob;
import io.quorumlog.jobs.internal.tracked.JobRecord;
import io.quorumlog.jobs.internal.values.Stacks;
import io.quorumlog.jobs.internal.worker.Report;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What the attempts of one {@link RecordedJob} have left. It stays with the job when that moves. Thread-safe. */
final class RecordedHistory {
    private static final int MAX_FAILURES = 20;

    private final Deque<FailedAttempt> failures = new ArrayDeque<>();
    private String worker = "";
    private Instant startedAt = Instant.EPOCH;
    private int reportedLimit = Integer.MAX_VALUE;
    private @Nullable String progress;

    synchronized void onStart(final String name, final Instant now) {
        worker = name;
        startedAt = now;
    }

    synchronized void onProgress(final String text) {
        progress = text.isEmpty() ? null : text;
    }

    synchronized void onFailure(
            final int attempt, final String reason, final Report.Details details, final Instant now) {
        if (failures.size() == MAX_FAILURES) {
            failures.removeFirst();
        }
        final Optional<String> stack = Optional.of(details.stack());
        failures.add(new FailedAttempt(
                attempt,
                worker,
                Optional.of(startedAt),
                now,
                /* timedOut= */ false,
                Optional.of(reason),
                stack.map(Stacks::errorClass),
                stack));
        reportedLimit = details.attempts();
    }

    synchronized List<FailedAttempt> failures() {
        return List.copyOf(failures);
    }

    synchronized Optional<String> lastProgress() {
        return Optional.ofNullable(progress);
    }

    synchronized String worker() {
        return worker;
    }

    /** Adds the members that a record in its state has. */
    synchronized void describe(final JobRecord job, final int queueAttempts) {
        if (EnumSet.of(JobState.RUNNING, JobState.RETRYING, JobState.DEAD, JobState.DONE)
                .contains(job.state)) {
            job.startedAt = startedAt;
            job.worker = worker;
        }
        if (job.state.isUnfinished()) {
            job.maxAttempts = Math.min(queueAttempts, reportedLimit);
        }
        if (job.state.isUnfinished() || job.state == JobState.DEAD) {
            job.lastProgress = progress;
        }
    }
}
