package io.quorumlog.sim.invariant;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.LongUnaryOperator;

/**
 * A consumer group with a name of one letter, as the committed log describes it, decoded without the product's classes.
 *
 * @param number 0 if there is no group
 * @param pending the consumer of each pending message, by the message's ID
 * @param counts the stored numbers of pending messages that are not 0, by consumer, and under {@link #TOTAL} the group's
 */
record ObservedGroup(
        long number,
        String lastId,
        SortedMap<String, String> pending,
        Map<String, Long> counts,
        Map<String, Long> deliveries,
        long redeliverMs,
        long maxDeliveries,
        long removedPending,
        Limits limits,
        long pausedSinceMs,
        Map<String, Long> delayedUntilMs) {
    /**
     * What MAXPENDING and ORDERBY add.
     *
     * @param deliveredAtMs of the messages that have a consumer
     */
    record Limits(
            long maxPending, boolean isOrdered, long queued, Set<String> waiting, Map<String, Long> deliveredAtMs) {
        long newestMs() {
            return deliveredAtMs.values().stream().max(Long::compare).orElse(0L);
        }
    }

    static final String RELEASED = "";
    static final String TOTAL = "*";

    /** A key starts with its type and the number of its stream. */
    private static final int NAME_IN_KEY = 9;

    private static final int KIND_IN_KEY = 17;

    /** Is added to the end of an XNACK DELAY, which stands above six further bits. */
    private static final long DELAYED = Long.MIN_VALUE / 4;

    /** The rows of one stream's groups, for a name that several streams use. */
    static SortedMap<byte[], byte[]> rowsOfStream(final SortedMap<byte[], byte[]> rows, final long stream) {
        final SortedMap<byte[], byte[]> own = new TreeMap<>(rows);
        own.keySet()
                .removeIf(key -> (key[0] != 'g' && key[0] != 'G')
                        || ByteBuffer.wrap(key).order(LITTLE_ENDIAN).getLong(1) != stream);
        return own;
    }

    static boolean hasRate(final SortedMap<byte[], byte[]> rows) {
        return rows.keySet().stream().anyMatch(key -> key[0] == 'G' && key[KIND_IN_KEY] == 'r');
    }

    static ObservedGroup of(final SortedMap<byte[], byte[]> rows) {
        return of(rows, 'g');
    }

    static ObservedGroup of(final SortedMap<byte[], byte[]> rows, final char group) {
        long number = 0;
        String lastId = "0-0";
        final SortedMap<String, String> pending = new TreeMap<>();
        final Map<String, Long> counts = new HashMap<>();
        final Map<Long, String> names = new HashMap<>(Map.of(-1L, RELEASED));
        final Map<String, Long> deliveries = new HashMap<>();
        long redeliverMs = 0;
        long maxDeliveries = 0;
        long removedPending = 0;
        final Map<String, Long> times = new TreeMap<>();
        final byte[] own = rows.keySet().stream()
                .filter(key -> key[0] == 'g' && key.length == NAME_IN_KEY + 1 && key[NAME_IN_KEY] == group)
                .findFirst()
                .orElse(null);
        final ByteBuffer ownValue =
                ByteBuffer.wrap(own == null ? new byte[0] : rows.get(own)).order(LITTLE_ENDIAN);
        for (final Map.Entry<byte[], byte[]> row : rows.entrySet()) {
            final byte[] key = row.getKey();
            if (own == null || key.length < NAME_IN_KEY || !Arrays.equals(key, 1, NAME_IN_KEY, own, 1, NAME_IN_KEY)) {
                continue;
            }
            if (key[0] == 'G'
                    ? !Arrays.equals(key, NAME_IN_KEY, KIND_IN_KEY, ownValue.array(), 0, Long.BYTES)
                    : !Arrays.equals(key, own)) {
                continue;
            }
            final ByteBuffer value = ByteBuffer.wrap(row.getValue()).order(LITTLE_ENDIAN);
            if (key[0] == 'g') {
                number = value.getLong();
                redeliverMs = optional(value, 10);
                maxDeliveries = optional(value, 12);
                removedPending = optional(value, 13);
                lastId = value.getLong() + "-" + value.getLong();
                counts.put(TOTAL, value.getLong(4 * Long.BYTES));
            } else if (key[0] == 'G' && key[KIND_IN_KEY] == 'n') {
                final long count = value.getLong(Long.BYTES);
                final String name =
                        US_ASCII.decode(value.position(2 * Long.BYTES)).toString();
                names.put(ByteBuffer.wrap(key).order(BIG_ENDIAN).getLong(KIND_IN_KEY + 1), name);
                counts.put(name, count);
            } else if (key[0] == 'G' && key[KIND_IN_KEY] == 'p') {
                addRun(value, names, pending, deliveries, times);
            }
        }
        counts.values().removeIf(count -> count == 0);
        return new ObservedGroup(
                number,
                lastId,
                pending,
                counts,
                deliveries,
                redeliverMs,
                maxDeliveries,
                removedPending,
                new Limits(
                        optional(ownValue, 17),
                        optional(ownValue, 18) == 1,
                        optional(ownValue, 19),
                        select(times, (id, timeMs) -> timeMs == -1, LongUnaryOperator.identity())
                                .keySet(),
                        select(times, (id, timeMs) -> !RELEASED.equals(pending.get(id)), LongUnaryOperator.identity())),
                optional(ownValue, 16) / 2,
                select(times, (id, timeMs) -> timeMs >= DELAYED && timeMs < -1, timeMs -> (timeMs - DELAYED) / 64));
    }

    private static Map<String, Long> select(
            final Map<String, Long> times, final BiPredicate<String, Long> isWanted, final LongUnaryOperator decode) {
        final Map<String, Long> selected = new TreeMap<>();
        times.forEach((id, timeMs) -> {
            if (isWanted.test(id, timeMs)) {
                selected.put(id, decode.applyAsLong(timeMs));
            }
        });
        return selected;
    }

    boolean hasPolicy() {
        return redeliverMs + maxDeliveries > 0;
    }

    private static long optional(final ByteBuffer value, final int field) {
        return field * Long.BYTES < value.capacity() ? value.getLong(field * Long.BYTES) : 0;
    }

    private static void addRun(
            final ByteBuffer run,
            final Map<Long, String> names,
            final Map<String, String> pending,
            final Map<String, Long> deliveries,
            final Map<String, Long> times) {
        final String consumer = names.getOrDefault(next(run), "nobody");
        final long timeMs = next(run);
        final long count = next(run);
        long ms = 0;
        long sequence = 0;
        while (run.hasRemaining()) {
            final long later = next(run);
            ms += later;
            sequence = next(run) + (later == 0 ? sequence : 0);
            pending.put(ms + "-" + sequence, consumer);
            deliveries.put(ms + "-" + sequence, count);
            times.put(ms + "-" + sequence, timeMs);
        }
    }

    private static long next(final ByteBuffer bytes) {
        final byte lowest = bytes.get();
        return lowest >= 0 ? lowest : (lowest & 0x7F) + 128 * next(bytes);
    }
}
