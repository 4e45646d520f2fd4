package io.quorumlog.job;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.stream.JobPlace;
import io.quorumlog.stream.JobRow;
import io.quorumlog.stream.JobRows;
import io.quorumlog.stream.JobSettingRows;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableScan;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Visits all tracked queues, a slice per iteration. It deletes the rows of unknown jobs, and carries out an {@link Eviction}. Each step
 * reads before it changes anything, so it can run again after a wait for the disk.
 */
final class SweepPass {
    private static final int QUEUES_PER_SLICE = 64;
    private static final int ROWS_PER_SLICE = 1024;

    private final Streams streams;
    private final JobRoom room;
    private final SweepTotals previous;
    private final SweepTotals totals = new SweepTotals();
    private final @Nullable Eviction eviction;
    private final long oldBeforeMs;
    private final TableScan queues;

    // Of the queue that was passed last.
    private final TableScan jobs;
    private long fingerprint;
    private long deadJobs;
    private long unfinishedBytes;
    private long endedBytes;
    private long deadJobsToDrop;

    private int rowsLeft;

    SweepPass(
            final RowMap rows,
            final Streams streams,
            final JobRoom room,
            final SweepTotals previous,
            final @Nullable Eviction eviction) {
        this.streams = streams;
        this.room = room;
        this.previous = previous;
        this.eviction = eviction;
        oldBeforeMs = eviction == null ? Eviction.oldBeforeMs(streams) : eviction.oldBeforeMs;
        jobs = new TableScan(rows, JobRows.TYPE);
        queues = new TableScan(rows, JobSettingRows.TYPE);
        queues.start();
    }

    SweepTotals totals() {
        return totals;
    }

    /** Returns whether the pass has ended. */
    boolean runSlice() {
        rowsLeft = ROWS_PER_SLICE;
        for (int i = 0; i < QUEUES_PER_SLICE; i++) {
            if (jobs.isRunning() && queues.findPassed() && !sweepRows(foundQueue())) {
                return false;
            }
            jobs.stop();
            if (!queues.findNext()) {
                return true;
            }
            enter(foundQueue());
        }
        return false;
    }

    private JobQueue foundQueue() {
        return new JobQueue(JobSettingRows.decode(queues.row()), streams);
    }

    private void enter(final JobQueue queue) {
        final long oldOutcomes = queue.outcomesBefore(oldBeforeMs);
        queues.pass();
        final long trimmed = trimOutcomes(oldOutcomes);
        totals.addOutcomes(streams.row().length(), oldOutcomes - trimmed);

        final long number = queue.settings.number();
        final SweepTotals.Swept last = previous.queues.get(number);
        fingerprint = new QueueSurvey(queue).fingerprint();
        deadJobs = 0;
        unfinishedBytes = 0;
        endedBytes = 0;
        deadJobsToDrop = last == null || eviction == null ? 0 : eviction.deadJobsToDrop(last.deadJobs());
        if (last != null && last.fingerprint() == fingerprint && deadJobsToDrop == 0) {
            totals.add(number, last);
        } else {
            jobs.pass(streams.jobs().prefix(number), 0, JobRows.PREFIX_LENGTH);
        }
    }

    private long trimOutcomes(final long old) {
        if (eviction == null) {
            return 0;
        }
        final long count = eviction.outcomesToTrim(streams.row().length(), old);
        if (count == 0 || !streams.operations().trim(count)) {
            return 0;
        }
        eviction.onOutcomesTrimmed(count);
        return count;
    }

    /** Returns whether the queue is done. */
    private boolean sweepRows(final JobQueue queue) {
        if (!room.hasDiskFor(DiskUse.UPDATES)) {
            totals.isComplete = false; // The rest of the disk is for the cleaner.
            return true;
        }
        final QueueSurvey survey = new QueueSurvey(queue);
        while (jobs.findNext()) {
            final JobRow row = JobRows.decode(jobs.row());
            if (row.queue() != queue.settings.number()) {
                break;
            }
            if (!sweep(row, survey) || --rowsLeft == 0 || !streams.work().mayRead()) {
                return false;
            }
        }
        totals.add(queue.settings.number(), new SweepTotals.Swept(fingerprint, deadJobs, unfinishedBytes, endedBytes));
        return true;
    }

    /** Returns false if Raft accepts nothing now. */
    private boolean sweep(final JobRow row, final QueueSurvey survey) {
        final boolean isUnknown = survey.isUnknown(row);
        final boolean isDead = !isUnknown && row.pointer().place() == JobPlace.DEAD;
        final boolean isEvicted =
                isDead && deadJobsToDrop > 0 && isOld(row.pointer().message());
        streams.onTablePruning();
        if (!isUnknown && !isEvicted) {
            jobs.pass();
            count(row);
            return true;
        }
        if (!streams.writer().reserve(JobRows.FORGET_BYTES)) {
            return false;
        }
        streams.jobs().forget(row);
        totals.freedRows++;
        if (isEvicted) {
            deadJobsToDrop--;
            Objects.requireNonNull(eviction).onDeadJobDropped();
        }
        return true;
    }

    private void count(final JobRow row) {
        final JobPlace place = row.pointer().place();
        deadJobs += place == JobPlace.DEAD ? 1 : 0;
        if (place.hasEnded()) {
            endedBytes += JobRows.bytesOf(row);
        } else {
            unfinishedBytes += JobRows.bytesOf(row);
        }
    }

    private boolean isOld(final StreamId id) {
        return id.ms() < oldBeforeMs || streams.groups().isInFuture(id.ms());
    }
}
