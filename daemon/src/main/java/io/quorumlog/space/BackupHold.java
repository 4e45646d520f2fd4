package io.quorumlog.space;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.stream.Streams;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The entries that compaction keeps for the next backup. One row of the table records them, so the hold survives
 * restarts and failovers:
 * {@code 'b' → cluster ID (8) | index and time of the last backup (16) | the same for a running one (16)}.
 *
 * <p>The row has the cluster's ID, so a restored cluster ignores it.
 */
final class BackupHold {
    static final long NONE = Long.MAX_VALUE;

    private static final long DONE_LIFE_MS = TimeUnit.HOURS.toMillis(48);

    /** A running backup renews its hold, so the hold of a failed backup expires soon. */
    private static final long RUNNING_LIFE_MS = TimeUnit.MINUTES.toMillis(10);

    private static final byte TYPE = RowKind.BACKUP_HOLD.type;
    private static final int CLUSTER = 0;
    private static final int DONE = 8;
    private static final int RUNNING = 24;
    private static final int TIME = 8;
    private static final int VALUE_BYTES = 40;

    private final ReplicaLog log;
    private final RowMap rows;
    private final Proposer proposer;
    private final Streams streams;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1 + VALUE_BYTES]);
    private final Row row = new Row();

    BackupHold(final ReplicaLog log, final RowMap rows, final Proposer proposer, final Streams streams) {
        this.log = log;
        this.rows = rows;
        this.proposer = proposer;
        this.streams = streams;
        buffer.putByte(0, TYPE);
    }

    /** The first entry that must stay, or {@link #NONE}. */
    long firstIndex() {
        if (!find()) {
            return streams.isLoading() ? log.firstIndex() : NONE;
        }
        return Math.min(held(DONE, DONE_LIFE_MS), held(RUNNING, RUNNING_LIFE_MS));
    }

    /**
     * Returns a hold's index, or {@link #NONE} if it has expired. No hold expires while the leader distrusts its clock,
     * except one that a wrong clock has dated far ahead.
     */
    private long held(final int hold, final long lifeMs) {
        final long sinceMs = field(hold + TIME);
        return sinceMs == 0 || streams.isDue(sinceMs + lifeMs) || sinceMs > streams.nowMs() + lifeMs
                ? NONE
                : field(hold);
    }

    long lastBackupAgeMs() {
        return find() && field(DONE + TIME) != 0
                ? Math.max(0, streams.nowMs() - field(DONE + TIME))
                : NodeStatus.UNKNOWN;
    }

    /**
     * Records a hold. Returns false if Raft accepts nothing now.
     *
     * @param index where a running backup reads, or the last entry of a finished one, which the next backup compares
     */
    boolean record(final long index, final boolean isDone) {
        if (!proposer.reserveDeletion(TableEntry.EFFECT_HEADER_LENGTH + buffer.capacity())) {
            return false;
        }
        buffer.setMemory(1, VALUE_BYTES, (byte) 0);
        if (!isDone && find()) {
            buffer.putBytes(1, row.buffer(), row.valueOffset(), VALUE_BYTES);
        }
        final int hold = 1 + (isDone ? DONE : RUNNING);
        buffer.putLong(1 + CLUSTER, log.clusterIdLow(), LITTLE_ENDIAN);
        buffer.putLong(hold, index, LITTLE_ENDIAN);
        buffer.putLong(hold + TIME, streams.nowMs(), LITTLE_ENDIAN);
        proposer.put(buffer, 1, VALUE_BYTES);
        proposer.endBatch();
        return true;
    }

    /**
     * Finds this cluster's row. A restored or recovered cluster ignores the row of its predecessor, whose backups it
     * can't continue.
     */
    private boolean find() {
        return streams.isLoaded() && rows.find(buffer, 0, 1, row) && field(CLUSTER) == log.clusterIdLow();
    }

    private long field(final int offset) {
        return row.buffer().getLong(row.valueOffset() + offset, LITTLE_ENDIAN);
    }
}
