package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Only live messages are copied. Unless a committed trim has passed them, they are gathered: only if that is turned on, only
 * once, and only when they are old.
 */
public final class CopiesAreNeeded extends SimulationInvariant {

    private final CommittedLog committed;
    private final StreamsAreLinearizable streams;

    /** When each entry was first written, by its index and term. */
    private final Map<List<Long>, Long> writtenNs = new HashMap<>();

    private LongSupplier clock = () -> 0;
    private long ageNs = Long.MAX_VALUE;
    private int gathered;

    CopiesAreNeeded(final CommittedLog committed, final StreamsAreLinearizable streams) {
        this.committed = committed;
        this.streams = streams;
    }

    public void allowGathering(final long leastAgeNs, final LongSupplier nowNs) {
        ageNs = leastAgeNs;
        clock = nowNs;
    }

    /** How many packs were committed without a trim. */
    public int gathered() {
        return gathered;
    }

    @Override
    void onEntry(final ObservedMember member, final ObservedEntry entry) {
        if (RecordKind.holdsMessages(entry.kind())) {
            writtenNs.putIfAbsent(List.of(entry.index(), entry.term()), clock.getAsLong());
        }
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        if (!RecordKind.isCopy(entry.kind()) || ObservedRun.isRun(entry)) {
            return;
        }
        final List<Long> originals =
                Message.allOf(entry).stream().map(this::indexOfOriginal).toList();
        if (Collections.max(originals) >= committed.trimmedBefore(committed.lastIndex())) {
            checkGathered(entry, originals);
            gathered++;
        }
    }

    private long indexOfOriginal(final Message copy) {
        return streams.stream(streams.now(), copy.stream()).messages().stream()
                .filter(each ->
                        each.id().equals(copy.id()) && each.at(copy.index()).equals(copy))
                .findFirst()
                .orElseThrow(() -> broken(copy + " is not a copy of a live message"))
                .index();
    }

    private void checkGathered(final ObservedEntry pack, final List<Long> originals) {
        if (pack.kind() != RecordKind.PACK || ageNs == Long.MAX_VALUE) {
            throw broken(pack + " copies the entries " + originals + ", which are not trimmed");
        }
        for (final long index : originals) {
            final ObservedEntry original = committed.entry(index);
            if (original.kind() == RecordKind.PACK) {
                throw broken(pack + " gathers the pack " + original + " again");
            }
            if (original.kind() == RecordKind.MESSAGE && writtenNs(pack) - writtenNs(original) < ageNs) {
                throw broken(pack + " gathers the young message " + original);
            }
        }
    }

    /** Checks that a stream's messages are in packs, apart from single ones for which their node had no partner left. */
    public void checkPacked(final String name) {
        boolean followsPack = false;
        for (final Message message : streams.stream(streams.now(), name).messages()) {
            final boolean isPacked = committed.entry(message.index()).kind() == RecordKind.PACK;
            if (!isPacked && !followsPack) {
                throw broken("gathering is idle, but has left " + message);
            }
            followsPack = isPacked;
        }
    }

    private long writtenNs(final ObservedEntry entry) {
        return writtenNs.get(List.of(entry.index(), entry.term()));
    }
}
