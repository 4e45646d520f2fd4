package io.quorumlog.sim.invariant;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongFunction;

/**
 * A stream as the committed log describes it, decoded without the product's classes.
 *
 * @param messages the live ones, oldest first
 */
public record ObservedStream(String lastId, List<Message> messages) {
    static final ObservedStream MISSING = new ObservedStream("0-0", List.of());

    private static final int NAME_IN_KEY = 7;

    /** Each message has one field, whose name is the MAXLEN of its XADD, and whose value is unique. */
    public record Message(String stream, String id, int maxLength, String value, long index) {
        static Message of(final ObservedEntry entry) {
            final ByteBuffer payload =
                    ByteBuffer.wrap(entry.payload()).order(LITTLE_ENDIAN).position(Long.BYTES);
            final String id = payload.getLong() + "-" + payload.getLong();
            final int nameLength = payload.getShort();
            final String rest = US_ASCII.decode(payload).toString();
            final String[] lines = rest.substring(nameLength).split("\r\n", -1);
            return new Message(rest.substring(0, nameLength), id, Integer.parseInt(lines[2]), lines[4], entry.index());
        }
    }

    ObservedStream with(final Message message) {
        final List<Message> all = new ArrayList<>(messages);
        all.add(message);
        return new ObservedStream(message.id(), all.subList(Math.max(0, all.size() - message.maxLength()), all.size()));
    }

    /** Of the entries that are needed to read it. */
    long lowestIndex() {
        return messages.isEmpty() ? Long.MAX_VALUE : messages.get(0).index();
    }

    static Map<String, ObservedStream> all(
            final SortedMap<byte[], byte[]> rows, final LongFunction<ObservedEntry> log) {
        final Map<String, ObservedStream> streams = new TreeMap<>();
        rows.forEach((key, value) -> {
            if (key[0] == 's') {
                streams.put(
                        new String(key, NAME_IN_KEY, key.length - NAME_IN_KEY, US_ASCII),
                        of(ByteBuffer.wrap(value), rows, log));
            }
        });
        return streams;
    }

    private static ObservedStream of(
            final ByteBuffer row, final SortedMap<byte[], byte[]> rows, final LongFunction<ObservedEntry> log) {
        final long[] fields = new long[11];
        Arrays.setAll(fields, unused -> next(row));
        final List<Long> indexes = new ArrayList<>();
        for (long level = fields[8]; level > 0; level--) {
            final ByteBuffer key = ByteBuffer.allocate(10)
                    .order(LITTLE_ENDIAN)
                    .put((byte) 'i')
                    .putLong(fields[0])
                    .put((byte) level);
            flatten(ByteBuffer.wrap(rows.getOrDefault(key.array(), new byte[0])), log, indexes);
        }
        flatten(row, log, indexes);
        final List<Message> live = indexes.stream()
                .skip(fields[6])
                .map(index -> Message.of(log.apply(index)))
                .toList();
        return new ObservedStream(fields[1] + "-" + fields[2], live);
    }

    private static void flatten(
            final ByteBuffer pointers, final LongFunction<ObservedEntry> log, final List<Long> indexes) {
        long index = 0;
        while (pointers.hasRemaining()) {
            next(pointers);
            next(pointers);
            final long distance = next(pointers);
            index += distance % 2 == 0 ? distance / 2 : -(distance + 1) / 2;
            if (next(pointers) == 1) {
                indexes.add(index);
            } else {
                flatten(ByteBuffer.wrap(log.apply(index).payload()).position(Long.BYTES), log, indexes);
            }
        }
    }

    private static long next(final ByteBuffer bytes) {
        final byte lowest = bytes.get();
        return lowest >= 0 ? lowest : (lowest & 0x7F) + 128 * next(bytes);
    }
}
