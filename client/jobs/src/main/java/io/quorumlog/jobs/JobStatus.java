package io.quorumlog.jobs;

import io.quorumlog.jobs.internal.setup.Remedies;
import io.quorumlog.jobs.internal.tracked.JobRecord;
import io.quorumlog.jobs.internal.tracked.States;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.RunState;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * A job at one moment. It is immutable. It has no getters for a JSON mapper, so copy what a response needs into a record.
 */
public final class JobStatus {
    private final JobQueue queue;
    private final JobRecord found;

    JobStatus(final JobQueue queue, final JobRecord found) {
        if (found.isUntracked) {
            throw Remedies.untracked(queue.name(), found.reference);
        }
        this.queue = queue;
        this.found = found;
    }

    /** Returns the job's ID, which for a plain job is its message's. It is empty if a key has no job. */
    public Optional<String> id() {
        return Optional.ofNullable(found.reference.id());
    }

    /** Returns the job's key, which only a plain job can lack. */
    public Optional<String> key() {
        return Optional.ofNullable(found.reference.key());
    }

    /** Returns the job's state. */
    public JobState state() {
        return found.state;
    }

    /** Returns the name of the job's {@link JobType}, even if its fields were dropped. */
    public Optional<String> type() {
        return state() == JobState.UNKNOWN ? Optional.empty() : storedJob().type();
    }

    /** Returns how many attempts have started. */
    public int attempts() {
        return found.attempts;
    }

    /** Returns an unfinished job's limit of attempts: the queue's, or a lower one that its last failure has reported. */
    public Optional<Integer> maxAttempts() {
        return Optional.ofNullable(found.maxAttempts);
    }

    /** Returns when the latest attempt of a running, retrying, dead or done job has started, unless it has spanned a failover. */
    public Optional<Instant> startedAt() {
        return Optional.ofNullable(found.startedAt);
    }

    /** Returns the name of that attempt's worker, as in {@link JobQueue#workers}. */
    public Optional<String> worker() {
        return Optional.ofNullable(found.worker);
    }

    /** Returns what the running attempt has reported with {@link Job#setProgress}. */
    public Optional<String> progress() {
        return Optional.ofNullable(found.progress);
    }

    /** Decodes the same, or throws an {@link IllegalArgumentException}. */
    public <T> Optional<T> progress(final JobCodec<T> codec) {
        return progress().map(text -> codec.decode(text, "the progress"));
    }

    /** Returns the last progress that any attempt of an unfinished or dead job has stored. */
    public Optional<String> lastProgress() {
        return Optional.ofNullable(found.lastProgress);
    }

    /** Decodes the same, or throws an {@link IllegalArgumentException}. */
    public <T> Optional<T> lastProgress(final JobCodec<T> codec) {
        return lastProgress().map(text -> codec.decode(text, "the progress"));
    }

    /** Returns why a dead or retrying job has failed. A crash leaves no error. {@link JobHandle#failures} has each attempt. */
    public Optional<String> error() {
        return Optional.ofNullable(found.error);
    }

    /** Returns when a tracked job was submitted. */
    public Optional<Instant> submittedAt() {
        return Optional.ofNullable(found.submittedAt);
    }

    /** Returns when a scheduled or retrying job is due. */
    public Optional<Instant> nextRun() {
        return Optional.ofNullable(found.nextRun);
    }

    /** Returns when the job became done, canceled or dead. */
    public Optional<Instant> endedAt() {
        return Optional.ofNullable(found.endedAt);
    }

    /** Returns a handle of this job. A plain job's handle loses it when it moves to another stream. */
    public JobHandle handle() {
        return new JobHandle(queue, found.reference, null);
    }

    /** Returns a copy of the job's fields, or throws like {@link #job}. */
    public Map<String, byte[]> fields() {
        return job().fields();
    }

    /**
     * Returns a read-only job, for {@link Job#text} or {@link JobType#payload}.
     *
     * @throws JobsException if the job is unknown, or its fields were dropped
     */
    public Job job() {
        if (found.areFieldsDropped) {
            throw Errors.of("the fields of " + handle()
                    + " were dropped, because they exceed 64 KiB, the cluster lacked room, or an operator deleted it");
        }
        return storedJob();
    }

    private Job storedJob() {
        final Map<String, byte[]> fields = requireFull();
        final Job job = new RunState(queue.name(), id().orElseThrow(), fields, this::attempts).job;
        job.state.hasEnded = true;
        job.state.storedProgress = this::lastProgress;
        return job;
    }

    private Map<String, byte[]> requireFull() {
        if (state() == JobState.UNKNOWN) {
            throw Errors.of(this + ", so it has no fields");
        }
        if (found.fields == null) {
            throw Errors.of("the status of a timeout has no type, fields or result; call handle.status()");
        }
        return found.fields;
    }

    /**
     * Returns what the handler has passed to {@link Job#setResult}. From Python or JavaScript, that is JSON.
     *
     * @throws JobNotDoneException unless the job is done
     * @throws JobsException if no result was set, or it was dropped
     */
    public String result() {
        if (state() != JobState.DONE) {
            throw new JobNotDoneException(this);
        }
        requireFull();
        if (found.isResultDropped) {
            throw Errors.of(this + ", but its result was dropped, because it exceeds 64 KiB or the cluster"
                    + " lacked room; store large results elsewhere");
        }
        if (found.result == null) {
            throw Errors.of(this + ", but has no result; its handler must call job.setResult");
        }
        return found.result;
    }

    /** Decodes the same, or throws an {@link IllegalArgumentException}. */
    public <T> T result(final JobCodec<T> codec) {
        return codec.decode(result(), "the result");
    }

    @Override
    public String toString() {
        return handle() + " is " + States.word(state());
    }
}
