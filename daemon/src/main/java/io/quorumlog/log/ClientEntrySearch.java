package io.quorumlog.log;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.format.IndexList;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the client entry before or after an index. Control entries are listed in memory. Table and stream entries are not, but each
 * names the client entry before it, so crossing any number of them takes one read backwards or a binary search forwards.
 */
@NullMarked
final class ClientEntrySearch {
    private final LogState state;
    private final LogReader reader;

    // The last answers that needed a read. They concern committed entries, and callers repeat their questions.
    private long askedBefore = -1;
    private long foundBefore;
    private long askedAfter;
    private long foundAfter = -1;
    private long knownBase;
    private long lastBeforeBase;

    ClientEntrySearch(final LogState state, final LogReader reader) {
        this.state = state;
        this.reader = reader;
    }

    /** The index of the last client entry at or before {@code index}, even if it was deleted; 0 if there is none. */
    long lastAtMost(final long index) {
        if (state.recentClients().covers(index)) {
            return state.recentClients().lastAtMost(index);
        }
        final long candidate = state.nonClients().lastAbsentAtMost(index);
        if (candidate <= state.baseIndex()) {
            return lastBeforeBase();
        }
        if (!state.hasTable()) {
            return candidate;
        }
        if (candidate != askedBefore) {
            final LogRecord entry = reader.probe(candidate);
            foundBefore = RecordKind.isUnlisted(entry.kind())
                    ? TableEntry.lastClientIndex(entry.buffer(), LogRecord.HEADER_LENGTH)
                    : candidate;
            askedBefore = candidate;
        }
        return foundBefore;
    }

    private long lastBeforeBase() {
        if (knownBase != state.baseIndex()) {
            lastBeforeBase = reader.snapshot().lastClientIndex();
            knownBase = state.baseIndex();
        }
        return lastBeforeBase;
    }

    /** The first index at or after {@code index} that holds a client entry, or may hold one later. */
    long nextAtLeast(final long index) {
        final IndexList listed = state.nonClients();
        long next = index;
        for (int i = listed.countBelow(index); i < listed.size() && listed.get(i) == next; i++) {
            next++;
        }
        if (!state.hasTable() || next > state.lastIndex()) {
            return next;
        }
        if (next >= askedAfter && next <= foundAfter) {
            return foundAfter;
        }
        final long last = lastAtMost(state.lastIndex());
        if (last < next) {
            return state.lastIndex() + 1;
        }
        final long found = search(next, last);
        if (found <= state.commitIndex()) {
            askedAfter = next;
            foundAfter = found;
        }
        return found;
    }

    /** Probes at doubling distances first, because the next client entry is usually near. */
    private long search(final long from, final long knownClient) {
        long low = from;
        long high = knownClient;
        for (long step = 0; low < high; step = Math.min(2 * step + 1, high)) {
            final long probe = Math.min(low + step, (low + high) >>> 1);
            final long before = lastAtMost(probe);
            if (before >= low) {
                high = Math.min(before, probe);
            } else {
                low = probe + 1;
            }
        }
        return high;
    }
}
