package io.quorumlog.job;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.status.JobFigures;
import io.quorumlog.stream.JobRows;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.TableRoom;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.StagedBatch;
import io.quorumlog.table.TableShare;
import java.util.EnumMap;
import java.util.Map;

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

    /** Whether the selected queue may add a row. */
    boolean hasForJob() {
        final long bytes = streams.jobs().bytes();
        final boolean isWithinShare = bytes < shareBytes() || (bytes < shareBytes() + reserveBytes() && isSmallQueue());
        return isWithinShare && streams.room().has(TableRoom.Use.TRACKED_JOB);
    }

    private boolean isSmallQueue() {
        return streams.room().bytesOfStream(RowKind.TRACKED_JOB) < shareBytes() / SMALL_QUEUE_DIVISOR;
    }

    /** Whether the selected schedule may take another tracked job. Large ones leave an eighth of the limit to plain messages. */
    boolean hasForDelayedJob() {
        final ScheduleRows schedule = streams.schedules();
        final long limit = schedule.limit() - schedule.limit() / 8;
        final boolean isSmall = streams.row().length() * ScheduleRows.KEYED_WEIGHT < limit / SMALL_QUEUE_DIVISOR;
        return (schedule.used() < limit || isSmall)
                && !schedule.isAtLimit()
                && streams.room().has(TableRoom.Use.SCHEDULED_MESSAGE);
    }

    boolean hasForProgress() {
        return streams.jobs().bytes() < shareBytes()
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

    JobFigures figures() {
        return new JobFigures(streams.jobs().count(), streams.jobs().bytes(), shareBytes(), new EnumMap<>(dropped));
    }
}
