package io.quorumlog.stream.cleaner;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Raft;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamReader;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.BackgroundTask;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.TableScan;
import io.quorumlog.table.WorkBudget;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Makes a leader move live messages out of trimmed files. A pass visits all streams, a slice per iteration, and moves the
 * messages below its target ({@link MessageMover}).
 *
 * <p>The cleaner releases no file. {@link StreamSweeper} finds the oldest live message independently, so a pass that is
 * incomplete, or whose copies another leader has replaced, only delays the deletion.
 */
public final class Cleaner implements BackgroundTask {
    private static final int ROWS_PER_ITERATION = 256;

    /** A pass takes this share of a long backlog, so that files are released on the way, and yet few passes are needed. */
    private static final int BACKLOG_SHARE = 8;

    /** The pause after a pass that has released nothing, for example because its copies were replaced. */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final Raft raft;
    private final ReplicaLog log;

    private final Streams streams;
    private final StreamSweeper sweeper;
    private final BooleanSupplier isAnyDiskLow;
    private final int sliceBytes;
    private final WorkBudget work;
    private final CleanerBudget budget;
    private final MessageMover mover;
    private final TableScan scan;

    private long retryNs = Long.MIN_VALUE;

    // Of the current or last pass.
    private long releasedAtStart;
    private long target;

    public Cleaner(
            final Raft raft,
            final ReplicaLog log,
            final ReplicatedTable table,
            final Proposer proposer,
            final Streams streams,
            final StreamSweeper sweeper,
            final BooleanSupplier isAnyDiskLow,
            final BooleanSupplier isDiskFull) {
        this.raft = raft;
        this.log = log;
        this.streams = streams;
        this.sweeper = sweeper;
        this.isAnyDiskLow = isAnyDiskLow;
        scan = new TableScan(table.rows(), StreamRow.TYPE);
        sliceBytes = 4 * table.limits().checkpointSliceBytes();
        work = new WorkBudget(table.rows(), table.limits().streamSeeks());
        budget = new CleanerBudget(raft, log, streams.writer(), isAnyDiskLow, isDiskFull);
        // Searches in memory do not count: most of them find the nodes of the previous move.
        mover = new MessageMover(proposer, streams, new StreamReader(log, proposer, work, 0));
    }

    /** Lets the messages that are in the log move once without waiting for clients' writes. */
    public void hurry() {
        budget.requestWaiver();
    }

    /** Like {@link #hurry}, even if clients have written nothing since the last time, because they can't. */
    public void unblockClients() {
        budget.renewWaiver();
    }

    /** Says that the entries since {@link #onIteration} are the leader's own, which earn no credit. */
    public void ignoreWrites() {
        budget.takeAppendedBytes();
    }

    @Override
    public void onIteration(final long nowNs) {
        budget.earn(nowNs);
        if (!mayRun()) {
            return;
        }
        if (!scan.isRunning() && !beginPass(nowNs)) {
            return;
        }
        if (isAnyDiskLow.getAsBoolean()) {
            // The originals take space until the pass ends, so there is room for only one file's copies.
            target = Math.min(target, log.endOfClosedFile(log.releasedBefore()));
        }
        if (!visitSlice(nowNs)) {
            retryNs = nowNs + RETRY_NS;
            sweeper.hurry();
        }
    }

    private boolean mayRun() {
        return streams.count() > 0 && raft.acceptsControlEntries() && streams.isReady();
    }

    private boolean beginPass(final long nowNs) {
        final long released = log.releasedBefore();
        final long trimmed = log.firstIndex();
        if (released >= trimmed
                || (released == releasedAtStart && nowNs < retryNs)
                || (isAnyDiskLow.getAsBoolean() && log.hasFileToDelete())) {
            return false;
        }
        target = Math.min(trimmed, log.endOfClosedFile(released + (trimmed - released) / BACKLOG_SHARE));
        if (target <= released) {
            return false; // The newest file can't be deleted.
        }
        target = budget.limitToWaiver(released, target);
        releasedAtStart = released;
        budget.capCredit();
        scan.start();
        return true;
    }

    /** Returns false if no streams are left. */
    private boolean visitSlice(final long nowNs) {
        work.onIteration();
        long bytes = 0;
        for (int i = 0; i < ROWS_PER_ITERATION && bytes < sliceBytes && work.mayRead() && mayMove(); i++) {
            if (!scan.findNext()) {
                return false;
            }
            streams.selectRow(scan.row());
            if (mover.move(target)) {
                bytes += budget.spend(target, nowNs);
            } else {
                scan.pass();
            }
        }
        return true;
    }

    private boolean mayMove() {
        return budget.allows(target) && raft.acceptsControlEntries() && log.hasSpaceForClientEntry(true);
    }

    @Override
    public boolean isBusy() {
        return scan.isRunning() && mayRun() && mayMove();
    }
}
