package io.quorumlog.table;

import io.quorumlog.codec.record.TableEntry;
import org.agrona.DirectBuffer;

/** Rows that only this member has, on the heap. Changes are not logged. */
public final class LocalRows {
    private final RowMap rows = RowMap.onHeap();

    public RowMap rows() {
        return rows;
    }

    /** See {@link Proposer#put}. */
    public void put(final DirectBuffer row, final int keyLength, final int valueLength) {
        rows.put(row, keyLength, valueLength);
    }

    public void delete(final DirectBuffer key, final int keyLength) {
        rows.apply(TableEntry.DELETE, key, 0, keyLength, 0);
    }
}
