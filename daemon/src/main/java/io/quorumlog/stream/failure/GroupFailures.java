package io.quorumlog.stream.failure;

import io.quorumlog.stream.group.GroupRow;
import io.quorumlog.stream.group.JobKey;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.WorkBudget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * A survey of one group's records, without the timeouts. It visits all of them in slices, but its memory depends only on the result's size.
 * Like a SCAN, it may miss a record that is added, moved or deleted between two slices.
 */
public final class GroupFailures {
    /** About a millisecond of work, and five before the JVM has compiled it. */
    private static final int STEPS_PER_SLICE = 2 * 1024;

    private final long stream;
    private final long group;
    private final RowMap rows;
    private final int most;
    private final FailureKey key = new FailureKey();

    /** The key after which the next slice starts. */
    private final FailureKey passed = new FailureKey();

    /** A ranking gets only the places that those before it have left. */
    private final List<Newest> rankings;

    /** If there are too many reasons, each pattern gets one place before any gets a second. */
    GroupFailures(final GroupRow group, final RowMap rows, final int most, final boolean isByReason) {
        stream = group.streamNumber;
        this.group = group.number;
        this.rows = rows;
        this.most = most;
        passed.records(stream, this.group);
        rankings = isByReason
                ? List.of(new Newest(most, FailureRow::pattern), new Newest(most, FailureRow::reason))
                : List.of(new Newest(most, FailureKey::number));
    }

    public boolean isOf(final GroupRow other) {
        return other.streamNumber == stream && other.number == group;
    }

    /** Visits further records, and returns whether it has reached the end. */
    public boolean visitSlice(final WorkBudget work) {
        final long end = Math.min(work.endOfSlice(), work.steps() + STEPS_PER_SLICE);
        for (boolean has = key.records(stream, group).firstAfter(passed, rows); has; has = key.next(rows)) {
            for (int i = 0; i < rankings.size() && hasReason(key.row); i++) {
                rankings.get(i).offer(key.row);
            }
            if (work.steps() >= end) {
                passed.record(FailureKey.job(key.row), FailureKey.number(key.row));
                return false;
            }
        }
        return true;
    }

    /** The chosen records that still exist, newest first. */
    public List<Failure> result() {
        final Set<Entry> chosen = new TreeSet<>(Entry.NEWEST_FIRST);
        for (final Newest ranking : rankings) {
            for (final Entry entry : ranking.result()) {
                if (chosen.size() < most) {
                    chosen.add(entry);
                }
            }
        }
        final List<Failure> failures = new ArrayList<>();
        for (final Entry entry : chosen) {
            if (key.record(entry.job, entry.number).find(rows) && hasReason(key.row)) {
                failures.add(FailureRow.decode(key.row));
            }
        }
        return failures;
    }

    private static boolean hasReason(final Row row) {
        return FailureRow.reason(row) != Failure.NO_TEXT;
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
