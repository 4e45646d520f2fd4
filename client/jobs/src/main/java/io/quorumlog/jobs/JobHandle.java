package io.quorumlog.jobs;

import io.quorumlog.jobs.JobQueue.Cancellation;
import io.quorumlog.jobs.internal.tracked.JobRecord;
import io.quorumlog.jobs.internal.tracked.JobStore.Action;
import io.quorumlog.jobs.internal.tracked.JobStore.Answer;
import io.quorumlog.jobs.internal.tracked.JobStore.Effect;
import io.quorumlog.jobs.internal.tracked.JobWait;
import io.quorumlog.jobs.internal.tracked.RecurringJobs;
import io.quorumlog.jobs.internal.tracked.States;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.JobReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds, awaits, cancels and retries a job. It is immutable. With a handle from {@link JobQueue#job}, each call looks up the key's latest
 * job, and keeps to that one.
 */
public final class JobHandle {
    /** The result of {@link #retry}. */
    public enum Retrial {
        /** The job is due now. */
        RETRIED,
        /** The job is unknown or in another state, or a recurring job has skipped the run. */
        NOT_FOUND,
        /** A reply was lost, so it is unknown whether the job was retried. */
        UNKNOWN
    }

    private final JobQueue queue;
    private final JobReference reference;
    private final @Nullable Boolean isAdded;

    JobHandle(final JobQueue queue, final JobReference reference, final @Nullable Boolean isAdded) {
        this.queue = queue;
        this.reference = reference;
        this.isAdded = isAdded;
    }

    /**
     * Returns the ID for {@link JobQueue#jobById}, which equals {@link Job#id} in the handler.
     *
     * @throws IllegalStateException if the handle is from {@link JobQueue#job}
     */
    public String id() {
        final String id = reference.id();
        if (id == null) {
            throw new IllegalStateException("the handle of a key has no ID; use status().id()");
        }
        return id;
    }

    /** Returns the job's key, which only a plain job from a listing can lack. */
    public Optional<String> key() {
        return Optional.ofNullable(reference.key());
    }

    /**
     * Returns false if the submission was a duplicate or a replacement, so that this handle names the key's earlier job.
     *
     * @throws IllegalStateException unless the handle is from a submission
     */
    public boolean added() {
        if (isAdded == null) {
            throw new IllegalStateException("only a handle from submit has added(); use status().state()");
        }
        return isAdded;
    }

    /**
     * Reads the job's status. If there is no such job, the state is {@link JobState#UNKNOWN}. For the key of a recurring job, that needs
     * the right {@code read} on the queue's schedule.
     */
    public JobStatus status() {
        final JobRecord job = queue.tracked.find(List.of(reference), true).get(0);
        return new JobStatus(queue, job.isUntracked ? new RecurringJobs(queue.tracked).describe(job) : job);
    }

    /** Lists the job's failed attempts, like {@link JobQueue#failures}. */
    public List<FailedAttempt> failures() {
        final JobReference exact = reference.id() == null ? latest().reference : reference;
        return queue.tracked.store().failures(exact);
    }

    private JobRecord latest() {
        return queue.tracked.find(List.of(reference), false).get(0);
    }

    /**
     * Waits until the job is done, through any outage. Closing the client ends the wait with a {@link JobsException}.
     *
     * @throws JobNotDoneException if the job is dead, canceled or unknown
     */
    public JobStatus await() throws InterruptedException {
        return await(JobWait.FOREVER);
    }

    /**
     * Does the same with a timeout, after which the last poll can take one more second.
     *
     * @throws WaitTimeoutException if the job has not ended by then
     */
    public JobStatus await(final Duration timeout) throws InterruptedException {
        return startWait(timeout).get(this::outcome);
    }

    /**
     * Like {@link #await()}, but takes no thread, and does not keep the JVM alive. Canceling this future ends the wait, and does not
     * affect the job. Canceling one that is derived from it, or a timeout of {@code get}, leaves the wait running.
     */
    public CompletableFuture<JobStatus> awaitAsync() {
        return awaitAsync(JobWait.FOREVER);
    }

    /** Does the same with a timeout, like {@link #await(Duration)}. */
    public CompletableFuture<JobStatus> awaitAsync(final Duration timeout) {
        return startWait(timeout).toFuture(this::outcome);
    }

    private JobWait startWait(final Duration timeout) {
        final JobWait wait = new JobWait(queue.tracked, reference, timeout, System.nanoTime());
        if (reference.isPlain()) {
            wait.fail(Errors.of(this + " is not tracked, so it can't be awaited; add such jobs with submit"));
        } else {
            queue.jobs.poller.add(wait);
        }
        return wait;
    }

    /** The errors are created here, so that they have the caller's stack trace. */
    private JobStatus outcome(final JobWait wait) {
        final JobRecord job = wait.lastAnswer();
        if (job == null || !JobWait.isFinal(job)) {
            final JobStatus last = job == null ? null : new JobStatus(queue, job);
            throw new WaitTimeoutException(wait.describeTimeout(toString(), job), last);
        }
        queue.jobs.warnings.onLookedUp(queue.name(), job.reference);
        final JobStatus status = new JobStatus(queue, job);
        if (job.state != JobState.DONE) {
            throw new JobNotDoneException(status);
        }
        return status;
    }

    /**
     * Cancels the job if it is in one of these states, by default scheduled, ready or retrying. A running job's handler is canceled
     * at its next renewal, and an ended job is deleted. These further states, and plain jobs, need the right {@code manage}. The
     * handle of a key also cancels the key's earlier jobs that are unfinished and in these states.
     *
     * @throws IllegalArgumentException if the key names no job, and is an ID from {@link JobQueue#send}
     * @throws JobRefusedException if that is refused, as for a running job unless that state is named
     */
    public Cancellation cancel(final JobState... states) {
        return switch (change(Action.CANCEL, states)) {
            case CHANGED -> Cancellation.CANCELED;
            case UNCERTAIN -> Cancellation.UNKNOWN;
            default -> Cancellation.NOT_FOUND;
        };
    }

    /**
     * Makes the job due now if it is in one of these states, by default scheduled, retrying or dead. That needs the right {@code manage}.
     * A recurring job gets one additional run, unless its {@link Overlap} skips that.
     *
     * @throws JobRefusedException if that is refused, as for a dead job whose key has an unfinished one
     */
    public Retrial retry(final JobState... states) {
        return switch (change(Action.RETRY, states)) {
            case CHANGED -> Retrial.RETRIED;
            case UNCERTAIN -> Retrial.UNKNOWN;
            default -> Retrial.NOT_FOUND;
        };
    }

    private Effect change(final Action action, final JobState... states) {
        final List<JobState> selected = action.checked(states);
        queue.jobs.directSendListener.run();
        final Answer answer =
                queue.jobs.calls.track(() -> action == Action.CANCEL ? sendCancel(selected) : sendRetry(selected));
        if (answer.effect() == Effect.REFUSED) {
            throw new JobRefusedException(this, answer.reason());
        }
        return answer.effect();
    }

    private Answer sendCancel(final List<JobState> states) {
        if (reference.id() != null) {
            return send(Action.CANCEL, reference, states);
        }
        // A repeat by key could reach the job's successor.
        final JobRecord latest =
                queue.tracked.findSilently(List.of(reference), false).get(0);
        if (latest.isUntracked) {
            return Answer.UNTRACKED;
        }
        if (latest.state == JobState.UNKNOWN) {
            queue.tracked.refusePlainId(Objects.requireNonNull(reference.key()));
        }
        final boolean isFoundByKey = Objects.equals(latest.reference.key(), reference.key());
        return isFoundByKey
                ? queue.tracked.store().cancelWithEarlier(latest.reference, states)
                : send(Action.CANCEL, latest.reference, states);
    }

    private Answer sendRetry(final List<JobState> states) {
        final Answer answer = reference.id() == null ? retryLatest(states) : send(Action.RETRY, reference, states);
        final boolean mayBeRule = answer.equals(reference.isPlain() ? Answer.RECURRING : Answer.UNTRACKED);
        return mayBeRule ? new RecurringJobs(queue.tracked).runNow(reference, states, answer) : answer;
    }

    private Answer retryLatest(final List<JobState> states) {
        final JobRecord latest = latest();
        if (latest.state == JobState.UNKNOWN) {
            return latest.isUntracked ? Answer.UNTRACKED : Answer.declined(States.word(latest.state));
        }
        return send(Action.RETRY, latest.reference, states);
    }

    private Answer send(final Action action, final JobReference exact, final List<JobState> states) {
        final List<Answer> answers = new ArrayList<>();
        queue.tracked.store().change(action, List.of(exact), states, answers::add);
        return answers.get(0);
    }

    @Override
    public String toString() {
        return "job " + reference.text() + " of '" + queue.name() + "'";
    }
}
