package io.quorumlog.job;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.status.JobFigures;
import io.quorumlog.stream.JobId;
import io.quorumlog.stream.JobPlace;
import io.quorumlog.stream.JobRow;
import io.quorumlog.stream.JobRows;
import io.quorumlog.stream.PolicyRows;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.index.FieldCursor;
import io.quorumlog.stream.index.MessageFields;
import io.quorumlog.stream.index.StreamId;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The message that a done or canceled job leaves. It keeps what there is room for, because a job must always be able to end. */
final class JobOutcome {
    private static final UnsafeBuffer STATE = MessageFields.word("job-state");
    private static final UnsafeBuffer ATTEMPTS = MessageFields.word("job-attempts");
    private static final UnsafeBuffer RESULT = MessageFields.word("job-result");
    private static final UnsafeBuffer RESULT_DROPPED = MessageFields.word("job-result-dropped");
    private static final UnsafeBuffer FIELDS_DROPPED = MessageFields.word("job-fields-dropped");

    /** A result up to this size is kept even while the disks refuse messages. */
    private static final int SMALL_RESULT_BYTES = 1024;

    /** Covers the result's name and framing, and the marker for dropped fields. */
    private static final int FRAMING_BYTES = 80;

    /** With that, it covers the fields of {@link JobHistory}. */
    private static final int HISTORY_BYTES = 80 + Groups.MAX_NAME_LENGTH;

    private final JobQueue queue;
    private final Streams streams;
    private final JobRoom room;
    private final JobRow row;
    private final JobPlace place;
    private final Job job;
    private final JobPayload payload;
    private final JobMessage message;
    private final Set<JobFigures.Drop> drops = EnumSet.noneOf(JobFigures.Drop.class);

    /** Reads the message of an unfinished tracked job. The result, if any, must follow, and then the fields. */
    JobOutcome(final Job job, final JobPlace place, final JobQueue queue, final JobRoom room) {
        this.queue = queue;
        this.room = room;
        this.place = place;
        this.job = job;
        streams = queue.streams;
        row = Objects.requireNonNull(job.row());
        payload = new JobPayload(queue.fields(job));
        message = new JobMessage(row.id().serial(), payload.key(), streams);
        message.add(STATE, MessageFields.word(place == JobPlace.DONE ? JobState.DONE.text : JobState.CANCELED.text));
        message.add(ATTEMPTS, job.attempts());
        final DirectBuffer type = payload.type();
        if (type != null) {
            message.add(JobPayload.TYPE_FIELD, type);
        }
    }

    static boolean isOutcome(final DirectBuffer fields) {
        final FieldCursor field = new FieldCursor(fields).skip(2);
        return JobId.claimedBy(fields) != null && field.nextIs(STATE) && field.nextIs(ATTEMPTS);
    }

    /** What an outcome says of its job; null for any other message. */
    static @Nullable JobPlace placeOf(final DirectBuffer fields) {
        final DirectBuffer state = isOutcome(fields) ? MessageFields.value(fields, STATE) : null;
        if (state == null) {
            return null;
        }
        if (state.compareTo(MessageFields.word(JobState.DONE.text)) == 0) {
            return JobPlace.DONE;
        }
        return state.compareTo(MessageFields.word(JobState.CANCELED.text)) == 0 ? JobPlace.CANCELED : null;
    }

    void keepResult(final DirectBuffer result) {
        final boolean hasDisk = result.capacity() <= SMALL_RESULT_BYTES || room.hasDiskFor(DiskUse.MESSAGES);
        if (hasDisk && fits(result.capacity())) {
            message.add(RESULT, result);
        } else {
            dropResult(result.capacity());
        }
    }

    void dropResult(final long size) {
        message.add(RESULT_DROPPED, size);
        drops.add(JobFigures.Drop.RESULT);
    }

    void keepFields() {
        if (payload.hasAllFields() && room.hasDiskFor(DiskUse.MESSAGES) && fits(payload.fieldBytes())) {
            payload.addFieldsTo(message);
        } else if (payload.fieldBytes() > 0) {
            omitFields();
            drops.add(JobFigures.Drop.FIELDS);
        }
    }

    void omitFields() {
        message.add(FIELDS_DROPPED, payload.fieldBytes());
    }

    private boolean fits(final int bytes) {
        queue.select(JobStream.OUTCOME);
        return message.length() + bytes + FRAMING_BYTES <= streams.writer().maxMessageBytes();
    }

    /**
     * Adds it, and points the job's row at it. Returns false if Raft accepts nothing now.
     *
     * @param otherBytes reserved in the same batch, for ending the job
     */
    boolean store(final int otherBytes) {
        return streams.keepingSelection(() -> addToOutcomes(otherBytes));
    }

    private boolean addToOutcomes(final int otherBytes) {
        if (streams.writer().admitsOptionalChange()) {
            addHistory();
        }
        queue.select(JobStream.OUTCOME);
        final StreamId id = streams.nextId();
        if (id == null
                || !room.hasDiskFor(DiskUse.FOLLOW_UPS)
                || message.length() > streams.writer().maxCopyBytes()) {
            return skip(otherBytes);
        }
        // One with messages and without MAXAGE comes from a restore that must not expire them.
        final boolean isNewStream =
                streams.row().length() == 0 && streams.policies().maxAgeMs() == 0;
        if (!message.append(id, otherBytes + JobRows.PUT_BYTES + PolicyRows.EFFECT_BYTES, null)) {
            return false;
        }
        if (isNewStream) {
            streams.policies().put(queue.settings.maxAgeMs());
        }
        streams.jobs().put(row.movedTo(new JobRow.Pointer(place, streams.row().number, id)));
        drops.forEach(drop -> room.onDropped(drop, 1));
        return true;
    }

    /** These fields come last, so that they never displace a result. */
    private void addHistory() {
        final JobHistory history = new JobHistory(job, queue);
        final boolean hasFailures = history.hasFailures();
        final JobHistory.Attempt attempt = place == JobPlace.DONE ? history.heldAttempt() : null;
        if (!fits(HISTORY_BYTES)) {
            return;
        }
        if (hasFailures) {
            message.add(
                    JobHistory.MESSAGE_FIELD, MessageFields.word(job.message().toString()));
        }
        if (attempt != null && attempt.startedMs() != 0) {
            message.add(JobHistory.STARTED_FIELD, attempt.startedMs());
        }
        if (attempt != null) {
            message.add(JobHistory.WORKER_FIELD, new UnsafeBuffer(attempt.worker()));
        }
    }

    /** The job becomes unknown. */
    private boolean skip(final int otherBytes) {
        if (!streams.writer().reserve(otherBytes + JobRows.FORGET_BYTES)) {
            return false;
        }
        streams.jobs().forget(row);
        room.onDropped(JobFigures.Drop.OUTCOME, 1);
        return true;
    }
}
