package io.quorumlog.sim.invariant;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.sim.invariant.ObservedFailures.Attempt;
import io.quorumlog.sim.invariant.ObservedFailures.Text;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * With the committed log as the witness: failure records agree with their texts, stay within their bounds, and end with their group and
 * with ERASE CHECK. In {@link #STREAM}, whose workers neither postpone nor claim, each attempt that ends without an acknowledgment gets
 * one record in the same batch, unless its message is deleted.
 */
public final class FailureRecordsAgree extends SimulationInvariant {
    public static final String STREAM = QueuesKeepTheirPromises.PREFIX + "failing";
    public static final char GROUP = 'z';

    private static final int MAX_PER_JOB = 20;

    private final CommittedLog committed;
    private final TableIsReplay tables;
    private final StreamsAreLinearizable streams;
    private ObservedFailures failures = ObservedFailures.of(new TreeMap<>(Arrays::compareUnsigned));
    private ObservedGroup group = ObservedGroup.of(new TreeMap<>(Arrays::compareUnsigned), GROUP);
    private long budget = Long.MAX_VALUE;
    private boolean isUsed;
    private boolean hasRoomForAll;
    private boolean hasRoomOnDisks;

    FailureRecordsAgree(
            final CommittedLog committed, final TableIsReplay tables, final StreamsAreLinearizable streams) {
        this.committed = committed;
        this.tables = tables;
        this.streams = streams;
    }

    public void use(final long tableBytes, final boolean isTableSmall, final boolean areDisksFinite) {
        isUsed = true;
        budget = tableBytes / 8;
        hasRoomOnDisks = !areDisksFinite;
        hasRoomForAll = hasRoomOnDisks && !isTableSmall;
        streams.exempt(name -> name.startsWith(STREAM));
    }

    public boolean isSetUp() {
        return group.hasPolicy();
    }

    /** Of the messages in {@link #STREAM}. */
    public List<String> ids() {
        return streams.stream(streams.now(), STREAM).messages().stream()
                .map(ObservedStream.Message::id)
                .toList();
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        if (entry.kind() != RecordKind.TABLE || entry.hasMore()) {
            return;
        }
        final SortedMap<byte[], byte[]> rows = tables.rowsAfter(entry.index(), entry.term());
        final ObservedFailures before = failures;
        failures = ObservedFailures.of(rows);
        if (failures.bytes() > budget) {
            throw broken("after " + entry + ", failure records take " + failures.bytes() + " bytes");
        }
        if (failures.bytes() > 0) {
            checkTexts(entry);
            checkOwners(entry, rows);
        }
        if (isUsed) {
            final ObservedGroup after = ObservedGroup.of(rows, GROUP);
            checkNewRecords(entry, before, after, hasRoomForAll);
            group = after;
        }
    }

    private void checkTexts(final ObservedEntry entry) {
        final Map<Text, Long> uses = failures.records().stream()
                .flatMap(each -> each.texts().stream())
                .collect(groupingBy(Function.identity(), counting()));
        if (!uses.equals(failures.counts())) {
            throw broken("after " + entry + ", records use " + uses + ", but the counts are " + failures.counts());
        }
        if (failures.missingBytes().values().stream().anyMatch(bytes -> bytes != 0)) {
            throw broken("after " + entry + ", texts and their parts differ by " + failures.missingBytes());
        }
    }

    private void checkOwners(final ObservedEntry entry, final SortedMap<byte[], byte[]> rows) {
        final Set<Long> groups = rows.subMap(new byte[] {'g'}, new byte[] {'h'}).values().stream()
                .map(value -> ByteBuffer.wrap(value).order(LITTLE_ENDIAN).getLong())
                .collect(toSet());
        if (!failures.records().stream().allMatch(each -> groups.contains(each.group()))) {
            throw broken("after " + entry + ", a deleted group has some of " + failures.records());
        }
        final Map<String, Long> perJob =
                failures.records().stream().collect(groupingBy(each -> each.group() + " " + each.id(), counting()));
        if (perJob.values().stream().anyMatch(count -> count > MAX_PER_JOB)) {
            throw broken("after " + entry + ", a job has too many records: " + perJob);
        }
    }

    private void checkNewRecords(
            final ObservedEntry entry,
            final ObservedFailures before,
            final ObservedGroup after,
            final boolean expectsAll) {
        final Set<Attempt> known = Set.copyOf(before.records());
        final List<String> recorded = failures.records().stream()
                .filter(each -> each.group() == after.number() && !known.contains(each))
                .map(each -> each.id() + " attempt " + each.attempt())
                .sorted()
                .toList();
        final List<String> ended = group.pending().keySet().stream()
                .filter(id -> group.number() == after.number() && hasFailed(id, after) && ids().contains(id))
                .map(id -> id + " attempt " + group.deliveries().get(id))
                .sorted()
                .toList();
        if (expectsAll ? !recorded.equals(ended) : !ended.containsAll(recorded)) {
            throw broken(entry + " ends " + ended + ", but records " + recorded);
        }
    }

    private boolean hasFailed(final String id, final ObservedGroup after) {
        if (group.pending().get(id).equals(ObservedGroup.RELEASED)) {
            return false;
        }
        if (!after.pending().containsKey(id)) {
            // No worker acknowledges a last attempt, so the message has become a dead letter.
            return group.maxDeliveries() > 0 && group.deliveries().get(id) >= group.maxDeliveries();
        }
        return after.pending().get(id).equals(ObservedGroup.RELEASED)
                || after.deliveries().get(id) > group.deliveries().get(id);
    }

    /** ERASE CHECK has returned this index. */
    public void onErasureChecked(final long index) {
        final ObservedFailures left = ObservedFailures.of(
                tables.rowsAfter(index, committed.entry(index).term()));
        if (left.bytes() > 0) {
            throw broken("an erasure up to " + index + " would keep " + left.records());
        }
    }

    @Override
    void atEnd() {
        if (hasRoomOnDisks && failures.bytes() > budget / 8 * 7) {
            throw broken("no room is made for new failure records, which take " + failures.bytes() + " bytes");
        }
    }
}
