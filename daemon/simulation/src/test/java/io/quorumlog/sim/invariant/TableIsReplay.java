package io.quorumlog.sim.invariant;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A ready table has exactly the rows that result from a plain replay of the member's log from index 1, trimmed entries
 * included. By {@link LogMatching}, an entry's index and term identify that history.
 */
final class TableIsReplay extends SimulationInvariant {
    private static final SortedMap<byte[], byte[]> EMPTY = new TreeMap<>(Arrays::compareUnsigned);

    private static final byte NO_TYPE = 0;

    /** A patch changes no version, so a table that seems unchanged is still compared now and then. */
    private static final int CHECK_EVERY = 16;

    private record Position(long index, long term) {}

    private record Checked(RowMap rows, long version, long index, long term) {}

    private final Map<Integer, Checked> checked = new HashMap<>();
    private int skipped;

    /** The rows after each entry that was ever written; missing if the table was unused. */
    private final Map<Position, SortedMap<byte[], byte[]>> replays = new HashMap<>();

    private final UnsafeBuffer noKey = new UnsafeBuffer(new byte[1]);
    private final Row row = new Row();

    SortedMap<byte[], byte[]> rowsAfter(final long index, final long term) {
        return replays.getOrDefault(new Position(index, term), EMPTY);
    }

    @Override
    void onEntry(final ObservedMember member, final ObservedEntry entry) {
        final SortedMap<byte[], byte[]> before = rowsAfter(entry.index() - 1, member.termAt(entry.index() - 1));
        if (before != EMPTY || entry.kind() == RecordKind.TABLE || ImpliedRow.isImplied(entry)) {
            replays.computeIfAbsent(new Position(entry.index(), entry.term()), unused -> apply(before, entry));
        }
    }

    private static SortedMap<byte[], byte[]> apply(final SortedMap<byte[], byte[]> before, final ObservedEntry entry) {
        if (ImpliedRow.isImplied(entry)) {
            return ImpliedRow.apply(before, entry);
        }
        final ByteBuffer payload = ByteBuffer.wrap(entry.payload()).order(LITTLE_ENDIAN);
        if (entry.kind() != RecordKind.TABLE) {
            return entry.kind() == RecordKind.CHECKPOINT && payload.getLong() == entry.index() ? EMPTY : before;
        }
        final SortedMap<byte[], byte[]> rows = new TreeMap<>(before);
        payload.position(TableEntry.EFFECTS_OFFSET);
        while (payload.hasRemaining()) {
            final byte operation = payload.get();
            final byte[] key = new byte[payload.getShort()];
            final byte[] value = new byte[payload.getShort()];
            payload.get(key).get(value);
            switch (operation) {
                case TableEntry.PUT -> rows.put(key, value);
                case TableEntry.DELETE -> rows.remove(key);
                case TableEntry.CLEAR ->
                    rows.keySet()
                            .removeIf(each ->
                                    Arrays.equals(each, 0, Math.min(each.length, key.length), key, 0, key.length));
                default ->
                    rows.computeIfPresent(
                            key,
                            (unused, old) ->
                                    ByteBuffer.wrap(old.clone()).put(value).array());
            }
        }
        return rows;
    }

    void check(final ObservedMember member, final RowMap rows) {
        if (member.endsWithinBatch()) {
            return; // A leader's changes are not in its log before the batch ends.
        }
        final Checked state = new Checked(rows, rows.version(), member.lastIndex(), member.lastTerm());
        if (state.equals(checked.put(member.id(), state)) && ++skipped % CHECK_EVERY != 0) {
            return;
        }
        final String difference = difference(rowsAfter(member.lastIndex(), member.lastTerm()), rows, NO_TYPE);
        if (difference != null) {
            throw broken(member + " " + difference);
        }
    }

    /** Says how a table differs from the expected rows, apart from those of one type. Returns null if it does not. */
    String difference(final SortedMap<byte[], byte[]> all, final RowMap rows, final byte ignoredType) {
        boolean hasRow = skip(rows.findAfter(noKey, 0, 0, row), rows, ignoredType);
        for (final Map.Entry<byte[], byte[]> expected : all.entrySet()) {
            if (expected.getKey()[0] == ignoredType) {
                continue;
            }
            if (!hasRow
                    || !holds(row.keyOffset(), row.keyLength(), expected.getKey())
                    || !holds(row.valueOffset(), row.valueLength(), expected.getValue())) {
                return "lacks or has changed the row " + Arrays.toString(expected.getKey());
            }
            hasRow = skip(rows.next(row), rows, ignoredType);
        }
        return hasRow ? "has a row that its log does not have" : null;
    }

    private boolean skip(final boolean isAtRow, final RowMap rows, final byte type) {
        boolean hasRow = isAtRow;
        while (hasRow && row.buffer().getByte(row.keyOffset()) == type) {
            hasRow = rows.next(row);
        }
        return hasRow;
    }

    private boolean holds(final int offset, final int length, final byte[] expected) {
        final byte[] bytes = new byte[length];
        row.buffer().getBytes(offset, bytes);
        return Arrays.equals(bytes, expected);
    }
}
