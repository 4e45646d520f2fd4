package io.quorumlog.writer;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.table.OfflineChanges;
import io.quorumlog.table.RowMap;
import java.nio.ByteOrder;
import org.agrona.concurrent.UnsafeBuffer;

/** After a restore, a producer with its old ID would silently pass over its lost numbers. */
public final class RestoredWriters {
    private RestoredWriters() {}

    /** Ends unnamed writers, and gives named ones another ID. */
    public static void fence(final RowMap rows, final long random, final OfflineChanges changes) {
        final int jump = WriterRow.EPOCH_MASK / 4 + Math.floorMod(random, WriterRow.EPOCH_MASK / 2);
        final UnsafeBuffer copy = new UnsafeBuffer(new byte[TableEntry.MAX_ROW_BYTES]);
        final WriterRow value = new WriterRow(copy);
        rows.forEach(WriterRow.TYPE, row -> {
            if (value.wrap(row.buffer(), row.valueOffset(), row.valueLength()).isNamed()) {
                copy.putBytes(0, row.buffer(), row.keyOffset(), row.keyLength() + row.valueLength());
                copy.putInt(
                        WriterRow.KEY_LENGTH + WriterRow.EPOCH,
                        (value.epoch() + jump) & WriterRow.EPOCH_MASK,
                        ByteOrder.LITTLE_ENDIAN);
                copy.putLong(WriterRow.KEY_LENGTH + WriterRow.INSTANCE, 0);
                changes.put(copy, row.keyLength(), row.valueLength());
            } else {
                changes.delete(row);
            }
        });
    }
}
