package io.quorumlog.sim.invariant;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * The failure records of all groups, as the committed log describes them, decoded without the product's classes.
 *
 * @param counts the stored number of records that use each text
 * @param missingBytes for each text, its stored length less that of its parts
 * @param bytes the size of all these rows in the table
 */
record ObservedFailures(List<Attempt> records, Map<Text, Long> counts, Map<Text, Long> missingBytes, long bytes) {
    /** A reason or a stack of one group. */
    record Text(long group, long hash) {}

    record Attempt(long group, String id, long number, long attempt, List<Text> texts) {}

    private static final int GROUP_IN_KEY = 9;
    private static final int KIND_IN_KEY = 17;
    private static final int ATTEMPT_IN_VALUE = 28;
    private static final int ROW_OVERHEAD = 6;

    static ObservedFailures of(final SortedMap<byte[], byte[]> all) {
        final List<Attempt> records = new ArrayList<>();
        final Map<Text, Long> counts = new HashMap<>();
        final Map<Text, Long> missingBytes = new HashMap<>();
        long bytes = 0;
        for (final Map.Entry<byte[], byte[]> row :
                all.subMap(new byte[] {'f'}, new byte[] {'g'}).entrySet()) {
            bytes += ROW_OVERHEAD + row.getKey().length + row.getValue().length;
            final long group =
                    ByteBuffer.wrap(row.getKey()).order(LITTLE_ENDIAN).getLong(GROUP_IN_KEY);
            final ByteBuffer key = ByteBuffer.wrap(row.getKey()).position(KIND_IN_KEY);
            final ByteBuffer value = ByteBuffer.wrap(row.getValue()).order(LITTLE_ENDIAN);
            if (key.get() == 'r') {
                records.add(attempt(group, key, value));
                continue;
            }
            final Text text = new Text(group, key.getLong());
            if (key.get() == 0) {
                counts.put(text, (long) value.getInt());
                missingBytes.merge(text, (long) value.getInt(), Long::sum);
            } else {
                missingBytes.merge(text, (long) -value.remaining(), Long::sum);
            }
        }
        return new ObservedFailures(records, counts, missingBytes, bytes);
    }

    private static Attempt attempt(final long group, final ByteBuffer key, final ByteBuffer value) {
        final List<Text> texts =
                new ArrayList<>(List.of(new Text(group, value.getLong()), new Text(group, value.getLong())));
        texts.removeIf(text -> text.hash() == 0);
        long attempt = 0;
        int at = ATTEMPT_IN_VALUE;
        do {
            attempt |= (value.get(at) & 0x7FL) << (7 * (at - ATTEMPT_IN_VALUE));
        } while (value.get(at++) < 0);
        return new Attempt(group, key.getLong() + "-" + key.getLong(), key.getLong(), attempt, texts);
    }
}
