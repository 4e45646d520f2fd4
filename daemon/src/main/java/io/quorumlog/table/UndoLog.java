package io.quorumlog.table;

import io.quorumlog.codec.record.TableEntry;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The previous state of the rows that a {@link StagedBatch} has changed: the old value, followed by whether it existed. */
final class UndoLog {

    /** The pages of a larger log are not kept for the next one. */
    private static final int REUSED_BYTES = 256 * 1024;

    interface Effects {
        void add(byte operation, Row row, int valueLength);
    }

    private final RowMap rows;
    private final ClearedRows cleared;
    private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[TableEntry.MAX_ROW_BYTES + 1]);
    private final Row current = new Row();
    private final Row old = new Row();
    private RowMap saved = RowMap.onHeap();

    UndoLog(final RowMap rows) {
        this.rows = rows;
        cleared = new ClearedRows(rows);
    }

    /** Returns by how much the effects grow. However often a row changes, it costs one effect. */
    int beforeWrite(final DirectBuffer key, final int offset, final int keyLength, final int valueLength) {
        final boolean exists = rows.find(key, offset, keyLength, current);
        if (saved.find(key, offset, keyLength, old)) {
            return valueLength - (exists ? current.valueLength() : 0);
        }
        if (exists) {
            save(current.buffer(), current.keyOffset(), keyLength, current.valueLength(), true);
        } else {
            save(key, offset, keyLength, 0, false);
        }
        return TableEntry.EFFECT_HEADER_LENGTH + keyLength + valueLength;
    }

    /** Deletes the rows with a prefix. Returns the size of the effects that this makes unnecessary. */
    int clear(final UnsafeBuffer prefix) {
        final int length = prefix.capacity();
        int effectBytes = 0;
        // Their earlier changes are undone first, so that the cleared rows are the original ones.
        boolean has = saved.find(prefix, 0, length, old) || saved.findAfter(prefix, 0, length, old);
        for (; has && startsWith(prefix); has = saved.next(old)) {
            effectBytes +=
                    TableEntry.EFFECT_HEADER_LENGTH + old.keyLength() + (findCurrent() ? current.valueLength() : 0);
            restoreRow();
        }
        saved.clear(prefix, 0, length, null);
        rows.clear(prefix, 0, length, cleared);
        return effectBytes;
    }

    private boolean findCurrent() {
        return rows.find(old.buffer(), old.keyOffset(), old.keyLength(), current);
    }

    private boolean startsWith(final UnsafeBuffer prefix) {
        return prefix.equals(
                new UnsafeBuffer(old.buffer(), old.keyOffset(), Math.min(prefix.capacity(), old.keyLength())));
    }

    private void save(
            final DirectBuffer row,
            final int offset,
            final int keyLength,
            final int valueLength,
            final boolean existed) {
        scratch.putBytes(0, row, offset, keyLength + valueLength);
        scratch.putByte(keyLength + valueLength, (byte) (existed ? 1 : 0));
        saved.apply(TableEntry.PUT, scratch, 0, keyLength, valueLength + 1);
    }

    private boolean first() {
        saved.duringScans(rows.onProgress);
        scratch.putByte(0, TableScan.ALL);
        return saved.findAfter(scratch, 0, 1, old);
    }

    void undo() {
        for (boolean has = first(); has; has = saved.next(old)) {
            restoreRow();
        }
        cleared.restore();
    }

    private void restoreRow() {
        final int length = old.valueLength() - 1;
        final boolean existed = old.buffer().getByte(old.valueOffset() + length) != 0;
        rows.apply(
                existed ? TableEntry.PUT : TableEntry.DELETE, old.buffer(), old.keyOffset(), old.keyLength(), length);
    }

    /** Lists the current state of the written rows. */
    void listChanges(final Effects effects) {
        for (boolean has = first(); has; has = saved.next(old)) {
            if (findCurrent()) {
                effects.add(TableEntry.PUT, current, current.valueLength());
            } else {
                effects.add(TableEntry.DELETE, old, 0);
            }
        }
    }

    long bytes() {
        return saved.bytes();
    }

    void reset() {
        saved = saved.bytes() > REUSED_BYTES ? RowMap.onHeap() : saved;
        saved.clear();
        cleared.release();
    }
}
