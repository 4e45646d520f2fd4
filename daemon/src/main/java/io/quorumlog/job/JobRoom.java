package io.quorumlog.job;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.status.JobFigures;
import io.quorumlog.stream.JobRows;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.TableRoom;
import io.quorumlog.table.StagedBatch;
import io.quorumlog.table.TableShare;
import java.util.EnumMap;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/** How much of the table and the disks tracked jobs may take, and what they have lost to those limits. */
final class JobRoom {
    /** Outcomes are evicted this long before the disks refuse messages, because the cleaner must free their space first. */
    private static final int DISK_MARGIN_BYTES = 64 << 20;

    /** A queue is small if it has less than a limit divided by this. */
    private static final int SMALL_QUEUE_DIVISOR = 64;

    private final Streams streams;
    private final StagedBatch staged;
    private final TrackedJobs.Disks disks;
    private final Map<JobFigures.Drop, Long> dropped = new EnumMap<>(JobFigures.Drop.class);

    JobRoom(final Streams streams, final StagedBatch staged, final TrackedJobs.Disks disks) {
        this.streams = streams;
        this.staged = staged;
        this.disks = disks;
    }

    private long shareBytes() {
        return streams.maxTableBytes() / 4;
    }

    /** What outcomes keep of the share, what dead jobs keep, and what small queues get beyond it. */
    private long reserveBytes() {
        return shareBytes() / 16;
    }

    long reserveJobs() {
        return reserveBytes() / JobRows.ROW_BYTES;
    }

    /** A queue is small if its unfinished jobs take less. */
    long smallQueueBytes() {
        return shareBytes() / SMALL_QUEUE_DIVISOR;
    }

    long smallQueueJobs() {
        return smallQueueBytes() / JobRows.ROW_BYTES;
    }

    boolean hasShareLeft() {
        return streams.jobs().bytes() < shareBytes();
    }

    boolean hasReserveLeft() {
        return streams.jobs().bytes() < shareBytes() + reserveBytes();
    }

    /** The rows of replaced outcomes stay until the next sweep. They must leave some of the reserve and of the table to small queues. */
    boolean hasForReplacement() {
        return streams.jobs().bytes() < shareBytes() + reserveBytes() / 4 * 3
                && TableShare.least(streams.tableBytes(), streams.maxTableBytes()) > 0;
    }

    /** Ended jobs must leave half of the reserve free, or one small queue's results would keep out all other small queues. */
    private long endedJobsLimitBytes() {
        return shareBytes() + reserveBytes() / 2;
    }

    /** How many ended jobs are beyond that limit; negative while there is room under it. */
    long excessJobs() {
        return (streams.jobs().bytes() - endedJobsLimitBytes()) / JobRows.ROW_BYTES;
    }

    /** Whether unfinished jobs of this size may leave a queue no room, even after the sweeper has evicted all that it should. */
    boolean isFilledBy(final long unfinishedBytes, final boolean isSmallQueue) {
        return unfinishedBytes >= (isSmallQueue ? endedJobsLimitBytes() : backlogLimitBytes());
    }

    /** The part of the share that outcomes and dead jobs always leave to unfinished ones. */
    private long backlogLimitBytes() {
        return shareBytes() - 2 * reserveBytes();
    }

    /** Whether the selected schedule may take another tracked job. Large ones leave an eighth of the limit to plain messages. */
    boolean hasForDelayedJob() {
        final ScheduleRows schedule = streams.schedules();
        final long limit = delayedJobsLimit();
        final boolean isSmall = streams.row().length() * ScheduleRows.KEYED_WEIGHT < limit / SMALL_QUEUE_DIVISOR;
        return (schedule.used() < limit || isSmall)
                && !schedule.isAtLimit()
                && streams.room().has(TableRoom.Use.SCHEDULED_MESSAGE);
    }

    private long delayedJobsLimit() {
        return streams.schedules().limit() - streams.schedules().limit() / 8;
    }

    boolean hasForProgress() {
        return hasShareLeft()
                && TableShare.isUnlimited(streams.tableBytes(), streams.maxTableBytes())
                && hasDiskFor(DiskUse.MESSAGES);
    }

    boolean hasDiskFor(final DiskUse use) {
        return !disks.areFull(use, 0);
    }

    /** Whether ended jobs should be evicted from the table. */
    boolean isTableLow() {
        return streams.jobs().bytes() >= shareBytes() / 8 * 7
                || streams.tableBytes() >= streams.maxTableBytes() / 4 * 3;
    }

    /** Whether outcomes should be evicted from the disks. */
    boolean isDiskLow() {
        return disks.areFull(DiskUse.MESSAGES, DISK_MARGIN_BYTES);
    }

    void onDropped(final JobFigures.Drop what, final long count) {
        staged.unlessDiscarded(() -> dropped.merge(what, count, Long::sum));
    }

    /** @param unfinishedBytes empty if they have not been counted */
    JobFigures figures(final OptionalLong unfinishedBytes) {
        final OptionalDouble backlog =
                unfinishedBytes.stream().mapToDouble(this::backlogRatio).findAny();
        return new JobFigures(
                streams.jobs().count(), streams.jobs().bytes(), shareBytes(), backlog, new EnumMap<>(dropped));
    }

    /** Delayed jobs have a limit of their own, so the limit that is nearer decides. */
    private double backlogRatio(final long unfinishedBytes) {
        return Math.max(
                (double) unfinishedBytes / backlogLimitBytes(),
                (double) streams.schedules().used() / delayedJobsLimit());
    }
}
