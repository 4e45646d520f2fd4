package io.quorumlog.replica;

import io.quorumlog.raft.Raft;
import io.quorumlog.session.Sessions;
import io.quorumlog.space.Capacity;
import io.quorumlog.space.CleaningPolicy;
import io.quorumlog.space.DiskAdmission;
import io.quorumlog.space.MemberCapacity;
import io.quorumlog.space.Retention;
import io.quorumlog.space.RetentionWarnings;
import io.quorumlog.space.TrimmedFiles;
import io.quorumlog.stream.cleaner.Cleaner;
import io.quorumlog.table.BackgroundTask;
import io.quorumlog.table.Checkpointer;
import io.quorumlog.table.ReadingTask;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** Runs the jobs that free disk space in the order in which they depend on each other, and passes signals between them. */
@NullMarked
record SpaceReclaimer(
        Raft raft,
        Sessions sessions,
        LongSupplier wallMs,
        ReadingTask sweeper,
        ReadingTask moving,
        ReadingTask planning,
        Cleaner cleaner,
        CleaningPolicy cleaning,
        DiskAdmission admission,
        MemberCapacity capacity,
        Checkpointer checkpointer,
        Retention retention,
        TrimmedFiles trimmedFiles,
        RetentionWarnings warnings)
        implements BackgroundTask {
    private static final long AMPLE_BYTES = 1L << 30;

    @Override
    public void onIteration(final long nowNs) {
        sweeper.onIteration(nowNs);
        moving.onIteration(nowNs);
        checkpointer.onIteration(nowNs);
        if (retention.onIteration(raft, nowNs, wallMs.getAsLong())) {
            trimmedFiles.onIteration(raft, sessions, capacity, nowNs);
            warnings.onIteration(nowNs);
            planning.onIteration(nowNs);
            admission.onCheck(nowNs);
            if (retention.disks().isAnyNearlyFull() || (capacity.hasStreams() && needsSpaceSoon())) {
                checkpointer.hurry();
            }
        } else if (cleaning.isBehind() || planning.isDue()) {
            planning.onIteration(nowNs);
        }
    }

    @Override
    public long deadlineNs(final long nowNs) {
        return (cleaner.isBusy() && !moving.isWaiting())
                        || (cleaning.isBehind() && !planning.isWaiting())
                        || planning.isDue()
                        || checkpointer.isBusy()
                ? nowNs
                : Math.min(sweeper.deadlineNs(nowNs), retention.deadlineNs());
    }

    /** A large disk can be low for months. Without a trim, more checkpoints would only slow writes down and fill it faster. */
    private boolean needsSpaceSoon() {
        final Capacity low = capacity.lowMember();
        return low != null && (checkpointer.holdsTrimmedEntries() || low.freeBytes < AMPLE_BYTES);
    }
}
