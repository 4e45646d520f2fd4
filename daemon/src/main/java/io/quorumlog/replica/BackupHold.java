package io.quorumlog.replica;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.stream.Streams;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * The entries that compaction keeps for the next backup. They are named by one row, so the hold survives restarts and failovers:
 * {@code 'b' → cluster ID (8) | first index (8) | start of the hold (8) | time of the last backup (8)}.
 */
@NullMarked
final class BackupHold {
    static final long NONE = Long.MAX_VALUE;

    private static final long LIFE_MS = TimeUnit.HOURS.toMillis(48);
    private static final byte TYPE = 'b';
    private static final int CLUSTER = 0;
    private static final int INDEX = 8;
    private static final int SINCE = 16;
    private static final int LAST_BACKUP = 24;
    private static final int VALUE_BYTES = 32;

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
        // A leader that distrusts its clock keeps the hold. One that a wrong clock has dated far ahead must still end.
        final long sinceMs = field(SINCE);
        return streams.isDue(sinceMs + LIFE_MS) || sinceMs > streams.nowMs() + LIFE_MS ? NONE : field(INDEX);
    }

    long lastBackupAgeMs() {
        return find() && field(LAST_BACKUP) != 0
                ? Math.max(0, streams.nowMs() - field(LAST_BACKUP))
                : NodeStatus.UNKNOWN;
    }

    /** A backup will read from this index on. Backups that fail do not prolong a hold. Returns false if Raft accepts nothing now. */
    boolean onStart(final long index) {
        final long held = firstIndex();
        return store(
                Math.min(held, index), held == NONE ? streams.nowMs() : field(SINCE), find() ? field(LAST_BACKUP) : 0);
    }

    /** A backup ends with this entry, which the next one compares. Returns false if Raft accepts nothing now. */
    boolean onDone(final long index) {
        return store(index, streams.nowMs(), streams.nowMs());
    }

    /** A restored or recovered cluster has the row of its predecessor, whose backups it can't continue. */
    private boolean find() {
        return streams.isLoaded() && rows.find(buffer, 0, 1, row) && field(CLUSTER) == log.clusterIdLow();
    }

    private long field(final int offset) {
        return row.buffer().getLong(row.valueOffset() + offset, LITTLE_ENDIAN);
    }

    private boolean store(final long index, final long sinceMs, final long lastBackupMs) {
        if (!proposer.reserveDeletion(TableEntry.EFFECT_HEADER_LENGTH + buffer.capacity())) {
            return false;
        }
        buffer.putLong(1 + CLUSTER, log.clusterIdLow(), LITTLE_ENDIAN);
        buffer.putLong(1 + INDEX, index, LITTLE_ENDIAN);
        buffer.putLong(1 + SINCE, sinceMs, LITTLE_ENDIAN);
        buffer.putLong(1 + LAST_BACKUP, lastBackupMs, LITTLE_ENDIAN);
        proposer.put(buffer, 1, VALUE_BYTES);
        proposer.endBatch();
        return true;
    }
}
