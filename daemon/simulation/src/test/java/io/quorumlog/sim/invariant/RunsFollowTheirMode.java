package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * With the committed log as the witness: a rule skips a run exactly if its mode says so for its last run, in every group of the target,
 * and it counts those runs. XJOBRETRY NOW obeys the same mode, and keeps the rule's next time. A message's value is
 * {@code text job-key key job-at rule}, and all rules have the same period.
 */
public final class RunsFollowTheirMode extends SimulationInvariant {
    public static final String SOURCE = QueuesKeepTheirPromises.PREFIX + "rules";
    public static final String TARGET = QueuesKeepTheirPromises.PREFIX + "reports";
    public static final List<Character> GROUPS = List.of('m', 'n');

    private static final long HELD = 1L << 62;
    private static final int SKIPPED_IN_ROW = 8 * Long.BYTES;

    private static final class Series {
        long dueMs = HELD;
        String lastRun = "";
        long targetNumber;
        /** A rule without a mode need not keep its last run. */
        boolean mustKnowLastRun;

        long skipped;

        /** The last batch after which the mode forbade a run. */
        int overlapsAfter = -1;
    }

    private final TableIsReplay tables;
    private final StreamsAreLinearizable streams;

    // By key.
    private final Map<String, Series> allSeries = new HashMap<>();
    private final Map<String, Message> ranInBatch = new HashMap<>();

    private boolean isUsed;
    private long sourceNumber;
    private int skips;
    private int batches;

    RunsFollowTheirMode(final TableIsReplay tables, final StreamsAreLinearizable streams) {
        this.tables = tables;
        this.streams = streams;
    }

    public void use() {
        isUsed = true;
        streams.exempt(name -> name.startsWith(QueuesKeepTheirPromises.PREFIX));
    }

    public boolean hasSource() {
        return sourceNumber != 0;
    }

    public int skips() {
        return skips;
    }

    public List<Message> runs() {
        return streams.stream(streams.now(), TARGET).messages();
    }

    public List<Message> rules() {
        return streams.stream(streams.now(), SOURCE).messages();
    }

    /** The number of the current state. */
    public int now() {
        return batches;
    }

    /** XJOBRETRY NOW has declined a run because of the rule's mode. */
    public void onOverlap(final int since, final Message rule) {
        final Series series = allSeries.get(keyOf(rule));
        if (series != null && series.overlapsAfter < since) {
            throw broken(rule + " is told overlap, but its last run " + series.lastRun + " was not open");
        }
    }

    private static String keyOf(final Message message) {
        return message.value().split(" ", -1)[2];
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        if (isUsed && entry.kind() == RecordKind.MESSAGE) {
            final Message message = Message.of(entry);
            if (message.stream().equals(TARGET)) {
                ranInBatch.put(keyOf(message), message);
            }
        }
        if (isUsed && !entry.hasMore() && (entry.kind() == RecordKind.TABLE || entry.kind() == RecordKind.MESSAGE)) {
            checkBatch(tables.rowsAfter(entry.index(), entry.term()));
            ranInBatch.clear();
        }
    }

    /** The scheduler ends its batch and changes no group, so the groups are still as it has seen them. */
    private void checkBatch(final SortedMap<byte[], byte[]> rows) {
        batches++;
        final long number = ObservedStream.number(SOURCE, rows);
        if (number != sourceNumber) {
            allSeries.clear();
            sourceNumber = number;
        }
        final Map<String, ByteBuffer> rowsById = new HashMap<>();
        rows.subMap(new byte[] {'K'}, new byte[] {'K' + 1}).forEach((key, bytes) -> {
            final ByteBuffer value = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
            if (Long.reverseBytes(ByteBuffer.wrap(key).getLong(1)) == number) {
                rowsById.put(value.getLong(Long.BYTES) + "-" + value.getLong(2 * Long.BYTES), value);
            }
        });
        for (final Message rule : rules()) {
            final ByteBuffer row = rowsById.get(rule.id());
            if (row == null) {
                throw broken(rule + " has no row");
            }
            checkRule(rule, row, rows);
        }
    }

    private void checkRule(final Message rule, final ByteBuffer row, final SortedMap<byte[], byte[]> rows) {
        final Series series = allSeries.computeIfAbsent(keyOf(rule), unused -> new Series());
        final Message run = ranInBatch.get(keyOf(rule));
        final long dueMs = row.getLong(0);
        if (run != null) {
            if (series.mustKnowLastRun && shouldSkip(rule, series, rows)) {
                throw broken(rule + " adds " + run + " beside " + series.lastRun);
            }
            final boolean isExtra = series.dueMs < HELD && !run.value().endsWith(" " + series.dueMs);
            if (isExtra && dueMs != series.dueMs) {
                throw broken(run + " moves the next time of " + rule);
            }
            series.lastRun = run.id();
            series.targetNumber = ObservedStream.number(TARGET, rows);
            series.mustKnowLastRun = hasMode(rule);
            series.skipped = 0;
        } else if (dueMs > series.dueMs && dueMs < HELD) {
            if (!shouldSkip(rule, series, rows)) {
                throw broken(rule + " loses its run of " + series.dueMs);
            }
            series.skipped++;
            skips++;
        }
        series.dueMs = dueMs;
        if (shouldSkip(rule, series, rows)) {
            series.overlapsAfter = batches;
        }
        final long counted = row.capacity() > SKIPPED_IN_ROW ? row.getLong(SKIPPED_IN_ROW) : 0;
        if (counted != series.skipped) {
            throw broken(rule + " counts " + counted + " of " + series.skipped + " skipped runs");
        }
    }

    private static boolean hasMode(final Message rule) {
        return rule.value().contains("skip-if");
    }

    private boolean shouldSkip(final Message rule, final Series series, final SortedMap<byte[], byte[]> rows) {
        final List<ObservedGroup> groups = GROUPS.stream()
                .map(name -> ObservedGroup.of(rows, name))
                .filter(group -> group.number() != 0)
                .toList();
        if (!hasMode(rule) || groups.isEmpty() || series.targetNumber != ObservedStream.number(TARGET, rows)) {
            return false;
        }
        return runs().stream()
                .filter(run -> run.id().equals(series.lastRun))
                .anyMatch(run -> groups.stream().allMatch(group -> isOpen(run, group, rule)));
    }

    private static boolean isOpen(final Message run, final ObservedGroup group, final Message rule) {
        final Long deliveries = group.deliveries().get(run.id());
        if (deliveries == null) {
            return run.compareTo(group.lastId()) > 0;
        }
        return deliveries == 0 || waitsForItsKey(run, group) || rule.value().endsWith("skip-if-unfinished");
    }

    /** A run that was delivered before its group got ORDERBY can wait for its key too. */
    private static boolean waitsForItsKey(final Message run, final ObservedGroup group) {
        return group.limits().isOrdered() && group.limits().waiting().contains(run.id());
    }
}
