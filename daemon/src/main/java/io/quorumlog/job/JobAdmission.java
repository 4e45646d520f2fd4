package io.quorumlog.job;

import io.quorumlog.job.JobWriteCommand.Step;
import io.quorumlog.request.Call;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Outcome;
import io.quorumlog.status.JobFigures;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.TableRoom;
import io.quorumlog.table.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether one request may add a job to a queue. Once the share of tracked jobs is full, a queue may use the reserve if it has few
 * unfinished jobs, or if it gives up its oldest outcome. So one queue's backlog does not stop the queues whose workers keep up.
 *
 * <p>The outcome is trimmed in the batch that adds the job, so no other queue can take that room.
 */
final class JobAdmission {
    private static final String FINISH_JOBS = "finish or cancel jobs in the queues that have the most";

    private final JobQueue queue;
    private final Streams streams;
    private final JobRoom room;
    private final JobSweeper sweeper;
    private final Call call;

    JobAdmission(final JobQueue queue, final JobRoom room, final JobSweeper sweeper, final Call call) {
        this.queue = queue;
        this.room = room;
        this.sweeper = sweeper;
        this.call = call;
        streams = queue.streams;
    }

    /** Returns null if the queue's schedule has room for another job. */
    @Nullable
    Step checkSchedule() {
        if (!queue.select(JobStream.SCHEDULED) || room.hasForDelayedJob()) {
            return null;
        }
        // Ended jobs can make room in the table, but not under the limit on scheduled messages.
        if (!streams.room().has(TableRoom.Use.SCHEDULED_MESSAGE)) {
            return awaitRoomOrRefuse(JobStream.SCHEDULED, tableError(), false);
        }
        return refuse(
                JobStream.SCHEDULED,
                shareError(
                        "scheduled messages and delayed tracked jobs",
                        "; cancel some in the schedules that have the most"));
    }

    /** Whether the queue may add a row without giving one up. */
    boolean hasRoomForRow() {
        return hasTable() && (room.hasShareLeft() || (room.hasReserveLeft() && isSmall()));
    }

    private boolean hasTable() {
        return queue.select(JobStream.QUEUE) && streams.room().has(TableRoom.Use.TRACKED_JOB);
    }

    /**
     * No row counts a queue's unfinished jobs, so two estimates decide, of which one must be low enough. The first also counts the jobs
     * that have ended since the last sweep, and the second also counts plain jobs.
     */
    private boolean isSmall() {
        queue.select(JobStream.QUEUE);
        final long bytes = streams.room().bytesOfStream(RowKind.TRACKED_JOB)
                - sweeper.totals().endedBytesOf(queue.settings.number());
        return bytes < room.smallQueueBytes() || queue.unfinishedMessages() < room.smallQueueJobs();
    }

    /** Whether a new job may take the place of the queue's oldest outcome. That is the last resort, after the sweeper has found no room. */
    boolean mayReplaceOutcome() {
        return !sweeper.mayFindRoom(call.arrivedNs()) && room.hasForReplacement() && hasOldOutcome();
    }

    private boolean hasOldOutcome() {
        return queue.outcomesBefore(Eviction.oldBeforeMs(streams)) > 0;
    }

    /** An upper bound on what {@link #trimOldestOutcome} writes. */
    int trimBytes() {
        queue.select(JobStream.OUTCOME);
        return streams.writer().changeBytes();
    }

    /** The caller has reserved {@link #trimBytes}. The outcome's row stays until the next sweep, because only its message names it. */
    void trimOldestOutcome() {
        queue.select(JobStream.OUTCOME);
        streams.writer().trim(1);
        streams.writer().store();
        room.onDropped(JobFigures.Drop.OLD_OUTCOME, 1);
    }

    /** For a job that has found no room for its row. */
    Step awaitRowOrRefuse() {
        final boolean isSmall = isSmall();
        return awaitRoomOrRefuse(JobStream.QUEUE, rowError(isSmall), isSmall || hasOldOutcome());
    }

    private String rowError(final boolean isSmall) {
        if (!hasTable()) {
            return tableError();
        }
        final long unfinishedBytes = streams.jobs().bytes() - sweeper.totals().endedBytes;
        if (!room.isFilledBy(unfinishedBytes, isSmall)) {
            return shareError(
                    "tracked jobs",
                    ", and those that have ended in the last ten seconds can't be evicted yet; submit more slowly");
        }
        if (isSmall) {
            return shareError(
                    "the unfinished tracked jobs of other queues",
                    ", and the reserve for small queues; " + FINISH_JOBS);
        }
        return shareError(
                "unfinished tracked jobs",
                ", and this queue has too many to use the reserve for small queues; " + FINISH_JOBS);
    }

    private String shareError(final String what, final String detailAndRemedy) {
        return Errors.REDIS_OOM + what + " have filled their share of table-bytes=" + streams.tableLimitText()
                + detailAndRemedy + ", or raise the setting on all members";
    }

    private String tableError() {
        return Errors.REDIS_OOM + "table-bytes=" + streams.tableLimitText()
                + " is too full for more tracked jobs in this queue; delete unused streams and groups, " + FINISH_JOBS
                + ", or raise the setting on all members";
    }

    private Step awaitRoomOrRefuse(final JobStream stream, final String error, final boolean mayUseReserve) {
        return result -> sweeper.makeRoom(call.arrivedNs(), mayUseReserve)
                ? result.outcome(Outcome.POLL_TABLE)
                : refuse(stream, error).run(result);
    }

    private Step refuse(final JobStream stream, final String error) {
        return result -> {
            queue.select(stream);
            streams.room()
                    .warn(stream == JobStream.QUEUE ? TableRoom.Use.TRACKED_JOB : TableRoom.Use.SCHEDULED_MESSAGE);
            return result.error(error);
        };
    }
}
