package io.quorumlog.jobs;

import static java.lang.System.Logger.Level.WARNING;

import io.quorumlog.codec.resp.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Calls the handler for one job, and decides what the worker reports. Nothing that a handler throws gets past it. */
final class JobRun implements Runnable {
    private static final Duration LONGEST_DELAY = Duration.ofDays(366);

    final Job job;

    private final Worker worker;
    private final HeldJob held;
    private Outcome outcome = Outcome.DONE;
    private @Nullable Throwable error;

    /** Until the outcome is known, it is a failure, in case the JVM runs out of memory. */
    private @Nullable Report report = Report.FAIL;

    JobRun(final Worker worker, final HeldJob held) {
        this.worker = worker;
        this.held = held;
        job = new Job(held.id.queue(), held.id.id(), held.fields, this::attempt);
    }

    private int attempt() {
        final List<Reply> found = Replies.list(worker.link.retry(
                () -> worker.link.call("XPENDING", job.queue(), worker.policies.group(), job.id(), job.id(), 1)));
        return found.isEmpty()
                ? 0
                : (int) Math.min(
                        Integer.MAX_VALUE,
                        Replies.number(Replies.list(found.get(0)).get(3)));
    }

    @Override
    public void run() {
        worker.ledger.enterHandler(held);
        final long startNs = System.nanoTime();
        try {
            worker.handler.handle(job);
        } catch (Throwable thrown) {
            error = thrown;
        }
        final HeldJob.Cancellation cancellation = worker.ledger.leaveHandler(held);
        try {
            final Duration duration = Link.since(startNs);
            if (error != null) {
                fail(error, cancellation);
            } else if (job.followUps.isEmpty()) {
                report = Report.COMPLETE;
            } else {
                finishWithFollowUps();
            }
            worker.listener.accept(new JobResult(job, outcome, duration, Optional.ofNullable(error)));
        } catch (Throwable thrown) {
            Link.LOG.log(WARNING, "could not process the result of " + job, thrown);
        } finally {
            worker.ledger.endRun(held, report);
        }
    }

    private void fail(final Throwable cause, final HeldJob.@Nullable Cancellation cancellation) {
        error = cause;
        if (cancellation == HeldJob.Cancellation.LOST) {
            outcome = Outcome.LOST;
            report = null;
        } else if (cause instanceof JobFailure chosen) {
            outcome = chosen.outcome();
            final long delayMs =
                    Fields.millis(chosen.delay().compareTo(LONGEST_DELAY) > 0 ? LONGEST_DELAY : chosen.delay());
            report = switch (outcome) {
                case POSTPONED -> new Report(Report.Kind.RELEASE, delayMs, null);
                case REJECTED -> new Report(Report.Kind.REJECT, null, Reasons.of(chosen));
                default -> new Report(Report.Kind.FAIL, delayMs, Reasons.of(chosen));
            };
        } else if (cancellation == HeldJob.Cancellation.CLOSING) {
            outcome = Outcome.POSTPONED;
            report = Report.RELEASE;
        } else {
            outcome = Outcome.FAILED;
            final String prefix = cancellation == null ? "" : "the time limit is over: ";
            report = new Report(Report.Kind.FAIL, null, prefix + Reasons.of(cause));
        }
        if (outcome == Outcome.FAILED || outcome == Outcome.REJECTED) {
            Link.LOG.log(WARNING, job + " has failed", cause);
        }
    }

    /** With IFOWNER, the transaction does everything or nothing, and a repeat after its commit gets CONFLICT. */
    private void finishWithFollowUps() {
        boolean mayHaveRun = false;
        outcome = Outcome.LOST;
        report = null;
        for (int failures = 0; !worker.hasEnded(); failures++) {
            final List<List<Object>> commands = new ArrayList<>();
            commands.add(List.of("XACK", job.queue(), worker.policies.group(), "IFOWNER", held.consumer, job.id()));
            job.followUps.forEach(next -> commands.add(next.command()));
            try {
                worker.link.transaction(commands);
                outcome = Outcome.DONE;
                break;
            } catch (JobsException e) {
                if (e.hasCode("CONFLICT")) {
                    outcome = mayHaveRun ? Outcome.DONE : Outcome.LOST;
                    break;
                }
                if (!e.isRetriable()) {
                    fail(e, null);
                    break;
                }
                mayHaveRun |= e.isUncertain();
                worker.outages.onFailure(e);
                Link.backOff(failures);
            }
        }
        worker.outages.onSuccess();
    }
}
