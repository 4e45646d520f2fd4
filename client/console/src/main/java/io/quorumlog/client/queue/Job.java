package io.quorumlog.client.queue;

import io.quorumlog.client.streams.DeadLetter;
import io.quorumlog.client.streams.JobName;
import io.quorumlog.client.streams.Message;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.PendingJob;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a search knows about a job. Times are in Unix milliseconds. An unknown number is 0, and any other unknown value is null. */
public final class Job {
    private static final byte[] TYPE_FIELD = "job-type".getBytes(StandardCharsets.US_ASCII);
    private static final String OUTCOME_PREFIX = "field:";
    private static final String FAILED_MESSAGE_FIELD = "job-message";

    public final JobState state;

    /** The stream in which the job has its ID: the queue, a schedule, the dead-letter stream, or the outcome stream. */
    public final byte[] stream;

    public final MessageId id;

    /** Without those that a dead letter adds. Empty if the message of a pending job was deleted. */
    public List<byte[]> fields = List.of();

    /** The ID that a dead letter had in the queue. */
    public @Nullable MessageId originalId;

    public @Nullable PendingJob pending;
    public @Nullable String rule;
    public byte @Nullable [] worker;
    public byte @Nullable [] error;
    public long attempts;

    /** The limit that the job's last failure has reported. */
    public long maxAttempts;

    public long failedMs;
    public long dueMs;
    public long runningMs;

    /** Otherwise the run has taken at least {@link #runningMs}. */
    public boolean isRunningTimeExact;

    /** Whether its history ends with a timeout. Only {@link JobHistory#addTimeout} finds that out. */
    boolean hasRecordedTimeout;

    /** Null for a plain job, which also lacks the following values. */
    public @Nullable JobName name;

    public byte @Nullable [] progress;
    public byte @Nullable [] result;
    public long endedMs;
    public long droppedResultBytes;
    public long droppedFieldBytes;

    Job(final JobState state, final byte[] stream, final MessageId id) {
        this.state = state;
        this.stream = stream;
        this.id = id;
    }

    Job(final JobState state, final byte[] stream, final Message message) {
        this(state, stream, message.id());
        fields = message.fields();
    }

    static Job dead(final byte[] stream, final Message message, final DeadLetter letter) {
        final Job job = new Job(JobState.DEAD, stream, message.id());
        job.fields = letter.fields();
        job.originalId = letter.id();
        job.error = letter.reason();
        job.failedMs = message.id().isTime() ? message.id().ms() : 0;
        final byte[] lastValue = message.fields().get(message.fields().size() - 1);
        job.attempts = count(lastValue);
        return job;
    }

    /** The job's fields get the names that they had in the queue. */
    static Job outcome(final JobState state, final byte[] stream, final Message message) {
        final Job job = new Job(state, stream, message.id());
        job.name = JobName.of(message.fields());
        job.endedMs = message.id().ms();
        job.fields = new ArrayList<>();
        for (int at = 0; at < message.fields().size(); at += 2) {
            job.readOutcomeField(message.fields().get(at), message.fields().get(at + 1));
        }
        return job;
    }

    /** The ID that an outcome's job had in the queue; null unless it has failed there. */
    static @Nullable MessageId failedMessageOf(final Message outcome) {
        final byte[] id = valueOf(FAILED_MESSAGE_FIELD.getBytes(StandardCharsets.US_ASCII), outcome.fields());
        return id == null ? null : MessageId.parse(new String(id, StandardCharsets.US_ASCII));
    }

    private void readOutcomeField(final byte[] field, final byte[] value) {
        final String text = new String(field, StandardCharsets.ISO_8859_1);
        switch (text) {
            case "job-state", "job-started", FAILED_MESSAGE_FIELD -> {}
            case "job-worker" -> worker = value;
            case "job-attempts" -> attempts = count(value);
            case "job-result" -> result = value;
            case "job-result-dropped" -> droppedResultBytes = count(value);
            case "job-fields-dropped" -> droppedFieldBytes = count(value);
            default -> {
                final int prefix = text.startsWith(OUTCOME_PREFIX) ? OUTCOME_PREFIX.length() : 0;
                fields.add(Arrays.copyOfRange(field, prefix, field.length));
                fields.add(value);
            }
        }
    }

    private static long count(final byte[] value) {
        final String digits = new String(value, StandardCharsets.US_ASCII);
        return digits.matches("[0-9]{1,10}") ? Long.parseLong(digits) : 0;
    }

    public byte @Nullable [] type() {
        return valueOf(TYPE_FIELD, fields);
    }

    private static byte @Nullable [] valueOf(final byte[] name, final List<byte[]> fields) {
        for (int at = 0; at < fields.size(); at += 2) {
            if (Arrays.equals(fields.get(at), name)) {
                return fields.get(at + 1);
            }
        }
        return null;
    }

    public long addedMs() {
        if (name != null) {
            return name.submittedMs();
        }
        final MessageId first = Objects.requireNonNullElse(originalId, id);
        return first.isTime() ? first.ms() : 0;
    }

    /** Whether an attempt has failed, but its error was lost or never reported. */
    boolean hasUnknownError() {
        // An attempt that still runs, or that has timed out, has no error.
        final boolean isWithWorker = state == JobState.RUNNING || hasTimedOut();
        return error == null && !state.isOutcome() && (state == JobState.DEAD || attempts > (isWithWorker ? 1 : 0));
    }

    /** Whether its worker has neither reported nor renewed the last attempt in time, as after a crash. */
    public boolean hasTimedOut() {
        return hasRecordedTimeout || (pending != null && pending.isAbandoned());
    }
}
