package io.quorumlog.sim.invariant;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * With the committed log as the witness: a scheduled message moves exactly once and never early, and not at all if its time can't be
 * read. Nothing else removes it, unless a client cancels it.
 *
 * <p>A message's value is {@code text from earliest at time}, where {@code earliest} is what its producer meant, in milliseconds.
 */
public final class SchedulesKeepTheirTimes extends SimulationInvariant {
    /** Its SCHEDULE is also turned off, or set to a wrong field. */
    public static final String CHANGING = QueuesKeepTheirPromises.PREFIX + "changing";
    /** It has its SCHEDULE as long as it exists. */
    public static final String STEADY = QueuesKeepTheirPromises.PREFIX + "steady";

    public static final List<String> SOURCES = List.of(CHANGING, STEADY);
    public static final String TARGET = QueuesKeepTheirPromises.PREFIX + "due";

    private static final long NEVER = Long.MAX_VALUE;
    private static final int EARLIEST_WORD = 2;
    private static final int TIME_WORD = 4;
    private static final int NAME_IN_KEY = 7;

    private final TableIsReplay tables;
    private final StreamsAreLinearizable streams;
    /** By their values: the messages that have not moved or vanished. */
    private final Map<String, Message> scheduled = new HashMap<>();
    /** The streams and IDs that clients have sent in XDEL. */
    private final Set<List<String>> canceled = new HashSet<>();

    private final List<String> movedInBatch = new ArrayList<>();
    private final Set<Message> scheduledInBatch = new HashSet<>();
    private SortedMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    /** A stream that was deleted and created again has another number. */
    private final Map<String, Long> numbers = new HashMap<>();

    private boolean isUsed;
    private long nowMs;
    private int moves;

    SchedulesKeepTheirTimes(final TableIsReplay tables, final StreamsAreLinearizable streams) {
        this.tables = tables;
        this.streams = streams;
    }

    public void use() {
        isUsed = true;
        streams.exempt(name -> name.startsWith(QueuesKeepTheirPromises.PREFIX));
    }

    public void onCancel(final String stream, final List<String> ids) {
        ids.forEach(id -> canceled.add(List.of(stream, id)));
    }

    // What clients may know.

    public long nowMs() {
        return nowMs;
    }

    public int moves() {
        return moves;
    }

    private List<Message> messages(final String stream) {
        return streams.stream(streams.now(), stream).messages();
    }

    public List<String> ids(final String stream, final boolean onlyUnreadable) {
        return messages(stream).stream()
                .filter(message -> !onlyUnreadable || timeMs(message) == NEVER)
                .map(Message::id)
                .toList();
    }

    public int count(final String stream) {
        return messages(stream).size();
    }

    public boolean hasDue(final long timeMs) {
        return scheduled.values().stream().anyMatch(message -> timeMs(message) <= timeMs);
    }

    public boolean hasSchedule(final String stream) {
        return !rowsOf(stream).isEmpty();
    }

    /** Also those of deleted streams. */
    public boolean hasRows() {
        return !scheduleRows().isEmpty();
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        nowMs = entry.timestampMs();
        if (isUsed && entry.kind() == RecordKind.MESSAGE) {
            onMessage(Message.of(entry), entry);
        }
        if (isUsed && !entry.hasMore() && (entry.kind() == RecordKind.TABLE || entry.kind() == RecordKind.MESSAGE)) {
            rows = tables.rowsAfter(entry.index(), entry.term());
            for (final String source : SOURCES) {
                final long number = number(source);
                final Long before = numbers.put(source, number);
                checkMessages(source, before != null && before == number, entry);
                checkRows(source, entry);
            }
            movedInBatch.clear();
            scheduledInBatch.clear();
        }
    }

    private static String word(final Message message, final int position) {
        return message.value().split(" ", -1)[position];
    }

    /** As it is stored. */
    private static long timeMs(final Message message) {
        final String time = word(message, TIME_WORD);
        if (time.endsWith("Z")) {
            return Instant.parse(time).toEpochMilli();
        }
        if (time.matches("0|\\d{13}")) {
            return Long.parseLong(time);
        }
        return time.matches("\\d{16}") ? Long.parseLong(time) / 1000 : NEVER;
    }

    private void onMessage(final Message message, final ObservedEntry entry) {
        if (SOURCES.contains(message.stream())) {
            if (message.stream().equals(STEADY) && !word(message, TIME_WORD).matches("0|\\d{13}")) {
                throw broken(message + " is accepted without a time in milliseconds");
            }
            scheduled.put(message.value(), message);
            scheduledInBatch.add(message);
        } else if (message.stream().equals(TARGET)) {
            if (scheduled.remove(message.value()) == null) {
                throw broken(message + " moves twice, or after it was canceled");
            }
            if (entry.timestampMs() < Math.max(timeMs(message), Long.parseLong(word(message, EARLIEST_WORD)))) {
                throw broken(message + " moves early, at " + entry.timestampMs());
            }
            movedInBatch.add(message.value());
            moves++;
        }
    }

    private long number(final String name) {
        return rows.subMap(new byte[] {'s'}, new byte[] {'s' + 1}).entrySet().stream()
                .filter(row ->
                        name.equals(new String(row.getKey(), NAME_IN_KEY, row.getKey().length - NAME_IN_KEY, US_ASCII)))
                .mapToLong(row -> ObservedStream.next(ByteBuffer.wrap(row.getValue())))
                .findFirst()
                .orElse(0);
    }

    private void checkMessages(final String source, final boolean isSameStream, final ObservedEntry entry) {
        final Set<String> values = messages(source).stream().map(Message::value).collect(Collectors.toSet());
        if (movedInBatch.stream().anyMatch(values::contains)) {
            throw broken("after " + entry + ", a message is in both streams");
        }
        for (final Message each : List.copyOf(scheduled.values())) {
            if (!each.stream().equals(source) || values.contains(each.value())) {
                continue;
            }
            if (!canceled.contains(List.of(source, each.id())) && (isSameStream || scheduledInBatch.contains(each))) {
                throw broken("after " + entry + ", " + each + " is lost");
            }
            scheduled.remove(each.value());
        }
    }

    private SortedMap<byte[], byte[]> scheduleRows() {
        return rows.subMap(new byte[] {'t'}, new byte[] {'t' + 1});
    }

    private List<Map.Entry<byte[], byte[]>> rowsOf(final String source) {
        final long number = numbers.getOrDefault(source, 0L);
        return scheduleRows().entrySet().stream()
                .filter(row -> Long.reverseBytes(ByteBuffer.wrap(row.getKey()).getLong(1)) == number)
                .toList();
    }

    /** A message that was read without getting a row would never move, and one that stays uncounted raises no alert. */
    private void checkRows(final String source, final ObservedEntry entry) {
        final Set<String> withRows = new HashSet<>();
        String lastRead = "0-0";
        long uncounted = 0;
        for (final Map.Entry<byte[], byte[]> row : rowsOf(source)) {
            final ByteBuffer key = ByteBuffer.wrap(row.getKey()).position(1 + Long.BYTES);
            final ByteBuffer value = ByteBuffer.wrap(row.getValue()).order(ByteOrder.LITTLE_ENDIAN);
            if (key.hasRemaining()) {
                uncounted += key.getLong() == NEVER ? 1 : 0;
                withRows.add(key.getLong() + "-" + key.getLong());
            } else {
                lastRead = value.getLong() + "-" + value.getLong();
                uncounted -= value.getLong(3 * Long.BYTES);
            }
        }
        if (uncounted != 0) {
            throw broken("after " + entry + ", the errors of " + source + " are off by " + uncounted);
        }
        for (final Message message : messages(source)) {
            if (message.compareTo(lastRead) <= 0 && !withRows.contains(message.id())) {
                throw broken("after " + entry + ", " + message + " was read, but has no row");
            }
        }
    }
}
