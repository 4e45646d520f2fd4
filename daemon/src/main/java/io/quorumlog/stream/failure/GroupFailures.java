package io.quorumlog.stream.failure;

import io.quorumlog.stream.group.GroupRow;
import io.quorumlog.stream.group.JobKey;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;

/** Summarizes the selected group's records, without the timeouts. It visits all of them, but its memory depends only on the result's size. */
public final class GroupFailures {
    private final GroupRow group;
    private final RowMap rows;
    private final FailureKey key = new FailureKey();

    GroupFailures(final GroupRow group, final RowMap rows) {
        this.group = group;
        this.rows = rows;
    }

    /** Newest first. */
    public List<Failure> latest(final int most) {
        final Newest latest = new Newest(most, FailureKey::number);
        visit(latest::offer);
        return decode(latest.result());
    }

    /** The latest record of each reason, newest first. If there are too many, each pattern gets one place before any gets a second. */
    public List<Failure> byReason(final int most) {
        final Newest patterns = new Newest(most, FailureRow::pattern);
        final Newest reasons = new Newest(most, FailureRow::reason);
        visit(row -> {
            patterns.offer(row);
            reasons.offer(row);
        });
        final List<Entry> chosen = new ArrayList<>(patterns.result());
        final LongHashSet numbers = new LongHashSet();
        chosen.forEach(entry -> numbers.add(entry.number));
        for (final Entry entry : reasons.result()) {
            if (chosen.size() < most && !numbers.contains(entry.number)) {
                chosen.add(entry);
            }
        }
        chosen.sort(Entry.NEWEST_FIRST);
        return decode(chosen);
    }

    private void visit(final Consumer<Row> visitor) {
        for (boolean has = key.records(group.streamNumber, group.number).first(rows); has; has = key.next(rows)) {
            if (FailureRow.reason(key.row) != Failure.NO_TEXT) {
                visitor.accept(key.row);
            }
        }
    }

    private List<Failure> decode(final List<Entry> entries) {
        final List<Failure> failures = new ArrayList<>();
        for (final Entry entry : entries) {
            key.record(entry.job, entry.number).find(rows);
            failures.add(FailureRow.decode(key.row));
        }
        return failures;
    }

    private record Entry(long kind, JobKey job, long number) {
        static final Comparator<Entry> NEWEST_FIRST = (a, b) -> Long.compare(b.number, a.number);
    }

    /** Finds the newest record of each kind, for the kinds whose records are the newest. */
    private static final class Newest {
        private static final int LEAST_CAPACITY = 256;

        private final int most;
        private final ToLongFunction<Row> kindOf;
        private final Long2ObjectHashMap<Entry> byKind = new Long2ObjectHashMap<>();

        /** Enough kinds have a newer record than this number. */
        private long floor;

        Newest(final int most, final ToLongFunction<Row> kindOf) {
            this.most = most;
            this.kindOf = kindOf;
        }

        void offer(final Row row) {
            final long number = FailureKey.number(row);
            if (number < floor) {
                return;
            }
            final long kind = kindOf.applyAsLong(row);
            final Entry known = byKind.get(kind);
            if (known == null || known.number < number) {
                byKind.put(kind, new Entry(kind, FailureKey.job(row), number));
            }
            if (byKind.size() > Math.max(LEAST_CAPACITY, 4 * most)) {
                final List<Entry> kept = result();
                byKind.clear();
                kept.forEach(entry -> byKind.put(entry.kind, entry));
                floor = kept.get(most - 1).number;
            }
        }

        List<Entry> result() {
            final List<Entry> all = new ArrayList<>(byKind.values());
            all.sort(Entry.NEWEST_FIRST);
            return all.subList(0, Math.min(most, all.size()));
        }
    }
}
