package io.quorumlog.stream;

import io.quorumlog.raft.Raft;
import io.quorumlog.stream.group.DeletionMarks;
import io.quorumlog.stream.group.GroupKey;
import io.quorumlog.stream.group.GroupRow;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.BackgroundTask;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableScan;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;

/** Makes a leader delete the {@link DeletionMarks} that no group will ask for. It never wakes the event loop. */
public final class DeletionMarkSweeper implements BackgroundTask {
    private static final int ROWS_PER_SLICE = 512;
    private static final long SLICE_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long PASS_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private final Raft raft;
    private final RowMap rows;
    private final Proposer proposer;
    private final Streams streams;
    private final TableScan scan;
    private final GroupRow group;
    private final PendingCursor pending;
    private final StreamId id = new StreamId();
    private long versionAtStart;
    private long notBeforeNs = Long.MIN_VALUE;
    private int rowsLeft;

    public DeletionMarkSweeper(final Raft raft, final RowMap rows, final Proposer proposer, final Streams streams) {
        this.raft = raft;
        this.rows = rows;
        this.proposer = proposer;
        this.streams = streams;
        scan = new TableScan(rows, DeletionMarks.TYPE);
        group = new GroupRow(rows);
        pending = new PendingCursor(rows, group);
    }

    @Override
    public void onIteration(final long nowNs) {
        if (rows.count(DeletionMarks.TYPE) == 0
                || nowNs < notBeforeNs
                || !raft.acceptsProposals()
                || !streams.isReady()) {
            return;
        }
        if (!scan.isRunning() && versionAtStart != rows.version()) {
            versionAtStart = rows.version();
            scan.start();
        }
        final int marks = rows.count(DeletionMarks.TYPE);
        for (rowsLeft = ROWS_PER_SLICE; rowsLeft > 0 && scan.isRunning() && scan.findNext(); rowsLeft--) {
            scan.pass();
            if (!isNeeded() && proposer.reserve(0, 0, DeletionMarks.EFFECT_BYTES)) {
                proposer.delete(scan.key(), scan.keyLength());
            }
        }
        proposer.endBatch();
        // While it finds marks to delete, it must keep up with the consumers.
        notBeforeNs = nowNs
                + (!scan.isRunning() ? PASS_PAUSE_NS : rows.count(DeletionMarks.TYPE) == marks ? SLICE_PAUSE_NS : 0);
    }

    private boolean isNeeded() {
        group.streamNumber = scan.key().getLong(1, ByteOrder.LITTLE_ENDIAN);
        id.set(
                scan.key().getLong(DeletionMarks.ID_OFFSET, ByteOrder.BIG_ENDIAN),
                scan.key().getLong(DeletionMarks.ID_OFFSET + Long.BYTES, ByteOrder.BIG_ENDIAN));
        final boolean isShared =
                group.key.begin(GroupKey.GROUP, group.streamNumber).findFrom() && group.key.next();
        for (boolean has = group.key.findFrom(); has; has = group.key.next()) {
            rowsLeft--;
            group.decodeValue();
            if (group.pending() > 0
                    && (isShared || !group.hasStartedCounting() || id.compare(group.countedUpTo) > 0)
                    && pending.seek(id, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME)
                    && pending.id().compare(id) == 0) {
                return true;
            }
        }
        return false;
    }
}
