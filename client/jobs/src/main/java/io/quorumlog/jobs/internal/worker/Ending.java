package io.quorumlog.jobs.internal.worker;

import static java.lang.System.Logger.Level.WARNING;

import io.quorumlog.jobs.CancelReason;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobFailure;
import io.quorumlog.jobs.Outcome;
import io.quorumlog.jobs.internal.values.Log;
import io.quorumlog.jobs.internal.values.Reasons;
import io.quorumlog.jobs.internal.values.RetryRules;
import io.quorumlog.jobs.internal.values.RunState;
import io.quorumlog.jobs.internal.values.Stacks;
import org.jspecify.annotations.Nullable;

/** What a worker reports for a handler that has thrown or hangs. A lost job has no report. */
public record Ending(Outcome outcome, @Nullable Report report) {
    static final String TIME_LIMIT_PREFIX = "the time limit is over: ";

    /** The error's message is the whole reason. */
    static Ending ofHang(final Job job, final Throwable error) {
        return failed(job, error, new Report(Report.Kind.FAIL, null, error.getMessage()));
    }

    public static Ending of(final Job job, final Throwable error, final @Nullable CancelReason cancellation) {
        if (cancellation == CancelReason.LOST) {
            return new Ending(Outcome.LOST, null);
        }
        final JobFailure chosen = JobFailure.find(error).orElse(null);
        if (chosen != null) {
            final long delayMs = RetryRules.delayMs(chosen.delay());
            return switch (chosen.outcome()) {
                case POSTPONED -> new Ending(Outcome.POSTPONED, new Report(Report.Kind.RELEASE, delayMs, null));
                case REJECTED -> recorded(job, error, Outcome.REJECTED, Report.rejection(Reasons.of(chosen)));
                default -> failed(job, error, new Report(Report.Kind.FAIL, delayMs, Reasons.of(chosen)));
            };
        }
        if (cancellation == CancelReason.CLOSING || cancellation == CancelReason.EXPIRED) {
            return new Ending(Outcome.POSTPONED, Report.RELEASE);
        }
        final String prefix = cancellation == null ? "" : TIME_LIMIT_PREFIX;
        return failed(job, error, new Report(Report.Kind.FAIL, null, Reasons.cut(prefix + Reasons.of(error))));
    }

    private static Ending failed(final Job job, final Throwable error, final Report report) {
        final RetryRules retry = policyOf(job, error);
        if (retry == null) {
            return recorded(job, error, Outcome.FAILED, report);
        }
        if (retry.rejects(error)) {
            return recorded(job, error, Outcome.REJECTED, Report.rejection(report.reason()));
        }
        return recorded(job, error, Outcome.FAILED, report.with(new UnderPolicy(retry, job, error, report)));
    }

    /** A job that this worker can't read keeps the queue's policy, so that a newer one can get it. */
    private static @Nullable RetryRules policyOf(final Job job, final Throwable error) {
        final RetryRules retry = RunState.of(job).retry;
        return retry == null || RunState.of(job).isUnhandled || Reasons.isCausedBy(error, RunState.of(job).decodeError)
                ? null
                : retry;
    }

    private static Ending recorded(final Job job, final Throwable error, final Outcome outcome, final Report report) {
        final RetryRules retry = policyOf(job, error);
        final int attempts = retry == null || retry.attempts() == 0
                ? RunState.of(job).queueAttempts
                : Math.min(retry.attempts(), RunState.of(job).queueAttempts);
        return new Ending(outcome, report.withDetails(new Report.Details(Stacks.of(error), attempts)));
    }

    private record UnderPolicy(RetryRules retry, Job job, Throwable error, Report report) implements Report.ForAttempt {
        @Override
        public Report apply(final int attempt, final double random) {
            if (retry.isExhausted(attempt)) {
                return Report.rejection(report.reason());
            }
            if (report.delayMs() != null || attempt >= RunState.of(job).queueAttempts) {
                return report;
            }
            try {
                return new Report(Report.Kind.FAIL, retry.delayMsAfter(attempt, error, random), report.reason());
            } catch (Throwable thrown) {
                Log.failure(
                        WARNING,
                        "could not get the retry delay of " + job + ", so the queue's backoff applies",
                        thrown);
                return report;
            }
        }
    }
}
