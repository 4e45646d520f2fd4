package io.quorumlog.stream.failure;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Invariant;
import io.quorumlog.table.LocalRows;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.RowMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Holds the rows of failure records: in the replicated table, or below feature level 12 in the leader's memory. */
final class FailureStore {
    /** The budget is {@code table-bytes} divided by this. */
    private static final int TABLE_SHARE = 8;

    private static final int LOCAL_BYTES = 3 << 20;

    private final ReplicaLog log;
    private final RowMap table;
    private final Proposer proposer;
    private final LongSupplier tableBytes;
    private @Nullable LocalRows local;

    /** What is left of the current reservation. */
    private int room;

    FailureStore(final ReplicaLog log, final RowMap table, final Proposer proposer, final LongSupplier tableBytes) {
        this.log = log;
        this.tableBytes = tableBytes;
        this.table = table;
        this.proposer = proposer;
    }

    boolean isReplicated() {
        return log.level() >= Level.VERSION_0_10;
    }

    /** Without local rows, the table serves as the empty map, because it has no failure records below the level. */
    RowMap rows() {
        return local == null || isReplicated() ? table : local.rows();
    }

    void dropLocalRows() {
        local = null;
    }

    long bytes() {
        return rows().bytes(FailureKey.TYPE);
    }

    long maxBytes() {
        return isReplicated() ? tableBytes.getAsLong() / TABLE_SHARE : LOCAL_BYTES;
    }

    /** The changes that follow may have effects of this size. */
    void useReserved(final int effectBytes) {
        room = isReplicated() ? effectBytes : Integer.MAX_VALUE;
    }

    boolean hasRoom(final int effectBytes) {
        return room >= effectBytes;
    }

    void put(final FailureKey key, final int valueLength) {
        take(key.length + valueLength);
        if (isReplicated()) {
            proposer.put(key.buffer, key.length, valueLength);
        } else {
            local().put(key.buffer, key.length, valueLength);
        }
    }

    void delete(final FailureKey key) {
        take(key.length);
        if (isReplicated()) {
            proposer.delete(key.buffer, key.length);
        } else {
            local().delete(key.buffer, key.length);
        }
    }

    private LocalRows local() {
        if (local == null) {
            local = new LocalRows();
        }
        return local;
    }

    private void take(final int rowBytes) {
        room -= TableEntry.EFFECT_HEADER_LENGTH + rowBytes;
        Invariant.check(room >= 0, "failure records exceed their reservation (room, row)", room, rowBytes);
    }
}
