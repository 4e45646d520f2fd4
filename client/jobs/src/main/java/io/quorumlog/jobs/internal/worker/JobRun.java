package io.quorumlog.jobs.internal.worker;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.quorumlog.client.internal.Retries;
import io.quorumlog.jobs.CancelReason;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobFailure;
import io.quorumlog.jobs.JobResult;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.Outcome;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.tracked.History;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.JobReference;
import io.quorumlog.jobs.internal.values.Log;
import io.quorumlog.jobs.internal.values.NewJob;
import io.quorumlog.jobs.internal.values.RunState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Calls the handler for one job, and decides what the worker reports. Nothing that a handler throws gets past it. */
public sealed class JobRun permits DeadJobRun {
    final Job job;
    final HeldJob held;

    private final Receiver receiver;
    private final ClientParts client;
    private final @Nullable Consumer<JobResult> listener;

    private Outcome outcome = Outcome.FAILED;
    private @Nullable Throwable error;
    private @Nullable CancelReason cancellation;
    private @Nullable Completion completion;
    private boolean isOverdue;
    private Duration duration = Duration.ZERO;
    private Set<String> targets = Set.of();

    /** Whether a transaction with its follow-ups got no reply, and no later one has succeeded. */
    private boolean mayBeStored;

    /** Whether its follow-ups are stored, may be stored, or are in flight. Closing reads it from another thread. */
    private volatile boolean countsAsStored;

    /** What closing has announced in the run's place. This object's lock guards it. */
    private Confirmation.@Nullable Answer answerAtClosing;

    /** Until the outcome is known, it is a failure, in case the JVM runs out of memory. */
    private @Nullable Report report = Report.FAIL;

    public JobRun(
            final HeldJob held,
            final Receiver receiver,
            final ClientParts client,
            final @Nullable Consumer<JobResult> listener) {
        this(held, receiver, client, listener, newJob(held, receiver, client));
    }

    public JobRun(
            final HeldJob held,
            final Receiver receiver,
            final ClientParts client,
            final @Nullable Consumer<JobResult> listener,
            final Job job) {
        this.held = held;
        this.receiver = receiver;
        this.client = client;
        this.listener = listener;
        this.job = job;
        RunState.of(job).storedProgress = this::readLastProgress;
    }

    /** A dead job keeps the progress of its last attempt. */
    private Optional<String> readLastProgress() {
        if (!JobReference.isId(job.id())) {
            return Optional.empty();
        }
        final Link link = client.link();
        return link.forWorker(
                () -> link.retry(() -> new History(link, client.setup(), job.queue()).lastProgress(job.id())));
    }

    private static Job newJob(final HeldJob held, final Receiver receiver, final ClientParts client) {
        return new RunState(held.id.queue(), held.jobId, held.fields, () -> receiver.attempt(held), client.middleware())
                .job;
    }

    /** If the job's follow-ups must wait, the run joins the deferred runs, which end it later. */
    void run(final Dispatcher dispatcher, final DeferredRuns deferredRuns) {
        boolean isDeferred = false;
        try {
            callHandler(dispatcher);
            if (error != null) {
                fail(error, cancellation);
            } else if (RunState.of(job).followUps.isEmpty()) {
                outcome = Outcome.DONE;
                report = RunState.of(job).isTracked() ? Report.of(completion()) : Report.COMPLETE;
            } else {
                isDeferred = !finishWithFollowUps(deferredRuns);
            }
        } catch (Throwable thrown) {
            Log.failure(WARNING, "could not process the result of " + job, thrown);
        } finally {
            if (!isDeferred) {
                end(Runnable::run);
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
        try {
            dispatch(dispatcher);
        } catch (Throwable thrown) {
            error = thrown;
        }
        cancellation = receiver.ledger.leaveHandler(held);
        isOverdue = held.isOverdue;
        duration = Link.since(startNs);
    }

    /** Passes the report to the ledger. The announcer then waits for the cluster's answer, and calls the listener. */
    void end(final Executor announcer) {
        final Ledger ledger = receiver.ledger;
        final Announcement announcement;
        try {
            announcement = takeAnnouncement(new JobResult(job, outcome, duration, Optional.ofNullable(error)));
            if (report == null) {
                announcement.make(mayBeStored ? Confirmation.Answer.UNKNOWN : Confirmation.Answer.CONFIRMED);
            } else if (report.kind() != Report.Kind.COMPLETE) {
                held.awaitProgress.run();
                keepProgress();
            }
        } catch (Throwable thrown) {
            ledger.endRun(held, report, null);
            throw thrown;
        }
        if (report != null && announcement.isNeeded()) {
            announcement.confirmation.isUncertain = mayBeStored;
            ledger.endRun(held, report, announcement.confirmation);
            announcer.execute(() -> announcement.makeWhenAnswered(ledger));
        } else {
            ledger.endRun(held, report, null);
        }
    }

    /** The next attempt can resume from it, so the report must not overtake it. */
    private void keepProgress() {
        if (RunState.of(job).isTracked()) {
            held.finalProgress = job.progress().orElse(null);
        }
    }

    /** The run and the end of closing can both ask, and only the first calls the listener. */
    private synchronized Announcement takeAnnouncement(final JobResult result) {
        held.announceUnconfirmed = null;
        final boolean isFirst = answerAtClosing == null;
        return new Announcement(result, isFirst && !isOverdue ? listener : null, isFirst && cancellation != null);
    }

    /** Closing has ended, and the run's own thread may wait for the cluster for much longer. */
    private synchronized void announceUnconfirmed() {
        if (held.announceUnconfirmed == null) {
            return;
        }
        final Announcement announcement =
                takeAnnouncement(new JobResult(job, Outcome.DONE, duration, Optional.empty()));
        answerAtClosing = countsAsStored ? Confirmation.Answer.UNKNOWN : Confirmation.Answer.LOST;
        announcement.confirmation.settle(answerAtClosing);
        receiver.ledger.onAnnouncing(announcement.confirmation);
        HandlerThreads.create(() -> announcement.makeWhenAnswered(receiver.ledger))
                .start();
    }

    /** Fails the job's delivery from another thread, while the handler hangs. Only the run's first failure is announced. */
    synchronized void failAsHung() {
        final Ledger ledger = receiver.ledger;
        final Throwable timeout = new TimeoutException(Ending.TIME_LIMIT_PREFIX + "the handler has not stopped");
        // The place where the handler hangs is what its author needs to see.
        Optional.ofNullable(held.thread).map(Thread::getStackTrace).ifPresent(timeout::setStackTrace);
        final Ending ending = Ending.ofHang(job, timeout);
        final Report failure = reportOfFailure(Objects.requireNonNull(ending.report()), timeout);
        keepProgress();
        if (held.isOverdue) {
            if (ledger.failAsHung(held, failure, null)) {
                Log.warn(job + " was delivered again, and fails because its earlier handler has not stopped");
            }
            return;
        }
        final JobResult result = new JobResult(job, ending.outcome(), Link.since(held.startedNs), Optional.of(timeout));
        final Announcement announcement = new Announcement(result, listener, /* logsFate= */ false);
        if (ledger.failAsHung(held, failure, announcement.confirmation)) {
            HandlerThreads.create(() -> announcement.makeWhenAnswered(ledger)).start();
        }
    }

    private void fail(final Throwable cause, final @Nullable CancelReason cancellation) {
        error = cause;
        // The worker has already reported the failure of an overdue run.
        final Ending ending = Ending.of(job, cause, isOverdue ? CancelReason.LOST : cancellation);
        final Report usual = ending.report();
        outcome = ending.outcome();
        report = usual == null ? null : reportOfFailure(usual, cause);
        if (outcome == Outcome.POSTPONED) {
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
        held.announceUnconfirmed = this::announceUnconfirmed;
        try {
            for (int failures = 0; !receiver.hasEnded(); failures++) {
                try {
                    storeFollowUps();
                    return true;
                } catch (JobsException e) {
                    if (e.kind() == JobsException.Kind.FULL || Errors.hasCode(e, "TRYAGAIN")) {
                        defer();
                        deferredRuns.onRefused(this, e);
                        return false;
                    }
                    receiver.outages.onFailure(e);
                    Retries.SPARING.pause(failures);
                }
            }
            outcome = mayBeStored ? Outcome.DONE : Outcome.LOST;
            return true;
        } finally {
            receiver.outages.onSuccess();
        }
    }

    private void defer() {
        targets = RunState.of(job).followUps.jobs().stream().map(NewJob::stream).collect(Collectors.toSet());
        final long ownBytes =
                held.fields.values().stream().mapToLong(value -> value.length).sum();
        receiver.ledger.defer(held, ownBytes + RunState.of(job).followUps.bytes());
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
        client.link().runForWorker(this::sendTransaction);
    }

    /** Returns false if the run was announced as lost, because its follow-ups must then not be stored. */
    private synchronized boolean beginTransaction() {
        countsAsStored = answerAtClosing != Confirmation.Answer.LOST;
        return countsAsStored;
    }

    private void sendTransaction() {
        final List<NewJob> followUps = RunState.of(job).followUps.jobs();
        final List<List<Object>> commands = new ArrayList<>();
        commands.add(completion().command(receiver.policyOf(held), held.id.id(), held.consumer));
        followUps.forEach(next -> commands.add(next.command()));
        boolean isSent = false;
        try {
            followUps.forEach(next -> client.setup().declareIfLazy(next.queue()));
            if (!beginTransaction()) {
                return;
            }
            isSent = true;
            client.link().transaction(commands);
            outcome = Outcome.DONE;
            mayBeStored = false;
            client.warnings().onAdded(followUps);
        } catch (JobsException e) {
            if (Errors.isRetriable(e)) {
                mayBeStored |= isSent && Errors.isUncertain(e);
                countsAsStored = mayBeStored;
                throw e;
            }
            if (Errors.hasCode(e, "CONFLICT") || e.kind() == JobsException.Kind.CLOSED) {
                outcome = mayBeStored ? Outcome.DONE : Outcome.LOST;
            } else if (isSent && completion().adaptTo(e)) {
                sendTransaction();
            } else {
                fail(e, null);
            }
        }
    }
}
