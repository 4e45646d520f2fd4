package io.quorumlog.stream.group;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.StagedBatch;
import java.util.stream.Stream;
import org.agrona.collections.Long2ObjectHashMap;

/** Keeps the {@link DueIndex}es of large groups for as long as this member makes all changes to the table. */
public final class DueIndexes {
    private static final int MAX_GROUPS = 4096;

    private final Groups groups;
    private final ReplicaLog log;
    private final StagedBatch staged;
    private final int rangeRuns;
    private final Long2ObjectHashMap<DueIndex[]> byGroup = new Long2ObjectHashMap<>();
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
            return new DueIndex(groups, order, rangeRuns);
        }

        return byGroup
                .computeIfAbsent(
                        groups.row().number,
                        unused -> Stream.of(DueOrder.values())
                                .map(each -> new DueIndex(groups, each, rangeRuns))
                                .toArray(DueIndex[]::new))[order.ordinal()]
                .follow(staged);
    }

    void forgetAll() {
        byGroup.clear();
    }

    void forget() {
        byGroup.remove(groups.row().number);
    }

    void onRun(final long ms, final long sequence, final long deliveredMs, final long deliveries) {
        final DueIndex[] indexes = byGroup.get(groups.row().number);
        for (int i = 0; indexes != null && i < indexes.length; i++) {
            indexes[i].onRun(lastId.set(ms, sequence), deliveredMs, deliveries);
        }
    }
}
