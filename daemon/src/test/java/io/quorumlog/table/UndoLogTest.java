package io.quorumlog.table;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.seeds.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random writes and overlapping clears are undone exactly, or give a follower the same rows. */
class UndoLogTest {
    private long allocated;
    private final RowMap rows = new RowMap(length -> {
        allocated += length;
        return new UnsafeBuffer(new byte[length]);
    });
    private final UndoLog undo = new UndoLog(rows);
    private final Map<String, String> expected = new TreeMap<>();
    private final List<String> prefixes = new ArrayList<>();
    private int effectBytes;

    @Test
    @Tag("slow")
    void changesAreUndoneOrListedAndLeakNoPages() {
        Seeds.run(2, random -> {
            for (int round = 0; round < 100; round++) {
                while (expected.size() < 3000) {
                    final String key = key(random, 8);
                    expected.put(key, "o".repeat(random.nextInt(300)));
                    rows.apply(
                            TableEntry.PUT,
                            bytes(key + expected.get(key)),
                            0,
                            8,
                            expected.get(key).length());
                }
                for (int i = random.nextInt(200); i >= 0; i--) {
                    change(random);
                }
                if (random.nextBoolean()) {
                    undo.undo();
                } else {
                    replicate();
                }
                undo.reset();
                prefixes.clear();
                effectBytes = 0;
                assertRows();
            }
        });
        assertTrue(allocated < 1_500_000, allocated + " bytes");
    }

    private void change(final RandomGenerator random) {
        if (random.nextInt(10) == 0) {
            final String prefix = key(random, 1 + random.nextInt(5));
            prefixes.add(prefix);
            effectBytes -= undo.clear(bytes(prefix));
            return;
        }
        final int length = random.nextBoolean() ? 0 : random.nextInt(300);
        final UnsafeBuffer row = bytes(key(random, 8) + "n".repeat(length));
        effectBytes += undo.beforeWrite(row, 0, 8, length);
        rows.apply(length == 0 ? TableEntry.DELETE : TableEntry.PUT, row, 0, 8, length);
    }

    private void replicate() {
        prefixes.forEach(prefix -> expected.keySet().removeIf(key -> key.startsWith(prefix)));
        undo.listChanges((operation, row, length) -> {
            effectBytes -= TableEntry.EFFECT_HEADER_LENGTH + row.keyLength() + length;
            expected.compute(keyOf(row), (key, old) -> operation == TableEntry.PUT ? valueOf(row) : null);
        });
        assertEquals(0, effectBytes);
    }

    private void assertRows() {
        final List<String> keys = new ArrayList<>();
        int count = 0;
        for (final byte type : "abc".getBytes(US_ASCII)) {
            rows.forEach(type, row -> keys.add(keyOf(row)));
            count += rows.count(type);
            assertEquals(keys.size(), count);
        }
        assertEquals(List.copyOf(expected.keySet()), keys);
        final Row row = new Row();
        expected.forEach((key, value) -> assertEquals(value, rows.find(bytes(key), 0, 8, row) ? valueOf(row) : null));
        assertEquals(
                expected.values().stream()
                        .mapToLong(value -> Page.ROW_OVERHEAD + 8L + value.length())
                        .sum(),
                rows.bytes());
    }

    private static String key(final RandomGenerator random, final int length) {
        return new String(random.ints(length, 'a', 'd').toArray(), 0, length);
    }

    private static UnsafeBuffer bytes(final String text) {
        return new UnsafeBuffer(text.getBytes(US_ASCII));
    }

    private static String keyOf(final Row row) {
        return row.buffer().getStringWithoutLengthAscii(row.keyOffset(), row.keyLength());
    }

    private static String valueOf(final Row row) {
        return row.buffer().getStringWithoutLengthAscii(row.valueOffset(), row.valueLength());
    }
}
