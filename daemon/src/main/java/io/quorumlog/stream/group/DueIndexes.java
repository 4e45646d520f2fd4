package io.quorumlog.stream.group;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.StagedBatch;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** Keeps the {@link DueIndex}es and the {@link InFlight} counts of large groups for as long as this member makes all changes to the table. */
public final class DueIndexes {
    private static final int MAX_GROUPS = 4096;

    private final Groups groups;
    private final ReplicaLog log;
    private final StagedBatch staged;
    private final int rangeRuns;
    private final Long2ObjectHashMap<@Nullable DueIndex[]> byGroup = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<InFlight> inFlightByGroup = new Long2ObjectHashMap<>();
    private final StreamId lastId = new StreamId();
    private long term;
    private long usedMs;

    DueIndexes(final Groups groups, final ReplicaLog log, final StagedBatch staged, final int rangeRuns) {
        this.groups = groups;
        this.log = log;
        this.staged = staged;
        this.rangeRuns = rangeRuns;
    }

    /** That of the selected group. */
    @SuppressWarnings("EnumOrdinal")
    public DueIndex of(final DueOrder order, final boolean onlyAlone) {
        if (!isCached()) {
            return new DueIndex(groups, order, onlyAlone, rangeRuns).withBound(usedMs);
        }
        final int kind = 2 * order.ordinal() + (onlyAlone ? 1 : 0);

        final @Nullable DueIndex[] indexes =
                byGroup.computeIfAbsent(groups.row().number, _ -> new DueIndex[2 * DueOrder.values().length]);
        // Each index costs time in every change, so a group has only those that it uses.
        DueIndex index = indexes[kind];
        if (index == null) {
            index = new DueIndex(groups, order, onlyAlone, rangeRuns);
            indexes[kind] = index;
        }
        return index.follow(staged);
    }

    InFlight inFlight() {
        final InFlight inFlight = isCached()
                ? inFlightByGroup.computeIfAbsent(groups.row().number, _ -> new InFlight(groups, staged))
                : new InFlight(groups, staged);
        return inFlight.update();
    }

    /** Drops what is outdated, and returns whether the selected group is large enough for a cache. */
    private boolean isCached() {
        if (term != log.term()
                || groups.isInFuture(usedMs)
                || Math.max(byGroup.size(), inFlightByGroup.size()) > MAX_GROUPS) {
            forgetAll();
            term = log.term();
        }
        usedMs = groups.nowMs();
        final boolean isLarge = groups.row().pending() > rangeRuns;
        if (!isLarge) {
            forget();
        }
        return isLarge;
    }

    void forgetAll() {
        byGroup.clear();
        inFlightByGroup.clear();
    }

    void forgetInFlight() {
        inFlightByGroup.remove(groups.row().number);
    }

    void onAssigned(final long messages, final long deliveredMs, final long deliveries) {
        final InFlight inFlight = groups.row().policy().isLimited() ? inFlightByGroup.get(groups.row().number) : null;
        if (inFlight != null) {
            inFlight.onAssigned(messages, deliveredMs, deliveries);
        }
    }

    void forget() {
        forgetInFlight();
        byGroup.remove(groups.row().number);
    }

    void onRun(
            final long ms,
            final long sequence,
            final long consumer,
            final long deliveredMs,
            final long deliveries,
            final boolean isAlone) {
        final @Nullable DueIndex[] indexes = byGroup.get(groups.row().number);
        for (int i = 0; indexes != null && i < indexes.length; i++) {
            final DueIndex index = indexes[i];
            if (index != null) {
                index.onRun(lastId.set(ms, sequence), consumer, deliveredMs, deliveries, isAlone);
            }
        }
    }
}
