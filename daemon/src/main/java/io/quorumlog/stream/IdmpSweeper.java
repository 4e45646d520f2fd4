package io.quorumlog.stream;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.raft.Raft;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Makes a leader visit all {@link IdmpRows}, a slice per iteration. It deletes those that have expired. An ID is
 * remembered until then, so clocks never make members disagree.
 */
public final class IdmpSweeper {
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
    private final Row row = new Row();
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[IdmpRows.ID_KEY_LENGTH]);

    /** Of the last visited row; 0 between passes. */
    private int keyLength;

    private long notBeforeNs = Long.MIN_VALUE;
    private long versionAtStart = -1;
    private long nextExpiryMs;

    public IdmpSweeper(final Raft raft, final ReplicatedTable table, final Proposer proposer, final Streams streams) {
        this.raft = raft;
        this.proposer = proposer;
        this.streams = streams;
        rows = table.rows();
        ids = streams.idmp();
    }

    /** Takes the next step, if one is due. No batch may be open. */
    public void onIteration(final long nowNs) {
        if ((keyLength == 0 && rows.count(IdmpRows.TYPE) == 0) || !mayDelete()) {
            return;
        }
        if (keyLength == 0
                && nowNs >= notBeforeNs
                && (rows.version() != versionAtStart || streams.isDue(nextExpiryMs))) {
            key.putByte(0, IdmpRows.TYPE);
            keyLength = 1;
            versionAtStart = rows.version();
            nextExpiryMs = Long.MAX_VALUE;
        }
        if (keyLength > 0 && !visitSlice()) {
            keyLength = 0;
            notBeforeNs = nowNs + PAUSE_NS + rows.count(IdmpRows.TYPE) * PAUSE_NS_PER_ROW;
        }
        proposer.endBatch();
    }

    private boolean mayDelete() {
        return raft.acceptsProposals() && streams.isReady();
    }

    /** Returns false if the pass is over. */
    private boolean visitSlice() {
        for (int visited = 0; visited < ROWS_PER_ITERATION; visited++) {
            if (!rows.findAfter(key, 0, keyLength, row) || row.buffer().getByte(row.keyOffset()) != IdmpRows.TYPE) {
                return false;
            }
            keyLength = row.keyLength();
            key.putBytes(0, row.buffer(), row.keyOffset(), keyLength);
            if (isExpired() && !delete()) {
                versionAtStart = -1;
                return false;
            }
        }
        return true;
    }

    private boolean isExpired() {
        // An ID is deleted with its slot.
        if (keyLength == IdmpRows.SETTINGS_KEY_LENGTH || keyLength == IdmpRows.ID_KEY_LENGTH) {
            return false;
        }
        ids.readSettings(key.getLong(1, LITTLE_ENDIAN));
        final long expiresAtMs =
                row.buffer().getLong(row.valueOffset(), LITTLE_ENDIAN) + TimeUnit.SECONDS.toMillis(ids.seconds());
        nextExpiryMs = Math.min(nextExpiryMs, expiresAtMs);
        return streams.isDue(expiresAtMs);
    }

    private boolean delete() {
        if (!proposer.reserve(0, 0, 2 * DELETE_BYTES)) {
            return false;
        }
        if (keyLength == IdmpRows.SLOT_KEY_LENGTH) {
            ids.deleteIdIn(row);
        }
        proposer.delete(key, keyLength);
        return true;
    }

    /** Whether the next iteration should not wait. */
    public boolean isBusy() {
        return keyLength > 0 && mayDelete();
    }
}
