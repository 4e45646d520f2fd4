package io.quorumlog.stream.group;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.raft.Invariant;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.Row;
import org.agrona.DirectBuffer;

/** Proposes changes to a group's rows, and counts how much of their reservation is left. */
final class GroupEffects {
    private final Proposer proposer;
    private int room;

    GroupEffects(final Proposer proposer) {
        this.proposer = proposer;
    }

    boolean reserve(final int bytes) {
        room = proposer.reserve(0, 0, bytes) ? bytes : 0;
        return room > 0;
    }

    void useReserved(final int bytes) {
        room = bytes;
    }

    int room() {
        return room;
    }

    void put(final GroupKey key, final int valueLength) {
        take(key.length + valueLength);
        proposer.put(key.buffer, key.length, valueLength);
    }

    /** Like {@link #put}, for a row whose end rarely changes. */
    void update(final GroupKey key, final int valueLength) {
        take(key.length + valueLength);
        proposer.update(key.buffer, key.length, valueLength);
    }

    void patch(final Row row, final DirectBuffer value) {
        take(row.keyLength() + value.capacity());
        proposer.patch(row, value, value.capacity());
    }

    void delete(final GroupKey key) {
        take(key.length);
        proposer.delete(key.buffer, key.length);
    }

    void clear(final GroupKey key, final int prefixLength) {
        take(prefixLength);
        proposer.clear(key.buffer, prefixLength);
    }

    private void take(final int rowBytes) {
        room -= TableEntry.EFFECT_HEADER_LENGTH + rowBytes;
        Invariant.check(room >= 0, "a group's effects exceed their reservation (room, row)", room, rowBytes);
    }
}
