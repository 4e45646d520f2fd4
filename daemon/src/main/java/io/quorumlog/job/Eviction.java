package io.quorumlog.job;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.status.JobFigures;
import io.quorumlog.stream.Streams;

/**
 * Which ended jobs are evicted during one round of the {@link JobSweeper}: first outcomes, and then the rows of dead jobs. Each pass takes
 * a quarter from the queues that have the most. The amounts are fixed at the start, so that the round ends even on a busy cluster.
 */
final class Eviction {
    /** Clients that wait for a job get this long to see how it has ended. */
    private static final long LEAST_AGE_MS = 10_000;

    private final JobRoom room;
    final long oldBeforeMs;
    private long outcomesLeft;
    private long deadJobsLeft;
    private boolean hasRun;
    private boolean hasEvicted;

    // Of the current pass.
    private SweepTotals before;
    private boolean takesDeadJobs;

    Eviction(final SweepTotals found, final Streams streams, final JobRoom room) {
        this.room = room;
        before = found;
        oldBeforeMs = oldBeforeMs(streams);
        // One queue's backlog must not cost all others their last outcomes and dead jobs, unless those keep small
        // queues out.
        final long fitting = Math.max(0, found.outcomes + found.deadJobs - room.excessJobs());
        outcomesLeft = found.outcomes - (room.isDiskLow() ? 0 : kept(fitting, found.deadJobs));
        deadJobsLeft = found.deadJobs - kept(fitting, found.outcomes);
    }

    /** If not all ended jobs fit, each of the two kinds keeps half of what does, and whatever the other kind leaves. */
    private long kept(final long fitting, final long ofOtherKind) {
        return Math.min(room.reserveJobs(), Math.max(fitting / 2, fitting - ofOtherKind));
    }

    static long oldBeforeMs(final Streams streams) {
        return Math.max(0, streams.nowMs() - LEAST_AGE_MS);
    }

    /**
     * Returns whether another pass is needed, and may evict something.
     *
     * @param isUrgent whether a submission waits for room
     */
    boolean planPass(final SweepTotals found, final boolean isUrgent) {
        if (hasRun && !hasEvicted) {
            return false;
        }
        final boolean needsTable = isUrgent || room.isTableLow();
        // A trim frees disk space only later, so one pass must do until messages are refused.
        final boolean needsDisk = hasRun ? !room.hasDiskFor(DiskUse.MESSAGES) : room.isDiskLow();
        before = found;
        hasRun = true;
        hasEvicted = false;
        takesDeadJobs = outcomesLeft <= 0 || found.mostOldOutcomes == 0;
        if (!takesDeadJobs) {
            return needsTable || needsDisk;
        }
        // Recent outcomes can soon be evicted instead.
        return needsTable && deadJobsLeft > 0 && (outcomesLeft <= 0 || isUrgent);
    }

    /** For a queue with this many outcomes, and this many old ones among them. */
    long outcomesToTrim(final long all, final long old) {
        final boolean isChosen = !takesDeadJobs && isAmongLargest(old, before.mostOldOutcomes);
        return isChosen ? Math.min(Math.min(quarter(all), old), outcomesLeft) : 0;
    }

    /** For a queue with this many dead jobs. */
    long deadJobsToDrop(final long all) {
        final boolean isChosen = takesDeadJobs && isAmongLargest(all, before.mostDeadJobs);
        return isChosen ? Math.min(quarter(all), deadJobsLeft) : 0;
    }

    private static boolean isAmongLargest(final long count, final long most) {
        return count > most - quarter(most);
    }

    private static long quarter(final long count) {
        return (count + 3) / 4;
    }

    void onOutcomesTrimmed(final long count) {
        outcomesLeft -= count;
        hasEvicted = true;
        room.onDropped(JobFigures.Drop.OLD_OUTCOME, count);
    }

    void onDeadJobDropped() {
        deadJobsLeft--;
        hasEvicted = true;
        room.onDropped(JobFigures.Drop.DEAD_JOB, 1);
    }
}
