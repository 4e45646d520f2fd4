package io.quorumlog.table;

import io.quorumlog.codec.record.TableEntry;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A pass over rows that can pause between iterations. Its position is a key, so it survives any change of the table. */
public final class TableScan {
    /** As the type: all rows. No key starts with it. */
    public static final byte ALL = 0;

    private final RowMap rows;
    private final byte type;
    private final Row row = new Row();
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[TableEntry.MAX_ROW_BYTES]);
    private int keyLength;

    /** Visits the rows whose key starts with this byte. */
    public TableScan(final RowMap rows, final byte type) {
        this.rows = rows;
        this.type = type;
    }

    public void start() {
        key.putByte(0, type);
        keyLength = 1;
    }

    public void stop() {
        keyLength = 0;
    }

    public boolean isRunning() {
        return keyLength > 0;
    }

    /** Finds the first {@link #row} after the position, without passing it. Stops the scan if there is none. */
    public boolean findNext() {
        if (!rows.findAfter(key, 0, keyLength, row)
                || (type != ALL && row.buffer().getByte(row.keyOffset()) != type)) {
            stop();
        }
        return isRunning();
    }

    /** Finds the row that was passed last, if it still exists. */
    public boolean findPassed() {
        return rows.find(key, 0, keyLength, row);
    }

    /** Valid until the table changes. */
    public Row row() {
        return row;
    }

    /** Moves the position past the row that was found. */
    public void pass() {
        pass(row.buffer(), row.keyOffset(), row.keyLength());
    }

    public void pass(final DirectBuffer passedKey, final int offset, final int length) {
        key.putBytes(0, passedKey, offset, length);
        keyLength = length;
    }

    /** The key of the row that was passed last. */
    public DirectBuffer key() {
        return key;
    }

    public int keyLength() {
        return keyLength;
    }
}
