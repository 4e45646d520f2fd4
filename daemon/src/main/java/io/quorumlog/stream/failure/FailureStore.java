package io.quorumlog.stream.failure;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.raft.Invariant;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.RowMap;
import java.util.function.LongSupplier;

/** Holds the rows of failure records in the replicated table, within a budget and a batch's reservation. */
final class FailureStore {
    /** The budget is {@code table-bytes} divided by this. */
    private static final int TABLE_SHARE = 8;

    private final RowMap table;
    private final Proposer proposer;
    private final LongSupplier tableBytes;

    /** What is left of the current reservation. */
    private int room;

    FailureStore(final RowMap table, final Proposer proposer, final LongSupplier tableBytes) {
        this.tableBytes = tableBytes;
        this.table = table;
        this.proposer = proposer;
    }

    RowMap rows() {
        return table;
    }

    long bytes() {
        return rows().bytes(FailureKey.TYPE);
    }

    long maxBytes() {
        return tableBytes.getAsLong() / TABLE_SHARE;
    }

    /** The changes that follow may have effects of this size. */
    void useReserved(final int effectBytes) {
        room = effectBytes;
    }

    boolean hasRoom(final int effectBytes) {
        return room >= effectBytes;
    }

    void put(final FailureKey key, final int valueLength) {
        take(key.length + valueLength);
        proposer.put(key.buffer, key.length, valueLength);
    }

    void delete(final FailureKey key) {
        take(key.length);
        proposer.delete(key.buffer, key.length);
    }

    private void take(final int rowBytes) {
        room -= TableEntry.EFFECT_HEADER_LENGTH + rowBytes;
        Invariant.check(room >= 0, "failure records exceed their reservation (room, row)", room, rowBytes);
    }
}
