package io.quorumlog.sim.invariant;

import static io.quorumlog.sim.invariant.ObservedStream.next;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.record.RecordKind;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;

/** The row that a message implies, derived from the documented format without the product's classes. */
final class ImpliedRow {
    private static final int NAME_LENGTH_OFFSET = 3 * Long.BYTES;
    private static final int NAME_IN_KEY = 7;
    private static final int PADDING = 32;

    // The positions of a row's fields.
    private static final int LAST_MS = 1;
    private static final int LAST_SEQUENCE = 2;
    private static final int ENTRIES_ADDED = 5;
    private static final int LENGTH = 7;
    private static final int OLDEST_INDEX = 9;
    private static final int FIELDS = 11;

    private ImpliedRow() {}

    static boolean isImplied(final ObservedEntry entry) {
        return entry.kind() == RecordKind.MESSAGE && entry.payload()[NAME_LENGTH_OFFSET + 1] < 0;
    }

    static SortedMap<byte[], byte[]> apply(final SortedMap<byte[], byte[]> before, final ObservedEntry message) {
        final byte[] name = ObservedStream.Message.of(message).stream().getBytes(US_ASCII);
        final byte[] key = before.subMap(new byte[] {'s'}, new byte[] {'t'}).keySet().stream()
                .filter(each -> Arrays.equals(each, NAME_IN_KEY, each.length, name, 0, name.length))
                .findFirst()
                .orElseThrow(
                        () -> new BrokenInvariant("TableIsReplay", message + " implies a row that does not exist"));
        final SortedMap<byte[], byte[]> rows = new TreeMap<>(before);
        rows.put(key, withMessage(key.length, ByteBuffer.wrap(before.get(key)), message));
        return rows;
    }

    private static byte[] withMessage(final int keyLength, final ByteBuffer row, final ObservedEntry message) {
        final ByteBuffer payload = ByteBuffer.wrap(message.payload()).order(LITTLE_ENDIAN);
        final long ms = payload.getLong(Long.BYTES);
        final long sequence = payload.getLong(2 * Long.BYTES);
        final long[] fields = new long[FIELDS];
        Arrays.setAll(fields, unused -> next(row));
        final long count = next(row);
        final long previousMs = count == 0 ? 0 : next(row) ^ fields[LAST_MS];
        final long previousSequence = count == 0 ? 0 : next(row) ^ fields[LAST_SEQUENCE];
        final long previousIndex = count == 0 ? 0 : next(row);
        final byte[] earlier = new byte[count == 0 ? 0 : (int) next(row)];
        row.get(earlier);
        final ByteArrayOutputStream pointers = new ByteArrayOutputStream();
        pointers.writeBytes(earlier);
        put(
                pointers,
                ms - previousMs,
                sequence - (ms == previousMs ? previousSequence : 0),
                2 * (message.index() - previousIndex),
                1);

        fields[OLDEST_INDEX] = fields[LENGTH]++ == 0 ? message.index() : fields[OLDEST_INDEX];
        fields[LAST_MS] = ms;
        fields[LAST_SEQUENCE] = sequence;
        fields[ENTRIES_ADDED]++;
        final ByteArrayOutputStream value = new ByteArrayOutputStream();
        put(value, fields);
        put(value, count + 1, 0, 0, message.index(), pointers.size());
        value.writeBytes(pointers.toByteArray());
        final long gatheredMs = row.hasRemaining() ? next(row) : 0;
        final long gatheredSequence = row.hasRemaining() ? next(row) : 0;
        if (gatheredMs != 0 || gatheredSequence != 0) {
            put(value, gatheredMs, gatheredSequence);
        }
        value.writeBytes(new byte[count == 0 ? 0 : Math.floorMod(-keyLength - value.size(), PADDING)]);
        return value.toByteArray();
    }

    private static void put(final ByteArrayOutputStream target, final long... numbers) {
        for (final long number : numbers) {
            long rest = number;
            for (; rest >= 128; rest /= 128) {
                target.write((int) (128 + rest % 128));
            }
            target.write((int) rest);
        }
    }
}
