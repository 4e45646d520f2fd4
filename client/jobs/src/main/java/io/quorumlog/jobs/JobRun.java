package io.quorumlog.jobs;

import static java.lang.System.Logger.Level.WARNING;

import io.quorumlog.codec.resp.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Calls the handler for one job, and decides what the worker reports. Nothing that a handler throws gets past it. */
sealed class JobRun implements Runnable permits DeadJobRun {
    final Job job;
    final Worker worker;
    final HeldJob held;

    private Outcome outcome = Outcome.FAILED;
    private @Nullable Throwable error;
    private HeldJob.@Nullable Cancellation cancellation;
    private @Nullable Completion completion;
    private Duration duration = Duration.ZERO;
    private Set<String> targets = Set.of();

    /** Whether a transaction with its follow-ups got no reply. */
    private boolean mayBeStored;

    /** Until the outcome is known, it is a failure, in case the JVM runs out of memory. */
    private @Nullable Report report = Report.FAIL;

    JobRun(final Worker worker, final HeldJob held) {
        this(
                worker,
                held,
                new Job(held.id.queue(), held.jobId, held.fields, () -> attempt(worker, held), worker.jobs.middleware));
    }

    JobRun(final Worker worker, final HeldJob held, final Job job) {
        this.worker = worker;
        this.held = held;
        this.job = job;
        if (job.isTracked()) {
            worker.progress.watch(held, job);
        }
    }

    static int attempt(final Worker worker, final HeldJob held) {
        final Object[] command =
                Attempts.command(held.id, worker.policies.group()).toArray();
        final Reply rows = worker.link.retry(() -> worker.link.call(command));
        return Attempts.parse(Replies.list(rows));
    }

    @Override
    public void run() {
        boolean isDeferred = false;
        try {
            callHandler();
            if (error != null) {
                fail(error, cancellation);
            } else if (job.followUps.isEmpty()) {
                outcome = Outcome.DONE;
                report = job.isTracked() ? Report.of(completion()) : Report.COMPLETE;
            } else {
                isDeferred = !finishWithFollowUps();
            }
        } catch (Throwable thrown) {
            Log.failure(WARNING, "could not process the result of " + job, thrown);
        } finally {
            if (!isDeferred) {
                end();
            }
        }
    }

    private Completion completion() {
        if (completion == null) {
            completion = new Completion(job);
        }
        return completion;
    }

    void dispatch() throws Exception {
        worker.dispatcher.call(job, worker.policies.of(held.id.queue()));
    }

    private void callHandler() {
        worker.ledger.enterHandler(held);
        final long startNs = System.nanoTime();
        boolean hasReturnedInterrupted = false;
        try {
            dispatch();
            hasReturnedInterrupted = Thread.currentThread().isInterrupted();
        } catch (Throwable thrown) {
            error = thrown;
        }
        cancellation = worker.ledger.leaveHandler(held);
        duration = Link.since(startNs);
        // Restoring the flag and returning is a common way to stop, and acknowledging would then lose the job.
        if (hasReturnedInterrupted && cancellation != null && cancellation != HeldJob.Cancellation.TIME_LIMIT) {
            error = new InterruptedException("the handler has returned with its interrupt flag set");
        }
    }

    /** Calls the listener, and passes the report to the ledger. */
    void end() {
        try {
            if (cancellation != null) {
                Log.warn("the canceled handler of " + job + " has ended, and the job " + fate());
            }
            worker.options.listener().accept(new JobResult(job, outcome, duration, Optional.ofNullable(error)));
        } catch (Throwable thrown) {
            Log.failure(WARNING, "could not process the result of " + job, thrown);
        } finally {
            worker.ledger.endRun(held, report);
        }
    }

    private String fate() {
        return switch (outcome) {
            case DONE -> "counts as done";
            case FAILED -> "has used an attempt";
            case POSTPONED -> "is given back without using an attempt";
            case REJECTED -> "becomes a dead letter";
            case LOST -> "is no longer this worker's";
        };
    }

    private void fail(final Throwable cause, final HeldJob.@Nullable Cancellation cancellation) {
        error = cause;
        final Ending ending = Ending.of(job, cause, cancellation);
        final Report usual = ending.report();
        outcome = ending.outcome();
        report = usual == null ? null : reportOfFailure(usual, cause);
        if (outcome == Outcome.FAILED || outcome == Outcome.REJECTED) {
            Log.failure(WARNING, job + " has failed", cause);
        }
    }

    Report reportOfFailure(final Report usual, final Throwable cause) {
        return usual;
    }

    void release() {
        outcome = Outcome.POSTPONED;
        report = Report.RELEASE;
    }

    /** Retries through an outage. Returns false if the cluster works, but the follow-ups must wait, so that the run is deferred. */
    private boolean finishWithFollowUps() {
        outcome = Outcome.LOST;
        report = null;
        try {
            for (int failures = 0; !worker.hasEnded(); failures++) {
                try {
                    storeFollowUps();
                    return true;
                } catch (JobsException e) {
                    if (e.kind() == JobsException.Kind.FULL || e.hasCode("TRYAGAIN")) {
                        defer(e);
                        return false;
                    }
                    worker.outages.onFailure(e);
                    Link.backOff(failures);
                }
            }
            return true;
        } finally {
            worker.outages.onSuccess();
        }
    }

    private void defer(final JobsException refusal) {
        targets = job.followUps.jobs().stream().map(NewJob::stream).collect(Collectors.toSet());
        final long ownBytes =
                held.fields.values().stream().mapToLong(value -> value.length).sum();
        worker.ledger.defer(held, ownBytes + job.followUps.bytes());
        worker.deferredRuns.onRefused(this, refusal);
    }

    /** Returns the streams that the follow-ups of a deferred run go to. */
    Set<String> targets() {
        return targets;
    }

    /**
     * Sends the transaction once, and throws only if it should be repeated. With IFOWNER, it does everything or nothing, and a repeat
     * after its commit gets CONFLICT.
     */
    void storeFollowUps() {
        final List<NewJob> followUps = job.followUps.jobs();
        final List<List<Object>> commands = new ArrayList<>();
        commands.add(completion().command(worker.policies.of(held.id.queue()), held.id.id(), held.consumer));
        followUps.forEach(next -> commands.add(next.command()));
        boolean isSent = false;
        try {
            followUps.forEach(next -> worker.jobs.setup.declareIfLazy(next.queue()));
            isSent = true;
            worker.link.transaction(commands);
            outcome = Outcome.DONE;
            worker.jobs.warnings.onAdded(followUps);
        } catch (JobsException e) {
            if (e.isRetriable()) {
                mayBeStored |= isSent && e.isUncertain();
                throw e;
            }
            if (e.hasCode("CONFLICT")) {
                outcome = mayBeStored ? Outcome.DONE : Outcome.LOST;
            } else if (isSent && completion().adaptTo(e)) {
                storeFollowUps();
            } else {
                fail(e, null);
            }
        }
    }
}
