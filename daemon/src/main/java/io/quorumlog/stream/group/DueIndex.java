package io.quorumlog.stream.group;

import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.StagedBatch;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the selected group's pending messages by time. It splits the IDs into ranges, and keeps a lower bound on the times in each.
 * A search reads only ranges whose bound is due, and makes that exact. It is a leader's cache, and can be dropped at any time.
 */
public final class DueIndex {
    /** A pending message that is due. */
    public record Due(StreamId id, long dueMs, long deliveredMs, long deliveries) {}

    /** The runs whose last ID is at least {@code start}, and below that of the next range. */
    private static final class Range {
        final StreamId start;
        long boundMs;
        int runs;

        /** Whether a transaction has set the bound, which is wrong if that is discarded. */
        boolean isStaged;

        Range(final StreamId start, final long boundMs, final int runs) {
            this.start = start;
            this.boundMs = boundMs;
            this.runs = runs;
        }
    }

    private final Groups groups;
    private final DueOrder order;
    private final int rangeRuns;
    private final TreeMap<StreamId, Range> ranges = new TreeMap<>(StreamId::compare);
    private long boundMs = Long.MIN_VALUE;
    private boolean isStaged;
    private long discards;

    DueIndex(final Groups groups, final DueOrder order, final int rangeRuns) {
        this.groups = groups;
        this.order = order;
        this.rangeRuns = rangeRuns;
        add(new StreamId(), boundMs);
    }

    private Range add(final StreamId start, final long bound) {
        final Range range = new Range(start, bound, rangeRuns);
        range.isStaged = isStaged;
        ranges.put(start, range);
        return range;
    }

    /** To be called before each use. */
    DueIndex follow(final StagedBatch staged) {
        if (isStaged && discards != staged.discards()) {
            endTransaction(false);
        }
        if (!isStaged && staged.isOpen()) {
            isStaged = true;
            discards = staged.discards();
            staged.unlessDiscarded(() -> endTransaction(true));
        }
        return this;
    }

    private void endTransaction(final boolean isAppended) {
        isStaged = false;
        for (final Range range : ranges.values()) {
            range.boundMs = range.isStaged && !isAppended ? Long.MIN_VALUE : range.boundMs;
            range.isStaged = false;
            boundMs = Math.min(boundMs, range.boundMs);
        }
    }

    /** No message is due before this. */
    public long boundMs() {
        return boundMs;
    }

    void onRun(final StreamId lastId, final long deliveredMs, final long deliveries) {
        final Range range = Objects.requireNonNull(ranges.floorEntry(lastId)).getValue();
        range.boundMs = Math.min(range.boundMs, dueMs(deliveredMs, deliveries));
        boundMs = Math.min(boundMs, range.boundMs);
    }

    private long dueMs(final long deliveredMs, final long deliveries) {
        return order.timeMs(groups, deliveredMs, deliveries);
    }

    /**
     * Returns the earliest messages up to a time, or null if the search must be repeated in a later iteration.
     *
     * @param isWanted may read the log; a message that it refuses need not be offered again
     */
    public @Nullable List<Due> find(final long untilMs, final int most, final Predicate<StreamId> isWanted) {
        return boundMs > untilMs ? List.of() : new Search(untilMs, most, isWanted).run();
    }

    /** Gives a small group's new index its bound if nothing is due by this time. That is usual, and then needs no search. */
    DueIndex withBound(final long nowMs) {
        final PendingCursor pending = groups.pending();
        final Range all = ranges.firstEntry().getValue();
        long earliestMs = Policy.NEVER;
        for (boolean has = pending.seekRun(all.start, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
                has && earliestMs > nowMs;
                has = pending.nextRun()) {
            earliestMs = Math.min(earliestMs, dueMs(pending.deliveredMs(), pending.deliveries()));
        }
        boundMs = earliestMs > nowMs ? earliestMs : boundMs;
        return this;
    }

    private final class Search {
        private static final Comparator<Due> EARLIEST =
                Comparator.comparingLong(Due::dueMs).thenComparing(Due::id, StreamId::compare);

        private final long untilMs;
        private final int most;
        private final Predicate<StreamId> isWanted;
        private final TreeSet<Due> found = new TreeSet<>(EARLIEST);
        private final PriorityQueue<Range> unread =
                new PriorityQueue<>(Comparator.<Range>comparingLong(range -> range.boundMs)
                        .thenComparing(range -> range.start, StreamId::compare));
        private final PendingCursor pending = groups.pending();
        private int refused;

        Search(final long untilMs, final int most, final Predicate<StreamId> isWanted) {
            this.untilMs = untilMs;
            this.most = most;
            this.isWanted = isWanted;
        }

        @Nullable
        List<Due> run() {
            ranges.values().stream().filter(range -> range.boundMs <= untilMs).forEach(unread::add);
            // Only reads that improve a bound count, so a repeated search gets further.
            int budget = rangeRuns;
            while (budget > 0 && !unread.isEmpty() && fits(unread.element().boundMs, unread.element().start)) {
                final Range range = unread.remove();
                final long before = range.boundMs;
                refused = 0;
                read(range);
                budget -= range.boundMs == before ? 0 : 1 + refused / rangeRuns;
            }
            merge();
            return budget <= 0 && !unread.isEmpty() ? null : List.copyOf(found);
        }

        private boolean fits(final long dueMs, final StreamId id) {
            return dueMs <= untilMs
                    && (found.size() < most || EARLIEST.compare(new Due(id, dueMs, 0, 0), found.last()) < 0);
        }

        private void read(final Range range) {
            final StreamId end = ranges.higherKey(range.start);
            long earliestMs = Policy.NEVER;
            int runs = 0;
            for (boolean has = pending.seekRun(range.start, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
                    has && (end == null || pending.lastOfRun().compare(end) < 0);
                    has = pending.nextRun()) {
                if (runs == rangeRuns) {
                    unread.add(add(pending.lastOfRun().copy(), range.boundMs));
                    break;
                }
                runs++;
                earliestMs = Math.min(earliestMs, readRun());
            }
            range.boundMs = earliestMs;
            range.runs = runs;
            range.isStaged = isStaged;
        }

        private long readRun() {
            final long dueMs = dueMs(pending.deliveredMs(), pending.deliveries());
            boolean hasWanted = false;
            do {
                if (!fits(dueMs, pending.id())) {
                    return dueMs;
                }
                if (isWanted.test(pending.id())) {
                    hasWanted = true;
                    found.add(new Due(pending.id().copy(), dueMs, pending.deliveredMs(), pending.deliveries()));
                } else {
                    refused++;
                }
                if (found.size() > most) {
                    found.pollLast();
                }
            } while (pending.nextInRun());
            return hasWanted ? dueMs : Policy.NEVER;
        }
    }

    private void merge() {
        final Iterator<Range> all = ranges.values().iterator();
        Range previous = all.next();
        boundMs = previous.boundMs;
        while (all.hasNext()) {
            final Range range = all.next();
            boundMs = Math.min(boundMs, range.boundMs);
            if (previous.runs + range.runs < rangeRuns) {
                previous.runs += range.runs;
                previous.isStaged |= range.isStaged;
                previous.boundMs = Math.min(previous.boundMs, range.boundMs);
                all.remove();
            } else {
                previous = range;
            }
        }
    }
}
