package io.quorumlog.client.queue;

import io.quorumlog.client.streams.DeadLetter;
import io.quorumlog.client.streams.Message;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.PendingJob;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a search knows about a job. Times are in Unix milliseconds. An unknown number is 0, and any other unknown value is null. */
public final class Job {
    private static final byte[] TYPE_FIELD = "job-type".getBytes(StandardCharsets.US_ASCII);

    public final JobState state;

    /** The stream in which the job has its ID: the queue, a schedule, or the dead-letter stream. */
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
    public long failedMs;
    public long dueMs;
    public long runningMs;

    /** Otherwise the run has taken at least {@link #runningMs}. */
    public boolean isRunningTimeExact;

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
        final String deliveries = new String(lastValue, StandardCharsets.US_ASCII);
        job.attempts = deliveries.matches("[0-9]{1,10}") ? Long.parseLong(deliveries) : 0;
        return job;
    }

    public byte @Nullable [] type() {
        for (int at = 0; at < fields.size(); at += 2) {
            if (Arrays.equals(fields.get(at), TYPE_FIELD)) {
                return fields.get(at + 1);
            }
        }
        return null;
    }

    public long addedMs() {
        final MessageId first = Objects.requireNonNullElse(originalId, id);
        return first.isTime() ? first.ms() : 0;
    }

    /** Whether an attempt has failed, but its error was lost or never reported. */
    boolean hasUnknownError() {
        // An attempt that still runs, or that has timed out, has no error.
        final boolean isWithWorker = state == JobState.RUNNING || hasTimedOut();
        return error == null && (state == JobState.DEAD || attempts > (isWithWorker ? 1 : 0));
    }

    /** Whether its worker has neither reported nor renewed the last attempt in time, as after a crash. */
    public boolean hasTimedOut() {
        return pending != null && pending.isAbandoned();
    }
}
