package io.quorumlog.table;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Makes a leader append all rows again, a slice per iteration, and then a {@code CHECKPOINT} entry with the index at which
 * it began. That bounds the time to load the table, and lets members delete the files before that index.
 */
public final class Checkpointer implements BackgroundTask {
    /** The log must have grown by this multiple of the table, so that checkpoints add at most an eighth to it. */
    private static final int GROWTH_FACTOR = 8;

    // The pause before a checkpoint that only a trim needs, for applications that trim after every entry.
    private static final long MIN_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long PAUSE_NS_PER_BYTE = TimeUnit.SECONDS.toNanos(1) / (512 * 1024);

    private static final long IDLE = 0;

    private final Raft raft;
    private final ReplicaLog log;
    private final ReplicatedTable table;
    private final Proposer proposer;
    private final Runnable onTableLost;
    private final LongSupplier oldestReference;
    private final TableEntryBuilder slice = new TableEntryBuilder();
    private final TableScan scan;
    private long start = IDLE;
    private long term;
    private long notBeforeNs = Long.MIN_VALUE;

    /**
     * @param onTableLost runs if the log lacks a whole checkpoint, which only cutting off a damaged log can cause
     * @param oldestReference a lower bound on the live entries that rows refer to; 0 if none is known
     */
    public Checkpointer(
            final Raft raft,
            final ReplicaLog log,
            final ReplicatedTable table,
            final Proposer proposer,
            final Runnable onTableLost,
            final LongSupplier oldestReference) {
        this.raft = raft;
        this.log = log;
        this.table = table;
        scan = new TableScan(table.rows(), TableScan.ALL);
        this.proposer = proposer;
        this.onTableLost = onTableLost;
        this.oldestReference = oldestReference;
    }

    /** Lets the next checkpoint start without a pause, because a disk is low on space and waits for it. */
    public void hurry() {
        notBeforeNs = Long.MIN_VALUE;
    }

    @Override
    public void onIteration(final long nowNs) {
        if (log.checkpointStart() == 0 || table.isLoading() || !raft.acceptsControlEntries()) {
            return;
        }
        if (raft.term() != term) {
            term = raft.term();
            start = IDLE;
        }
        if (!table.isComplete()) {
            onTableLost.run();
            proposer.beginTable();
            return;
        }
        if (start == IDLE && isDue(nowNs)) {
            start = log.lastIndex() + 1;
            scan.start();
        }
        if (start != IDLE && !appendSlice()) {
            proposer.endCheckpoint(start, neededFrom(start));
            start = IDLE;
            notBeforeNs = nowNs + MIN_PAUSE_NS + table.rows().bytes() * PAUSE_NS_PER_BYTE;
        }
        final long last = log.checkpointStart();
        if (start == IDLE
                && (holdsTrimmedEntries() || !table.isReady())
                && neededFrom(last) > log.neededFrom()
                && raft.acceptsControlEntries()) {
            // Repeating the last checkpoint's start releases files without writing the rows again.
            proposer.endCheckpoint(last, neededFrom(last));
        }
    }

    public boolean holdsTrimmedEntries() {
        return log.nextFirstIndex() > log.neededFrom();
    }

    private long neededFrom(final long checkpointStart) {
        return Math.min(checkpointStart, Math.max(log.neededFrom(), oldestReference.getAsLong()));
    }

    private boolean isDue(final long nowNs) {
        final long last = log.checkpointStart();
        // A checkpoint releases nothing while a live message is older than the last one.
        return (nowNs >= notBeforeNs && log.nextFirstIndex() > last && oldestReference.getAsLong() > last)
                || log.trimming().closedBytesFrom(last)
                        > GROWTH_FACTOR * table.rows().bytes();
    }

    /** Returns false if no rows are left. */
    private boolean appendSlice() {
        final RowMap rows = table.rows();
        final Row row = scan.row();
        if (!scan.findNext()) {
            return false;
        }
        slice.clear();
        do {
            slice.add(TableEntry.PUT, row.buffer(), row.keyOffset(), row.keyLength(), row.valueLength());
            slice.setValue(row.buffer(), row.valueOffset(), row.valueLength());
            scan.pass();
        } while (slice.length() < table.limits().checkpointSliceBytes() && rows.next(row));
        raft.proposeControl(RecordKind.TABLE, slice.finish(log.lastClientIndex()), 0, slice.length());
        return true;
    }

    @Override
    public boolean isBusy() {
        return start != IDLE && raft.role() == RoleKind.LEADER && raft.term() == term && raft.acceptsControlEntries();
    }
}
