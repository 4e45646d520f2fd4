package io.quorumlog.sim.invariant;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * In a ready table, every live pointer leads to an entry in the member's own files, even if the rows are not committed.
 */
final class PointersResolve extends SimulationInvariant {
    private final CommittedLog committed;
    private final TableIsReplay tables;

    /** The end and the base of each member's log at its last check. */
    private final Map<Integer, List<Long>> checked = new HashMap<>();

    /** The lowest live index by the index and term of a log's end, which saves decoding the same streams for each member. */
    private final Map<List<Long>, Long> lowestIndexes = new HashMap<>();

    PointersResolve(final CommittedLog committed, final TableIsReplay tables) {
        this.committed = committed;
        this.tables = tables;
    }

    void onReadyTable(final ObservedMember member, final long baseIndex) {
        final List<Long> position = List.of(member.lastIndex(), member.lastTerm(), baseIndex);
        if (baseIndex == 0 || member.endsWithinBatch() || position.equals(checked.put(member.id(), position))) {
            return;
        }
        final List<Long> end = List.of(member.lastIndex(), member.lastTerm());
        if (lowestIndexes.getOrDefault(end, 0L) > baseIndex) {
            return;
        }
        // Nodes are newer than their messages. Those without a live message may be gone, and are committed.
        final Map<String, ObservedStream> all = ObservedStream.all(
                tables.rowsAfter(member.lastIndex(), member.lastTerm()),
                index -> index > baseIndex ? member.entry(index) : committed.entry(index));
        all.forEach((name, stream) -> {
            lowestIndexes.merge(end, stream.lowestIndex(), Math::min);
            if (stream.lowestIndex() <= baseIndex) {
                throw broken(member + " lacks the entries up to " + baseIndex + ", but " + name + " is " + stream);
            }
        });
    }
}
