package io.quorumlog.writer;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableEntryBuilder;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What remains of the named writers after recovery from a lost majority: each row stays, under a new ID and a name that no
 * client can register. The name itself is free, and WRITERS shows how far its earlier holder got.
 */
public final class EndedWriters {
    private static final byte[] SUFFIX = " (ended)".getBytes(StandardCharsets.US_ASCII);

    private EndedWriters() {}

    static boolean isEnded(final String name) {
        return name.contains(" ");
    }

    /** Returns the payloads of the table entries with these rows, the most recently active first. */
    public static List<DirectBuffer> effects(final ReplicatedTable table, final long lastClientIndex) {
        final List<DirectBuffer> payloads = new ArrayList<>();
        TableEntryBuilder entry = new TableEntryBuilder();
        final Set<String> names = new HashSet<>();
        final List<UnsafeBuffer> rows = endedRows(table.rows());
        rows.sort(Comparator.comparingLong(row -> -value(row).runFirstIndex()));
        for (final UnsafeBuffer row : rows) {
            if (names.size() < table.limits().namedWriters()
                    && names.add(new String(value(row).name(), StandardCharsets.US_ASCII))) {
                if (entry.length() + TableEntry.EFFECT_HEADER_LENGTH + row.capacity() > TableEntry.MAX_LENGTH) {
                    payloads.add(new UnsafeBuffer(entry.finish(lastClientIndex), 0, entry.length()));
                    entry = new TableEntryBuilder();
                }
                entry.put(row, WriterRow.KEY_LENGTH, row.capacity() - WriterRow.KEY_LENGTH);
            }
        }
        if (!names.isEmpty()) {
            payloads.add(new UnsafeBuffer(entry.finish(lastClientIndex), 0, entry.length()));
        }
        return payloads;
    }

    private static List<UnsafeBuffer> endedRows(final RowMap rows) {
        final List<UnsafeBuffer> ended = new ArrayList<>();
        final UnsafeBuffer prefix = new UnsafeBuffer(new byte[] {WriterRow.TYPE});
        final WriterRow value = new WriterRow(prefix);
        final Row row = new Row();
        for (boolean has = rows.findAfter(prefix, 0, 1, row);
                has && row.buffer().getByte(row.keyOffset()) == WriterRow.TYPE;
                has = rows.next(row)) {
            value.wrap(row.buffer(), row.valueOffset(), row.valueLength());
            if (value.isNamed() && value.runLength() > 0) {
                final boolean isEnded = isEnded(new String(value.name(), StandardCharsets.US_ASCII));
                final int length = WriterRow.KEY_LENGTH + row.valueLength();
                final UnsafeBuffer copy = new UnsafeBuffer(new byte[length + (isEnded ? 0 : SUFFIX.length)]);
                copy.putBytes(0, row.buffer(), row.keyOffset(), WriterRow.KEY_LENGTH);
                value.copyTo(copy, WriterRow.KEY_LENGTH, row.valueLength());
                copy.putBytes(copy.capacity() - SUFFIX.length, SUFFIX);
                // The lost entries may have given out the next few epochs. Further jumps would wrap around to used
                // ones.
                final int epoch = (value.epoch() + (isEnded ? 0 : WriterRow.EPOCH_MASK / 3)) & WriterRow.EPOCH_MASK;
                copy.putInt(WriterRow.KEY_LENGTH + WriterRow.EPOCH, epoch, ByteOrder.LITTLE_ENDIAN);
                ended.add(copy);
            }
        }
        return ended;
    }

    private static WriterRow value(final UnsafeBuffer row) {
        return new WriterRow(row).wrap(row, WriterRow.KEY_LENGTH, row.capacity() - WriterRow.KEY_LENGTH);
    }
}
