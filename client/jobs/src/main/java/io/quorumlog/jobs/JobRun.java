package io.quorumlog.jobs;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Calls the handler for one job, and decides what the worker reports. Nothing that a handler throws gets past it. */
sealed class JobRun permits DeadJobRun {
    final Job job;
    final HeldJob held;

    private final Receiver receiver;
    private final ClientParts client;
    private final Consumer<JobResult> listener;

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

    JobRun(final HeldJob held, final Receiver receiver, final ClientParts client, final Consumer<JobResult> listener) {
        this(held, receiver, client, listener, newJob(held, receiver, client));
    }

    JobRun(
            final HeldJob held,
            final Receiver receiver,
            final ClientParts client,
            final Consumer<JobResult> listener,
            final Job job) {
        this.held = held;
        this.receiver = receiver;
        this.client = client;
        this.listener = listener;
        this.job = job;
    }

    private static Job newJob(final HeldJob held, final Receiver receiver, final ClientParts client) {
        return new Job(held.id.queue(), held.jobId, held.fields, () -> receiver.attempt(held), client.middleware());
    }

    /** If the job's follow-ups must wait, the run joins the deferred runs, which end it later. */
    void run(final Dispatcher dispatcher, final DeferredRuns deferredRuns) {
        boolean isDeferred = false;
        try {
            callHandler(dispatcher);
            if (error != null) {
                fail(error, cancellation);
            } else if (job.followUps.isEmpty()) {
                outcome = Outcome.DONE;
                report = job.isTracked() ? Report.of(completion()) : Report.COMPLETE;
            } else {
                isDeferred = !finishWithFollowUps(deferredRuns);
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

    void dispatch(final Dispatcher dispatcher) throws Exception {
        dispatcher.call(job, receiver.policyOf(held));
    }

    private void callHandler(final Dispatcher dispatcher) {
        receiver.ledger.enterHandler(held);
        final long startNs = System.nanoTime();
        boolean hasReturnedInterrupted = false;
        try {
            dispatch(dispatcher);
            hasReturnedInterrupted = Thread.currentThread().isInterrupted();
        } catch (Throwable thrown) {
            error = thrown;
        }
        cancellation = receiver.ledger.leaveHandler(held);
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
            listener.accept(new JobResult(job, outcome, duration, Optional.ofNullable(error)));
        } catch (Throwable thrown) {
            Log.failure(WARNING, "could not process the result of " + job, thrown);
        } finally {
            receiver.ledger.endRun(held, report);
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
        } else if (outcome == Outcome.POSTPONED) {
            JobFailure.find(cause)
                    .map(Throwable::getCause)
                    .ifPresent(reason -> Log.failure(INFO, job + " is postponed", reason));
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
    private boolean finishWithFollowUps(final DeferredRuns deferredRuns) {
        outcome = Outcome.LOST;
        report = null;
        try {
            for (int failures = 0; !receiver.hasEnded(); failures++) {
                try {
                    storeFollowUps();
                    return true;
                } catch (JobsException e) {
                    if (e.kind() == JobsException.Kind.FULL || e.hasCode("TRYAGAIN")) {
                        defer();
                        deferredRuns.onRefused(this, e);
                        return false;
                    }
                    receiver.outages.onFailure(e);
                    Link.backOff(failures);
                }
            }
            return true;
        } finally {
            receiver.outages.onSuccess();
        }
    }

    private void defer() {
        targets = job.followUps.jobs().stream().map(NewJob::stream).collect(Collectors.toSet());
        final long ownBytes =
                held.fields.values().stream().mapToLong(value -> value.length).sum();
        receiver.ledger.defer(held, ownBytes + job.followUps.bytes());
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
        commands.add(completion().command(receiver.policyOf(held), held.id.id(), held.consumer));
        followUps.forEach(next -> commands.add(next.command()));
        boolean isSent = false;
        try {
            followUps.forEach(next -> client.setup().declareIfLazy(next.queue()));
            isSent = true;
            client.link().transaction(commands);
            outcome = Outcome.DONE;
            client.warnings().onAdded(followUps);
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
