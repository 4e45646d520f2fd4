package io.quorumlog.stream.cleaner;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.raft.Raft;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamReader;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.BackgroundTask;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.TableScan;
import io.quorumlog.table.WorkBudget;

/**
 * Makes a leader move live messages out of trimmed files. A pass visits all streams, a slice per iteration, and moves the
 * messages below its target ({@link MessageMover}).
 *
 * <p>The cleaner releases no file. {@link StreamSweeper} finds the oldest live message independently, so a pass that is
 * incomplete, or whose copies another leader has replaced, only delays the deletion.
 */
public final class Cleaner implements BackgroundTask {
    private static final int ROWS_PER_ITERATION = 256;

    /** Clients' entries queue behind the copies that are not committed yet. */
    private static final long WINDOW_BYTES = 1 << 20;

    private final Raft raft;
    private final ReplicaLog log;
    private final Streams streams;
    private final StreamSweeper sweeper;
    private final int sliceBytes;
    private final WorkBudget work;
    private final MessageMover mover;
    private final TableScan scan;
    private final DamageGuard damage;
    // Of the current or last pass.
    private long term;
    private long target;
    private long writtenBytes;
    private long windowBytes;
    private long lastMoveIndex;

    public Cleaner(
            final Raft raft,
            final ReplicaLog log,
            final ReplicatedTable table,
            final Proposer proposer,
            final Streams streams,
            final StreamSweeper sweeper,
            final DamageGuard damage) {
        this.damage = damage;
        this.raft = raft;
        this.log = log;
        this.streams = streams;
        this.sweeper = sweeper;
        scan = new TableScan(table.rows(), StreamRow.TYPE);
        sliceBytes = 4 * table.limits().checkpointSliceBytes();
        work = new WorkBudget(table.rows(), table.limits().streamSeeks());
        // Searches in memory do not count: most of them find the nodes of the previous move.
        mover = new MessageMover(log, proposer, streams, new StreamReader(log, proposer, work, 0));
    }

    /** Starts a pass that moves the messages below an index. */
    public void start(final long newTarget) {
        term = raft.term();
        target = newTarget;
        writtenBytes = 0;
        windowBytes = 0;
        scan.start();
    }

    public void stop() {
        scan.stop();
        sweeper.hurry();
    }

    public boolean isRunning() {
        return scan.isRunning() && term == raft.term();
    }

    public long writtenBytes() {
        return writtenBytes;
    }

    @Override
    public void onIteration(final long nowNs) {
        work.onIteration();
        final long sliceEnd = writtenBytes + sliceBytes;
        for (int i = 0; i < ROWS_PER_ITERATION && isBusy() && writtenBytes < sliceEnd && work.mayRead(); i++) {
            if (scan.findNext()) {
                visit();
            } else {
                stop();
            }
        }
    }

    private void visit() {
        final long before = raft.appendedBytes();
        streams.selectRow(scan.row());
        if (!move()) {
            scan.pass();
            return;
        }
        final long bytes = raft.appendedBytes() - before;
        writtenBytes += bytes;
        windowBytes = (raft.commitIndex() >= lastMoveIndex ? 0 : windowBytes) + bytes;
        lastMoveIndex = log.lastIndex();
    }

    private boolean move() {
        try {
            return mover.move(target);
        } catch (DamagedLogException e) {
            damage.hold(e, streams.row(), mover.reading);
            return false;
        }
    }

    @Override
    public boolean isBusy() {
        return isRunning()
                && streams.isReady()
                && raft.acceptsControlEntries()
                && log.mayUseReserve()
                && (windowBytes < WINDOW_BYTES || raft.commitIndex() >= lastMoveIndex);
    }
}
