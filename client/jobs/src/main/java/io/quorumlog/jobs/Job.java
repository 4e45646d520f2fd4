package io.quorumlog.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.jobs.internal.values.Fields;
import io.quorumlog.jobs.internal.values.Log;
import io.quorumlog.jobs.internal.values.NewJob;
import io.quorumlog.jobs.internal.values.RetryRules;
import io.quorumlog.jobs.internal.values.RunState;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One run of a job. It is thread-safe. */
public final class Job {
    private static final int MAX_PROGRESS_BYTES = 256;

    final RunState state;

    private volatile @Nullable String result;
    private volatile @Nullable String progress;
    private volatile boolean hasSkippedProgress;

    Job(final RunState state) {
        this.state = state;
    }

    /** Returns a job on its first attempt, with which a test can call a handler without a cluster. */
    public static Job of(final Map<String, ?> fields) {
        return of(fields, 1);
    }

    /** Returns the same on another attempt. */
    public static Job of(final Map<String, ?> fields, final int attempt) {
        return new RunState("test", "0-1", Fields.encode(fields), () -> attempt).job;
    }

    /** Returns the same with an answer for {@link #isLastAttempt}, which is otherwise false. */
    public static Job of(final Map<String, ?> fields, final int attempt, final boolean isLastAttempt) {
        final Job job = of(fields, attempt);
        if (isLastAttempt) {
            job.state.queueAttempts = attempt;
        }
        return job;
    }

    /** Returns a job with which a test can call the handler for {@link Worker.Builder#onDead}. */
    public static Job dead(final Map<String, ?> fields, final Death death) {
        return new RunState(death.queue(), death.id(), Fields.encode(fields), () -> 1).asDead(death).job;
    }

    /** Returns how it has died, if it was passed to {@link Worker.Builder#onDead}. Its attempts are then the calls of that handler. */
    public Optional<Death> death() {
        return Optional.ofNullable(state.death);
    }

    /** Returns the name of its queue. */
    public String queue() {
        return state.queue;
    }

    /** Returns its ID in the queue, which all attempts share. A tracked job's equals {@link JobHandle#id}. */
    public String id() {
        return state.id;
    }

    /** Returns a copy of its fields. */
    public Map<String, byte[]> fields() {
        final Map<String, byte[]> fields = new LinkedHashMap<>(state.stored);
        fields.keySet().removeAll(Set.of(Fields.TIME, Fields.KEY));
        fields.replaceAll((name, value) -> value.clone());
        return fields;
    }

    /** Returns a field, or throws a {@link NoSuchElementException}. */
    public byte[] bytes(final String field) {
        final byte[] value = state.stored.get(field);
        if (value == null || field.equals(Fields.TIME) || field.equals(Fields.KEY)) {
            throw new NoSuchElementException(this + " has no field '" + field + "'");
        }
        return value.clone();
    }

    /** Returns a field as UTF-8, or throws a {@link NoSuchElementException}. */
    public String text(final String field) {
        return new String(bytes(field), UTF_8);
    }

    /** Returns a field as UTF-8, if the job has it. */
    public Optional<String> optionalText(final String field) {
        return field.equals(Fields.TIME) || field.equals(Fields.KEY) ? Optional.empty() : state.reserved(field);
    }

    /** Decodes the field {@code data} without a {@link JobType}. If that fails, the queue's retry policy applies, so that a newer worker can get the job. */
    public <T> T decode(final Function<byte[], T> decoder) {
        try {
            return decoder.apply(bytes(Fields.DATA));
        } catch (Throwable thrown) {
            state.decodeError = thrown;
            throw thrown;
        }
    }

    /** Returns the name of its {@link JobType}, which is the field {@code job-type}. */
    public Optional<String> type() {
        return optionalText(Fields.TYPE);
    }

    /** Returns the key under which it was scheduled or submitted. */
    public Optional<String> key() {
        return state.reserved(Fields.KEY);
    }

    /** Returns the time for which it was scheduled. */
    public Optional<Instant> dueAt() {
        return state.reserved(Fields.TIME)
                .filter(time -> time.matches("\\d{13,14}"))
                .map(time -> Instant.ofEpochMilli(Long.parseLong(time)));
    }

    /** Asks the cluster for the number of this attempt, which counts from 1. It is 0 if the job is no longer pending. */
    public int attempt() {
        return state.attempt.getAsInt();
    }

    /** Asks the cluster whether a failure now would be final, by the retry policy or by the queue's attempts. */
    public boolean isLastAttempt() {
        final int number = attempt();
        final RetryRules policy = state.retry;
        return number >= state.queueAttempts || (policy != null && policy.isExhausted(number));
    }

    /** Returns whether the handler should stop. Once it has seen true, it has not finished its job, even if it returns. */
    public boolean isCanceled() {
        return state.stopRequest.notice() != null;
    }

    /** Returns why the handler should stop, if it should. Seeing a reason has the same effect as with {@link #isCanceled}. */
    public Optional<CancelReason> cancelReason() {
        return Optional.ofNullable(state.stopRequest.notice());
    }

    /**
     * Adds a job to a queue if the handler returns. That is atomic with finishing this job, so it happens once even if this one runs twice.
     *
     * @throws JobsException beyond 19,999 follow-ups or 10 MiB
     */
    public void followUp(final String target, final Map<String, ?> fields) {
        add(target, fields, null);
    }

    /** Adds a {@linkplain #followUp follow-up job} that runs after a delay. */
    public void followUpIn(final String target, final Duration delay, final Map<String, ?> fields) {
        add(target, fields, Fields.time(delay));
    }

    private void add(final String target, final Map<String, ?> fields, final @Nullable String time) {
        Objects.requireNonNull(target, "target");
        final NewJob job = state.middleware.send(target, fields, encoded -> new NewJob(target, encoded, time, null));
        if (state.hasEnded) {
            throw new IllegalStateException("the handler of " + this + " has ended, so it can't add a follow-up job");
        }
        state.followUps.add(job);
    }

    /** Returns the follow-up jobs so far, for a test. */
    public List<Job> followUps() {
        return state.followUps.jobs().stream()
                .map(job -> new RunState(job.queue(), "0-1", job.fields(), () -> 1).job)
                .toList();
    }

    /**
     * Sets the result, which is stored if this attempt succeeds. One above 64 KiB is dropped with a warning, and a plain job stores none.
     *
     * @throws IllegalStateException if the handler has ended
     */
    public void setResult(final String text) {
        if (state.hasEnded) {
            throw new IllegalStateException("the handler of " + this + " has ended, so it can't set a result");
        }
        result = Objects.requireNonNull(text, "text");
    }

    /** Does the same with JSON, which Python and JavaScript expect. */
    public <T> void setResult(final T value, final JobCodec<T> codec) {
        setResult(codec.encode(value, "the result"));
    }

    /**
     * Sets this attempt's progress, without blocking. The latest value is sent at most once per second, and before a failure or a
     * postponement. One above 256 bytes is skipped with a warning, and a plain job stores none.
     */
    public void setProgress(final String text) {
        final int bytes = text.getBytes(UTF_8).length;
        if (bytes <= MAX_PROGRESS_BYTES || !state.isTracked()) {
            progress = text;
            state.onProgress.run();
        } else if (!hasSkippedProgress) {
            hasSkippedProgress = true;
            Log.warn("the progress of " + this + " is skipped: it has " + bytes + " bytes, and the limit is "
                    + MAX_PROGRESS_BYTES);
        }
    }

    /** Does the same with JSON. */
    public <T> void setProgress(final T value, final JobCodec<T> codec) {
        setProgress(codec.encode(value, "the progress"));
    }

    /**
     * Asks the cluster for the last progress that any attempt of a tracked job has stored, so that a retry can resume there. It can be
     * older than the work that was done, or missing. A job from {@link #of} returns what was set last.
     */
    public Optional<String> lastProgress() {
        final Supplier<Optional<String>> source = state.storedProgress;
        return source == null ? progress() : source.get();
    }

    /** Decodes the same, or throws an {@link IllegalArgumentException}. */
    public <T> Optional<T> lastProgress(final JobCodec<T> codec) {
        return lastProgress().map(text -> codec.decode(text, "the progress"));
    }

    /** Returns the result that this run has set last, for a test or for middleware. */
    public Optional<String> result() {
        return Optional.ofNullable(result);
    }

    /** Returns the progress that this run has set last, for a test or for middleware. */
    public Optional<String> progress() {
        return Optional.ofNullable(progress);
    }

    @Override
    public String toString() {
        return (state.death == null ? "job " : "dead job ") + state.id + " of '" + state.queue + "'";
    }
}
