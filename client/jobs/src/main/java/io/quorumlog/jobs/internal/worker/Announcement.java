package io.quorumlog.jobs.internal.worker;

import static java.lang.System.Logger.Level.WARNING;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobResult;
import io.quorumlog.jobs.Outcome;
import io.quorumlog.jobs.internal.values.Log;
import io.quorumlog.jobs.internal.values.RunState;
import io.quorumlog.jobs.internal.worker.Confirmation.Answer;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Logs the end of a run, and calls the listener, with no more than the cluster has confirmed. */
final class Announcement {
    /** In an outage, a failure is logged after this time, without the number of its attempt. */
    private static final Duration FAILURE_LOG_TIME = Duration.ofSeconds(1);

    final Confirmation confirmation;

    private final JobResult result;
    private final @Nullable Consumer<JobResult> listener;
    private final boolean logsFate;
    private final boolean isFailure;

    /** The result has the handler's own outcome. The fate is logged for a handler that was canceled. */
    Announcement(final JobResult result, final @Nullable Consumer<JobResult> listener, final boolean logsFate) {
        this.result = result;
        this.listener = listener;
        this.logsFate = logsFate;
        isFailure = result.outcome() == Outcome.FAILED || result.outcome() == Outcome.REJECTED;
        confirmation = new Confirmation(isFailure);
    }

    /** Otherwise nobody waits for the report, which can then share a command with others. */
    boolean isNeeded() {
        return listener != null || logsFate || isFailure;
    }

    /** Call this after the ledger has got the confirmation. */
    void makeWhenAnswered(final Ledger ledger) {
        confirmation.thread = Thread.currentThread();
        try {
            Answer answer = confirmation.await(FAILURE_LOG_TIME);
            guarded(this::logFailure);
            while (answer == null) {
                answer = confirmation.await(Duration.ofDays(1));
            }
            make(answer);
        } finally {
            ledger.onAnnounced(confirmation);
        }
    }

    private void logFailure() {
        if (isFailure) {
            result.error().ifPresent(error -> Log.failure(WARNING, subject() + " has failed", error));
        }
    }

    private String subject() {
        final Job job = result.job();
        final String name =
                RunState.of(job).shownType().map(type -> "the '" + type + "' ").orElse("") + job;
        // If the report had no effect, the number may be that of another worker's attempt.
        final int attempt = confirmation.answer() == Answer.LOST ? 0 : confirmation.attempt;
        return attempt == 0 ? name : "attempt " + attempt + " of " + name;
    }

    /** A run without a report calls this directly. */
    void make(final Answer answer) {
        final Outcome outcome = confirmed(answer);
        guarded(() -> {
            if (logsFate) {
                final String fate = answer == Answer.UNKNOWN
                        ? "but the cluster has not confirmed its result"
                        : "and the job " + fateOf(outcome);
                Log.warn("the canceled handler of " + result.job() + " has ended, " + fate);
            }
            if (listener != null) {
                listener.accept(new JobResult(result.job(), outcome, result.duration(), result.error()));
            }
        });
    }

    /** A job is done only if the cluster says so. A failure is the handler's even without an answer. */
    private Outcome confirmed(final Answer answer) {
        return switch (answer) {
            case CONFIRMED -> result.outcome();
            case LOST -> Outcome.LOST;
            case UNKNOWN -> result.outcome() == Outcome.DONE ? Outcome.UNKNOWN : result.outcome();
        };
    }

    private static String fateOf(final Outcome outcome) {
        return switch (outcome) {
            case DONE -> "counts as done";
            case FAILED -> "has used an attempt";
            case POSTPONED -> "is given back without using an attempt";
            case REJECTED -> "becomes a dead letter";
            case LOST -> "is no longer this worker's";
            case UNKNOWN -> "may run again";
        };
    }

    /** The logger and the listener are the application's code. */
    private void guarded(final Runnable action) {
        try {
            action.run();
        } catch (Throwable thrown) {
            Log.failure(WARNING, "could not process the result of " + result.job(), thrown);
        }
    }
}
