package io.quorumlog.stream.group;

import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.StagedBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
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

        Range(final StreamId start, final long boundMs, final int runs) {
            this.start = start;
            this.boundMs = boundMs;
            this.runs = runs;
        }
    }

    private static final Comparator<Range> BY_BOUND = (one, other) ->
            one.boundMs == other.boundMs ? one.start.compare(other.start) : Long.compare(one.boundMs, other.boundMs);

    private final Groups groups;
    private final DueOrder order;
    private final boolean onlyAlone;
    private final int rangeRuns;
    private final TreeMap<StreamId, Range> ranges = new TreeMap<>(StreamId::compare);

    /** The same ranges, except those that the current search has read. */
    private final TreeSet<Range> byBound = new TreeSet<>(BY_BOUND);

    /** The ranges whose bound a transaction has set, which is wrong if that is discarded. */
    private final Set<Range> stagedRanges = new LinkedHashSet<>();

    private boolean isStaged;
    private long discards;

    DueIndex(final Groups groups, final DueOrder order, final boolean onlyAlone, final int rangeRuns) {
        this.onlyAlone = onlyAlone;
        this.groups = groups;
        this.order = order;
        this.rangeRuns = rangeRuns;
        add(new StreamId(), Long.MIN_VALUE);
    }

    private void add(final StreamId start, final long boundMs) {
        final Range range = new Range(start, boundMs, rangeRuns);
        ranges.put(start, range);
        list(range);
    }

    private void list(final Range range) {
        byBound.add(range);
        if (isStaged) {
            stagedRanges.add(range);
        }
    }

    private void lowerBound(final Range range, final long boundMs) {
        if (boundMs < range.boundMs) {
            byBound.remove(range);
            range.boundMs = boundMs;
            byBound.add(range);
        }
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
        if (!isAppended) {
            stagedRanges.forEach(range -> lowerBound(range, Long.MIN_VALUE));
        }
        stagedRanges.clear();
    }

    /** No message is due before this. */
    public long boundMs() {
        return byBound.first().boundMs;
    }

    void onRun(
            final StreamId lastId,
            final long consumer,
            final long deliveredMs,
            final long deliveries,
            final boolean isAlone) {
        final long dueMs = dueMs(consumer, deliveredMs, deliveries, isAlone);
        if (dueMs != Policy.NEVER) {
            lowerBound(Objects.requireNonNull(ranges.floorEntry(lastId)).getValue(), dueMs);
        }
    }

    private long dueMs(final PendingCursor run) {
        return dueMs(run.consumer(), run.deliveredMs(), run.deliveries(), run.isAlone());
    }

    private long dueMs(final long consumer, final long deliveredMs, final long deliveries, final boolean isAlone) {
        if (!order.includes(groups.row().policy(), consumer, deliveries)) {
            return Policy.NEVER;
        }
        return onlyAlone && !isAlone ? Policy.NEVER : order.timeMs(groups, deliveredMs, deliveries);
    }

    /**
     * Returns the earliest messages up to a time, or null if the search must be repeated in a later iteration.
     *
     * @param isWanted may read the log; a message that it refuses need not be offered again
     */
    public @Nullable List<Due> find(final long untilMs, final int most, final Predicate<StreamId> isWanted) {
        return boundMs() > untilMs ? List.of() : new Search(untilMs, most, isWanted).run();
    }

    /** Gives a small group's new index its bound if nothing is due by this time. That is usual, and then needs no search. */
    DueIndex withBound(final long nowMs) {
        final PendingCursor pending = groups.pending();
        final Range all = ranges.firstEntry().getValue();
        long earliestMs = Policy.NEVER;
        for (boolean has = pending.seekRun(all.start, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
                has && earliestMs > nowMs;
                has = pending.nextRun()) {
            earliestMs = Math.min(earliestMs, dueMs(pending));
        }
        all.boundMs = earliestMs > nowMs ? earliestMs : all.boundMs;
        return this;
    }

    private final class Search {
        private static final Comparator<Due> EARLIEST =
                Comparator.comparingLong(Due::dueMs).thenComparing(Due::id, StreamId::compare);

        private final long untilMs;
        private final int most;
        private final Predicate<StreamId> isWanted;
        private final TreeSet<Due> found = new TreeSet<>(EARLIEST);
        private final List<Range> visited = new ArrayList<>();
        private final PendingCursor pending = groups.pending();
        private int refused;

        Search(final long untilMs, final int most, final Predicate<StreamId> isWanted) {
            this.untilMs = untilMs;
            this.most = most;
            this.isWanted = isWanted;
        }

        @Nullable
        List<Due> run() {
            // Only reads that improve a bound count, so a repeated search gets further.
            int budget = rangeRuns;
            try {
                while (!byBound.isEmpty() && fits(byBound.first().boundMs, byBound.first().start)) {
                    if (budget <= 0) {
                        return null;
                    }
                    final Range range = Objects.requireNonNull(byBound.pollFirst());
                    final long before = range.boundMs;
                    visited.add(range);
                    refused = 0;
                    read(range);
                    budget -= range.boundMs == before ? 0 : 1 + refused / rangeRuns;
                }
                return List.copyOf(found);
            } finally {
                visited.forEach(DueIndex.this::list);
                for (final Range range : visited) {
                    joinToPrevious(ranges.higherKey(range.start));
                    joinToPrevious(range.start);
                }
            }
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
                    add(pending.lastOfRun().copy(), range.boundMs);
                    break;
                }
                runs++;
                earliestMs = Math.min(earliestMs, readRun());
            }
            range.boundMs = earliestMs;
            range.runs = runs;
        }

        private long readRun() {
            final long dueMs = dueMs(pending);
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

    /** If a range starts there, and the two are small. */
    private void joinToPrevious(final @Nullable StreamId start) {
        final Range range = start == null || start.isZero() ? null : ranges.get(start);
        if (range == null) {
            return;
        }
        final Range previous =
                Objects.requireNonNull(ranges.lowerEntry(range.start)).getValue();
        if (previous.runs + range.runs < rangeRuns) {
            ranges.remove(range.start);
            byBound.remove(range);
            previous.runs += range.runs;
            lowerBound(previous, range.boundMs);
            if (stagedRanges.remove(range)) {
                stagedRanges.add(previous);
            }
        }
    }
}
