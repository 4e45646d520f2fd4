package io.quorumlog.stream.group;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.StagedBatch;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** Keeps the {@link DueIndex}es of large groups for as long as this member makes all changes to the table. */
public final class DueIndexes {
    private static final int MAX_GROUPS = 4096;

    private final Groups groups;
    private final ReplicaLog log;
    private final StagedBatch staged;
    private final int rangeRuns;
    private final Long2ObjectHashMap<@Nullable DueIndex[]> byGroup = new Long2ObjectHashMap<>();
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
    public DueIndex of(final DueOrder order) {
        if (term != log.term() || groups.isInFuture(usedMs) || byGroup.size() > MAX_GROUPS) {
            byGroup.clear();
            term = log.term();
        }
        usedMs = groups.nowMs();
        if (groups.row().pending() <= rangeRuns) {
            forget();
            return new DueIndex(groups, order, rangeRuns).withBound(usedMs);
        }

        final @Nullable DueIndex[] indexes =
                byGroup.computeIfAbsent(groups.row().number, unused -> new DueIndex[DueOrder.values().length]);
        // Each index costs time in every change, so a group has only those that it uses.
        DueIndex index = indexes[order.ordinal()];
        if (index == null) {
            index = new DueIndex(groups, order, rangeRuns);
            indexes[order.ordinal()] = index;
        }
        return index.follow(staged);
    }

    void forgetAll() {
        byGroup.clear();
    }

    void forget() {
        byGroup.remove(groups.row().number);
    }

    void onRun(final long ms, final long sequence, final long deliveredMs, final long deliveries) {
        final @Nullable DueIndex[] indexes = byGroup.get(groups.row().number);
        for (int i = 0; indexes != null && i < indexes.length; i++) {
            final DueIndex index = indexes[i];
            if (index != null) {
                index.onRun(lastId.set(ms, sequence), deliveredMs, deliveries);
            }
        }
    }
}
