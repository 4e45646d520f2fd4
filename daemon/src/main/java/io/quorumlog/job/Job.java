package io.quorumlog.job;

import io.quorumlog.stream.JobId;
import io.quorumlog.stream.JobRow;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.index.StreamId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What {@link JobQueue} has found. It is valid until the table changes.
 *
 * @param attempts of a job in the queue's own stream; otherwise 0
 * @param row null for a plain job
 * @param due the time of a scheduled job, if that is known
 */
record Job(
        JobState state,
        StreamId message,
        long attempts,
        @Nullable JobRow row,
        ScheduleRows.@Nullable Entry due) {
    static final Job UNKNOWN = new Job(JobState.UNKNOWN, new StreamId(), 0, null, null);
    static final Job UNTRACKED = new Job(JobState.UNTRACKED, new StreamId(), 0, null, null);

    /** A serial is the time of the submission in milliseconds, multiplied by this. */
    static final int SERIALS_PER_MS = 1000;

    /** Only for a tracked job. */
    JobId id() {
        return Objects.requireNonNull(row).id();
    }

    JobStream stream() {
        return state.stream();
    }

    String position() {
        return stream().text + ":" + message;
    }

    boolean isRecurring() {
        return due != null && due.series() != null;
    }
}
