package io.quorumlog.job;

import io.quorumlog.command.stream.Replacement;
import io.quorumlog.request.Errors;
import io.quorumlog.stream.JobId;
import io.quorumlog.stream.JobPlace;
import io.quorumlog.stream.JobRow;
import io.quorumlog.stream.JobRows;
import io.quorumlog.stream.Removal;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.queue.ScheduledTime;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The change of a submission: it adds a message, removes the one that it replaces, points the row at the new one, and marks the jobs
 * that it passes over.
 *
 * @param time null if the job is ready at once
 */
record NewJob(
        JobQueue queue,
        JobId id,
        JobMessage message,
        @Nullable ScheduledTime time,
        @Nullable Withdrawal replaced,
        Predecessors passedOver) {
    private JobPlace place() {
        return time == null ? JobPlace.QUEUE : JobPlace.SCHEDULED;
    }

    private JobStream stream() {
        return JobStream.of(place());
    }

    private boolean replacesIn(final JobStream stream) {
        return replaced != null && replaced.job.stream() == stream;
    }

    boolean growsSchedule() {
        return time != null && !replacesIn(JobStream.SCHEDULED);
    }

    /** Why it can't be stored, even if there is room; null if it can. */
    @Nullable
    String error() {
        // A retrying job has run already, so its replacement promises nothing about other groups.
        if (replaced != null && replaced.job.state() == JobState.READY && queue.isShared()) {
            return "ERR shared: a ready job can't be replaced, because another group of its stream may have run it";
        }
        final Streams streams = queue.streams;
        final String noSchedule = time == null ? null : queue.scheduleError();
        if (noSchedule != null) {
            return streams.schedules().areKeysSuspended() ? Replacement.KEYS_SUSPENDED.text() : noSchedule;
        }
        queue.select(stream());
        // A message contains its stream's name, so a delayed one may grow when it moves.
        final int length = message.length()
                + Math.max(0, queue.settings.queue().capacity() - streams.row().nameLength());
        if (length > streams.writer().maxMessageBytes()) {
            return "TOOBIG the job takes " + length + " bytes with its key and framing, but max-entry-bytes allows "
                    + streams.writer().maxMessageBytes();
        }
        return streams.nextId() == null ? Errors.NO_ID_LEFT : null;
    }

    /** Also reserves other effects in its batch. Returns false if Raft accepts nothing now. */
    boolean store(final int otherBytes) {
        final Streams streams = queue.streams;
        queue.select(stream());
        final StreamId messageId = Objects.requireNonNull(streams.nextId());
        final int bytes = JobRows.PUT_LATEST_BYTES
                + ScheduleRows.CHANGE_BYTES
                + (replaced == null ? 0 : replaced.bytes)
                + passedOver.bytes();
        final Removal inSameStream = replaced != null && replacesIn(stream()) ? replaced.removal : null;
        if (!message.append(messageId, bytes + otherBytes, inSameStream)) {
            return false;
        }
        if (time != null) {
            addToSchedule(time, messageId);
        }
        final JobRow.Pointer pointer = new JobRow.Pointer(place(), streams.row().number, messageId);
        streams.jobs().putLatest(new JobRow(queue.settings.number(), id, true, pointer, null));
        if (replaced != null && inSameStream == null) {
            replaced.apply();
        }
        passedOver.mark();
        return true;
    }

    private void addToSchedule(final ScheduledTime due, final StreamId messageId) {
        final Streams streams = queue.streams;
        streams.schedules().load();
        streams.schedules().addNew(due.entry(messageId, id.key(), streams.nowMs()));
        if (due.isDistant(streams.nowMs())) {
            streams.scheduleWarnings().onDistantTime(due.ms());
        }
    }
}
