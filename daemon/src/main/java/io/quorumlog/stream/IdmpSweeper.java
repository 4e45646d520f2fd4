package io.quorumlog.stream;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.raft.Raft;
import io.quorumlog.table.BackgroundTask;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableScan;
import java.util.concurrent.TimeUnit;

/**
 * Makes a leader visit the {@link IdmpRows} of one kind, a slice per iteration. It deletes those that have expired. An ID is
 * remembered until then, so clocks never make members disagree.
 */
public final class IdmpSweeper implements BackgroundTask {
    private static final int ROWS_PER_ITERATION = 256;
    private static final int DELETE_BYTES = TableEntry.EFFECT_HEADER_LENGTH + IdmpRows.ID_KEY_LENGTH;
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    /** Keeps the passes at a small share of the leader's time, however many rows there are. */
    private static final long PAUSE_NS_PER_ROW = TimeUnit.MICROSECONDS.toNanos(20);

    private final Raft raft;
    private final RowMap rows;
    private final Proposer proposer;
    private final Streams streams;
    private final IdmpRows ids;
    private final byte type;
    private final TableScan scan;

    private long notBeforeNs = Long.MIN_VALUE;
    private long versionAtStart = -1;
    private long nextExpiryMs;

    public IdmpSweeper(
            final Raft raft,
            final ReplicatedTable table,
            final Proposer proposer,
            final Streams streams,
            final RowKind kind) {
        this.raft = raft;
        this.proposer = proposer;
        this.streams = streams;
        rows = table.rows();
        type = kind.type;
        scan = new TableScan(rows, type);
        ids = streams.idmp();
    }

    @Override
    public void onIteration(final long nowNs) {
        if ((!scan.isRunning() && rows.count(type) == 0) || !mayDelete()) {
            return;
        }
        if (!scan.isRunning()
                && nowNs >= notBeforeNs
                && (rows.version() != versionAtStart || streams.isDue(nextExpiryMs))) {
            scan.start();
            versionAtStart = rows.version();
            nextExpiryMs = Long.MAX_VALUE;
        }
        if (scan.isRunning() && !visitSlice()) {
            scan.stop();
            notBeforeNs = nowNs + PAUSE_NS + rows.count(type) * PAUSE_NS_PER_ROW;
        }
        proposer.endBatch();
    }

    private boolean mayDelete() {
        return raft.acceptsProposals() && streams.isReady();
    }

    /** Returns false if the pass is over. */
    private boolean visitSlice() {
        for (int visited = 0; visited < ROWS_PER_ITERATION; visited++) {
            if (!scan.findNext()) {
                return false;
            }
            scan.pass();
            if (isExpired() && !delete()) {
                versionAtStart = -1;
                return false;
            }
        }
        return true;
    }

    private boolean isExpired() {
        // An ID is deleted with its slot.
        if (scan.keyLength() == IdmpRows.SETTINGS_KEY_LENGTH || scan.keyLength() == IdmpRows.ID_KEY_LENGTH) {
            return false;
        }
        ids.readSettings(scan.key().getLong(1, LITTLE_ENDIAN));
        final long expiresAtMs = scan.row().buffer().getLong(scan.row().valueOffset(), LITTLE_ENDIAN)
                + TimeUnit.SECONDS.toMillis(ids.seconds());
        nextExpiryMs = Math.min(nextExpiryMs, expiresAtMs);
        return streams.isDue(expiresAtMs);
    }

    private boolean delete() {
        if (!proposer.reserve(0, 0, 2 * DELETE_BYTES)) {
            return false;
        }
        if (scan.keyLength() == IdmpRows.SLOT_KEY_LENGTH) {
            ids.deleteIdIn(scan.row());
        }
        proposer.delete(scan.key(), scan.keyLength());
        return true;
    }

    @Override
    public boolean isBusy() {
        return scan.isRunning() && mayDelete();
    }
}
