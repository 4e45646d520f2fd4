package io.quorumlog.table;

import io.quorumlog.codec.record.TableEntry;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The previous state of the rows that a {@link StagedBatch} has changed: the old value, followed by a byte of flags. */
final class UndoLog {
    private static final int EXISTED = 1;
    /** The row needs an effect of its own. Otherwise it was only cleared. */
    private static final int WRITTEN = 2;
    /** Of the rows that {@code CLEAR} effects delete, only this many are kept. */
    private static final int MAX_CLEARED_ROWS = 1024;
    /** The pages of a larger log are not kept for the next one. */
    private static final int REUSED_BYTES = 256 * 1024;

    interface Effects {
        void add(byte operation, Row row, int valueLength);
    }

    private final RowMap rows;
    private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[TableEntry.MAX_ROW_BYTES + 1]);
    private final Row current = new Row();
    private final Row old = new Row();
    private RowMap saved = onHeap();
    private int clearedRows;

    UndoLog(final RowMap rows) {
        this.rows = rows;
    }

    private static RowMap onHeap() {
        return new RowMap(length -> new UnsafeBuffer(new byte[length]));
    }

    /** Returns by how much the effects grow. However often a row changes, it costs one effect. */
    int beforeWrite(final DirectBuffer key, final int offset, final int keyLength, final int valueLength) {
        final boolean exists = rows.find(key, offset, keyLength, current);
        if (saved.find(key, offset, keyLength, old)) {
            if ((flags() & WRITTEN) != 0) {
                return valueLength - (exists ? current.valueLength() : 0);
            }
            save(old.buffer(), old.keyOffset(), keyLength, old.valueLength() - 1, EXISTED | WRITTEN);
        } else if (exists) {
            save(current.buffer(), current.keyOffset(), keyLength, current.valueLength(), EXISTED | WRITTEN);
        } else {
            save(key, offset, keyLength, 0, WRITTEN);
        }
        return TableEntry.EFFECT_HEADER_LENGTH + keyLength + valueLength;
    }

    void beforeClear(final UnsafeBuffer prefix) {
        final int length = prefix.capacity();
        boolean has = rows.find(prefix, 0, length, current) || rows.findAfter(prefix, 0, length, current);
        for (; has && isComplete() && startsWith(prefix); has = rows.next(current)) {
            if (!saved.find(current.buffer(), current.keyOffset(), current.keyLength(), old)) {
                save(current.buffer(), current.keyOffset(), current.keyLength(), current.valueLength(), EXISTED);
                clearedRows++;
            }
        }
    }

    private boolean startsWith(final UnsafeBuffer prefix) {
        return prefix.equals(new UnsafeBuffer(
                current.buffer(), current.keyOffset(), Math.min(prefix.capacity(), current.keyLength())));
    }

    private void save(
            final DirectBuffer row, final int offset, final int keyLength, final int valueLength, final int flags) {
        scratch.putBytes(0, row, offset, keyLength + valueLength);
        scratch.putByte(keyLength + valueLength, (byte) flags);
        saved.apply(TableEntry.PUT, scratch, 0, keyLength, valueLength + 1);
    }

    private int flags() {
        return old.buffer().getByte(old.valueOffset() + old.valueLength() - 1);
    }

    private boolean first() {
        saved.duringScans(rows.onProgress);
        scratch.putByte(0, TableScan.ALL);
        return saved.findAfter(scratch, 0, 1, old);
    }

    /** Whether {@link #undo} restores all rows. */
    boolean isComplete() {
        return clearedRows <= MAX_CLEARED_ROWS;
    }

    void undo() {
        for (boolean has = first(); has; has = saved.next(old)) {
            rows.apply(
                    (flags() & EXISTED) != 0 ? TableEntry.PUT : TableEntry.DELETE,
                    old.buffer(),
                    old.keyOffset(),
                    old.keyLength(),
                    old.valueLength() - 1);
        }
    }

    /** Lists the current state of the written rows. */
    void listChanges(final Effects effects) {
        for (boolean has = first(); has; has = saved.next(old)) {
            if (rows.find(old.buffer(), old.keyOffset(), old.keyLength(), current)) {
                effects.add(TableEntry.PUT, current, current.valueLength());
            } else if ((flags() & WRITTEN) != 0) {
                effects.add(TableEntry.DELETE, old, 0);
            }
        }
    }

    long bytes() {
        return saved.bytes();
    }

    void reset() {
        saved = saved.bytes() > REUSED_BYTES ? onHeap() : saved;
        saved.clear();
        clearedRows = 0;
    }
}
