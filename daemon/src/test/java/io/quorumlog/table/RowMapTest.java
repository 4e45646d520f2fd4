package io.quorumlog.table;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.seeds.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares a {@link RowMap} with a {@link TreeMap} of Latin-1 strings, which sort like unsigned bytes. */
class RowMapTest {
    private static final int ROWS = 500;

    /** Most keys share a prefix that is longer than the one in the page directory, and some are as long as those of a group. */
    private static final List<String> STARTS = List.of("", "same prefix", "same prefix of a group");

    private final NativeMemory memory = new NativeMemory(bytes -> {});
    private final RowMap rows = new RowMap(memory);
    private final TreeMap<String, String> model = new TreeMap<>();
    private final Row row = new Row();

    @Test
    void behavesLikeASortedMapWhileItGrowsAndShrinks() {
        Seeds.run(12, random -> {
            rows.clear();
            model.clear();
            final int largePercent = new int[] {0, 10, 100}[random.nextInt(3)];
            while (model.size() < ROWS) {
                change(random, largePercent, random.nextInt(8) == 0);
            }
            assertTrue(rows.bytes() > 2 * Page.BYTES, "no page was split");
            assertSameRows();
            while (!model.isEmpty()) {
                change(random, largePercent, random.nextInt(4) > 0);
            }
            assertSameRows();
        });
    }

    @Test
    void clearDeletesExactlyTheRowsWithAPrefix() {
        Seeds.run(12, random -> {
            rows.clear();
            model.clear();
            while (model.size() < ROWS) {
                change(random, 10, false);
            }
            while (!model.isEmpty()) {
                final String start = random.nextInt(3) == 0 ? "same prefix" : "";
                final String prefix = random.nextInt(20) == 0 ? "s" : start + text(random, 1 + random.nextInt(2));
                apply(TableEntry.CLEAR, prefix, "");
                model.keySet().removeIf(key -> key.startsWith(prefix));
                assertSameRows();
                change(random, 10, true);
            }
        });
    }

    @Test
    void bytesWithPrefixAreExactForAFewPages() {
        Seeds.run(4, random -> {
            rows.clear();
            model.clear();
            for (int i = 0; i < ROWS; i++) {
                final String prefix =
                        (random.nextBoolean() ? "same prefix" : text(random, 1)) + text(random, random.nextInt(3));
                assertEquals(modelBytes(prefix), measuredBytes(prefix));
                change(random, 10, random.nextInt(8) == 0);
            }
            assertTrue(rows.bytes() > 2 * Page.BYTES, "no page was split");
        });
    }

    @Test
    void bytesWithPrefixAreCloseForManyUnevenPages() {
        final int count = 200 * Page.BYTES / 100;
        for (int i = 0; i < count; i++) {
            final String key = "abbc".substring(i % 4, i % 4 + 1) + (1_000_000 + i);
            apply(TableEntry.PUT, key, "v".repeat(90));
            model.put(key, "v".repeat(90));
        }
        for (int i = 1; i < count / 2; i += 8) {
            apply(TableEntry.DELETE, "b" + (1_000_000 + i), "");
            model.remove("b" + (1_000_000 + i));
        }
        for (final String prefix : List.of("a", "b", "c", "d")) {
            assertEquals(
                    (double) modelBytes(prefix), (double) measuredBytes(prefix), modelBytes(prefix) * 0.05, prefix);
        }
    }

    private long measuredBytes(final String prefix) {
        return rows.bytesWithPrefix(new UnsafeBuffer((prefix + "#").getBytes(ISO_8859_1)), prefix.length());
    }

    private long modelBytes(final String prefix) {
        return model.entrySet().stream()
                .filter(each -> each.getKey().startsWith(prefix))
                .mapToLong(each -> (long) Page.ROW_OVERHEAD
                        + each.getKey().length()
                        + each.getValue().length())
                .sum();
    }

    /** Ascending keys leave split pages half empty, and deleting most rows leaves them emptier. */
    @ParameterizedTest
    @ValueSource(ints = {60, 690, 990})
    void memoryStaysProportionalToTheRowsInAnyOrder(final int valueLength) {
        assertEquals(0, memory.bytes());
        final String value = "v".repeat(valueLength);
        int next = 1_000_000;
        for (int round = 0; round < 4; round++) {
            while (rows.bytes() < 1 << 20) {
                final String key = "k" + next++;
                apply(TableEntry.PUT, key, value);
                model.put(key, value);
            }
            assertTrue(memory.bytes() <= 1.7 * rows.bytes(), memory.bytes() + " bytes in round " + round);
            assertSameRows();
            int position = 0;
            for (final String key : List.copyOf(model.keySet())) {
                if (position++ % 5 < 2) {
                    apply(TableEntry.DELETE, key, "");
                    model.remove(key);
                }
            }
            if (round == 2) {
                apply(TableEntry.CLEAR, "k", "");
                model.clear();
            }
        }
    }

    private void change(final SplittableRandom random, final int largePercent, final boolean deletes) {
        final String any = STARTS.get(random.nextInt(STARTS.size())) + text(random, 1 + random.nextInt(6));
        final String near = model.ceilingKey(any);
        final String key = near != null && (deletes || random.nextInt(4) == 0) ? near : any;
        final String old = model.get(key);
        final String value = text(
                random,
                random.nextInt(100) < largePercent ? TableEntry.MAX_ROW_BYTES - key.length() : random.nextInt(60));
        if (deletes) {
            final String deleted = near == null && !model.isEmpty() && random.nextBoolean() ? model.lastKey() : key;
            apply(TableEntry.DELETE, deleted, "");
            model.remove(deleted);
        } else if (random.nextInt(4) == 0) {
            final long version = rows.version();
            apply(TableEntry.PATCH, key, value);
            assertEquals(version, rows.version());
            if (old != null && value.length() <= old.length()) {
                model.put(key, value + old.substring(value.length()));
            }
        } else {
            apply(TableEntry.PUT, key, value);
            model.put(key, value);
        }
        assertEquals(
                model.get(key),
                rows.find(buffer(key), 1, key.length(), row) ? current().getValue() : null);
        assertEquals(model.higherEntry(any), rows.findAfter(buffer(any), 1, any.length(), row) ? current() : null);
    }

    private void assertSameRows() {
        final List<Map.Entry<String, String>> found = new ArrayList<>();
        long bytes = 0;
        for (boolean has = rows.findAfter(buffer(""), 1, 0, row); has; has = rows.next(row)) {
            found.add(current());
            bytes += Page.ROW_OVERHEAD + row.keyLength() + row.valueLength();
        }
        assertEquals(List.copyOf(model.entrySet()), found);
        assertEquals(bytes, rows.bytes());
        assertEquals(model.tailMap("\u00ff").size(), rows.count((byte) 0xff));
    }

    private void apply(final byte operation, final String key, final String value) {
        rows.apply(operation, buffer(key + value), 1, key.length(), value.length());
    }

    private Map.Entry<String, String> current() {
        final byte[] bytes = new byte[row.keyLength() + row.valueLength()];
        row.buffer().getBytes(row.keyOffset(), bytes);
        final String text = new String(bytes, ISO_8859_1);
        return Map.entry(text.substring(0, row.keyLength()), text.substring(row.keyLength()));
    }

    /** The text starts at offset 1. */
    private static UnsafeBuffer buffer(final String text) {
        return new UnsafeBuffer(("#" + text).getBytes(ISO_8859_1));
    }

    private static String text(final SplittableRandom random, final int length) {
        final byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            bytes[i] = (byte) (random.nextInt(6) * 0x33);
        }
        return new String(bytes, ISO_8859_1);
    }
}
