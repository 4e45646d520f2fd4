package io.quorumlog.sim.invariant;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.record.RecordKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A stream as the committed log describes it, decoded without the product's classes.
 *
 * @param messages the live ones, oldest first
 * @param expiresAtMs 0 means never
 */
public record ObservedStream(String lastId, List<Message> messages, long expiresAtMs) {
    static final ObservedStream MISSING = new ObservedStream("0-0", List.of(), 0);

    private static final int NAME_IN_KEY = 7;
    private static final byte[] NO_POINTERS = {};

    /** By the identity of a stream's row, which successive tables share until it changes. */
    private static final Map<byte[], Decoded> DECODED_ROWS = Collections.synchronizedMap(new WeakHashMap<>());

    private record Pointer(long index, String id) {
        Message resolve(final LongFunction<ObservedEntry> log) {
            return Message.allOf(log.apply(index)).stream()
                    .filter(message -> message.id().equals(id))
                    .findFirst()
                    .orElseThrow(() ->
                            new BrokenInvariant("PointersResolve", "entry " + index + " lacks the message " + id));
        }
    }

    private record Decoded(List<byte[]> levels, ObservedStream stream) {}

    /** Each message has one field, whose name is the MAXLEN or MINID of its XADD, and whose value is unique. */
    public record Message(String stream, String id, String trimming, String value, long index) {
        /** Every state of a stream repeats its messages, so a backlog would otherwise take quadratic memory in payloads. */
        private static final Map<ObservedEntry, List<Message>> DECODED =
                Collections.synchronizedMap(new WeakHashMap<>());

        /** The first message of an entry. */
        static Message of(final ObservedEntry entry) {
            return allOf(entry).get(0);
        }

        static List<Message> allOf(final ObservedEntry entry) {
            return DECODED.computeIfAbsent(entry, Message::decode);
        }

        private static List<Message> decode(final ObservedEntry entry) {
            if (ObservedRun.isRun(entry)) {
                return List.of(
                        new Message(ObservedRun.STREAM, ObservedRun.of(entry).id(), "", "", entry.index()));
            }
            final ByteBuffer payload =
                    ByteBuffer.wrap(entry.payload()).order(LITTLE_ENDIAN).position(Long.BYTES);
            final long ms = payload.getLong();
            final long sequence = payload.getLong();
            final String name = text(payload, payload.getShort() & Short.MAX_VALUE);
            if (entry.kind() != RecordKind.PACK) {
                return List.of(decode(entry, name, ms + "-" + sequence, text(payload, payload.remaining())));
            }
            final List<Message> packed = new ArrayList<>();
            while (payload.hasRemaining()) {
                final String id = (ms + next(payload)) + "-" + next(payload);
                packed.add(decode(entry, name, id, text(payload, (int) next(payload))));
            }
            return packed;
        }

        private static String text(final ByteBuffer payload, final int length) {
            final byte[] bytes = new byte[length];
            payload.get(bytes);
            return new String(bytes, US_ASCII);
        }

        private static Message decode(
                final ObservedEntry entry, final String name, final String id, final String fields) {
            final String[] lines = fields.split("\r\n", -1);
            if (name.equals(DeliveryIsAtLeastOnce.DEAD_LETTERS) || name.startsWith(QueuesKeepTheirPromises.PREFIX)) {
                // Its value stands for all further fields, so that it differs from the original's.
                return new Message(
                        name,
                        id,
                        lines[2],
                        IntStream.rangeClosed(2, Integer.parseInt(lines[0].substring(1)))
                                .mapToObj(word -> lines[2 * word])
                                .collect(Collectors.joining(" ")),
                        entry.index());
            }
            return new Message(name, id, lines[2], lines[4], entry.index());
        }

        Message at(final long otherIndex) {
            return new Message(stream, id, trimming, value, otherIndex);
        }

        /** As {@link AllIsInLogOrder#text} shows them. */
        public String fields() {
            return "[" + trimming + " " + value + "]";
        }

        public int compareTo(final String otherId) {
            final int dash = id.indexOf('-');
            final int otherDash = otherId.indexOf('-');
            // Numbers without leading zeros are ordered by their length first.
            if (dash != otherDash) {
                return dash - otherDash;
            }
            return id.length() != otherId.length() && id.regionMatches(0, otherId, 0, dash)
                    ? id.length() - otherId.length()
                    : id.compareTo(otherId);
        }
    }

    ObservedStream with(final Message message) {
        final List<Message> all = new ArrayList<>(messages);
        all.add(message);
        if (message.trimming().equals("job-serial")) { // The first field of a tracked job trims nothing.
            return new ObservedStream(message.id(), all, expiresAtMs);
        }
        if (message.trimming().contains("-")) {
            all.removeIf(each -> each.compareTo(message.trimming()) < 0);
        } else if (!message.stream().equals(DeliveryIsAtLeastOnce.DEAD_LETTERS)) {
            all.subList(0, Math.max(0, all.size() - Integer.parseInt(message.trimming())))
                    .clear();
        }
        return new ObservedStream(message.id(), all, expiresAtMs);
    }

    ObservedStream movedTo(final List<Message> copies) {
        final Map<String, Message> byId = copies.stream().collect(Collectors.toMap(Message::id, copy -> copy));
        return new ObservedStream(
                lastId,
                messages.stream()
                        .map(each -> byId.getOrDefault(each.id(), each))
                        .toList(),
                expiresAtMs);
    }

    ObservedStream without(final Predicate<Message> isRemoved) {
        return new ObservedStream(
                lastId, messages.stream().filter(isRemoved.negate()).toList(), expiresAtMs);
    }

    ObservedStream expiringAt(final long timeMs) {
        return new ObservedStream(lastId, messages, timeMs);
    }

    /** Of the entries that are needed to read it. */
    public long lowestIndex() {
        return messages.stream().mapToLong(Message::index).min().orElse(Long.MAX_VALUE);
    }

    /** 0 if the stream does not exist. */
    static long number(final String name, final SortedMap<byte[], byte[]> rows) {
        return rows.entrySet().stream()
                .filter(row -> row.getKey()[0] == 's'
                        && name.equals(
                                new String(row.getKey(), NAME_IN_KEY, row.getKey().length - NAME_IN_KEY, US_ASCII)))
                .mapToLong(row -> next(ByteBuffer.wrap(row.getValue())))
                .findFirst()
                .orElse(0);
    }

    static Map<String, ObservedStream> all(
            final SortedMap<byte[], byte[]> rows, final LongFunction<ObservedEntry> log) {
        final Map<String, ObservedStream> streams = new TreeMap<>();
        rows.forEach((key, value) -> {
            if (key[0] == 's') {
                streams.put(new String(key, NAME_IN_KEY, key.length - NAME_IN_KEY, US_ASCII), of(value, rows, log));
            }
        });
        return streams;
    }

    private static ObservedStream of(
            final byte[] value, final SortedMap<byte[], byte[]> rows, final LongFunction<ObservedEntry> log) {
        final ByteBuffer row = ByteBuffer.wrap(value);
        final long[] fields = new long[11];
        Arrays.setAll(fields, unused -> next(row));
        final List<byte[]> levels = new ArrayList<>();
        for (long level = fields[8]; level > 0; level--) {
            final ByteBuffer key = ByteBuffer.allocate(10)
                    .order(LITTLE_ENDIAN)
                    .put((byte) 'i')
                    .putLong(fields[0])
                    .put((byte) level);
            levels.add(rows.getOrDefault(key.array(), NO_POINTERS));
        }
        final Decoded known = DECODED_ROWS.get(value);
        if (known != null && known.levels().equals(levels)) {
            return known.stream();
        }
        final List<Pointer> found = new ArrayList<>();
        long trimmed = fields[6];
        for (final byte[] level : levels) {
            trimmed = flatten(ByteBuffer.wrap(level), trimmed, log, found);
        }
        if (next(row) > 0) { // The number of pointers, and the last one's ID and index, and the list's length.
            next(row);
            next(row);
            next(row);
            final int length = (int) next(row);
            flatten(row.slice(row.position(), length), trimmed, log, found);
        }
        final List<Message> live =
                found.stream().map(pointer -> pointer.resolve(log)).toList();
        final ObservedStream stream = new ObservedStream(fields[1] + "-" + fields[2], live, fields[10]);
        DECODED_ROWS.put(value, new Decoded(levels, stream));
        return stream;
    }

    /** Adds the pointers to the messages after the trimmed ones. Returns how many of those are still to come. */
    private static long flatten(
            final ByteBuffer pointers,
            final long trimmedBefore,
            final LongFunction<ObservedEntry> log,
            final List<Pointer> found) {
        long ms = 0;
        long sequence = 0;
        long index = 0;
        long trimmed = trimmedBefore;
        while (pointers.hasRemaining()) {
            final long later = next(pointers);
            ms += later;
            sequence = next(pointers) + (later == 0 ? sequence : 0);
            final long distance = next(pointers);
            index += distance % 2 == 0 ? distance / 2 : -(distance + 1) / 2;
            final long count = next(pointers);
            final long oldest = count == 1 ? index : index - next(pointers);
            if (count <= trimmed) {
                trimmed -= count;
            } else if (count == 1) {
                found.add(new Pointer(index, ms + "-" + sequence));
            } else {
                final int first = found.size();
                flatten(ByteBuffer.wrap(log.apply(index).payload()).position(Long.BYTES), 0, log, found);
                if (oldest
                        != found.subList(first, found.size()).stream()
                                .mapToLong(Pointer::index)
                                .min()
                                .orElseThrow()) {
                    throw new BrokenInvariant(
                            "PointersResolve", "the oldest message of node " + index + " is not " + oldest);
                }
                found.subList(first, first + (int) trimmed).clear();
                trimmed = 0;
            }
        }
        return trimmed;
    }

    static long next(final ByteBuffer bytes) {
        final byte lowest = bytes.get();
        return lowest >= 0 ? lowest : (lowest & 0x7F) + 128 * next(bytes);
    }
}
