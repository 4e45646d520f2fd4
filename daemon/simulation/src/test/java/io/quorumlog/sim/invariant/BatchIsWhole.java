package io.quorumlog.sim.invariant;

import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.peer.EntryBatch;
import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.raft.RoleKind;
import org.agrona.collections.LongHashSet;

/**
 * The entries of a MULTI are consecutive and form an atomic batch. No frame, commit index or log ends within such a batch,
 * except the log of a leader that is still adding to it.
 */
final class BatchIsWhole extends SimulationInvariant {
    private static final long NONE = -1;

    /** Numbers of the requests that are not the last of their MULTI. */
    private final LongHashSet continued = new LongHashSet();

    private long expectedNumber = NONE;

    @Override
    void onRequest(final ClientRequest request) {
        if (request.isContinued()) {
            continued.add(request.number());
        }
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        final long number = entry.kind() == RecordKind.CLIENT ? ClientPayload.number(entry.payload()) : NONE;
        if (expectedNumber != NONE ? number != expectedNumber : number > 0 && continued.contains(number - 1)) {
            throw broken(entry + " holds request " + number + ", which splits a MULTI");
        }
        expectedNumber = number != NONE && continued.contains(number) ? number + 1 : NONE;
        if (expectedNumber != NONE && !entry.hasMore()) {
            throw broken(entry + " ends an atomic batch within a MULTI");
        }
    }

    @Override
    void onCommit(final ObservedMember member, final long commitIndex) {
        if (commitIndex > member.baseIndex() && member.entry(commitIndex).hasMore()) {
            throw broken(member + " commits up to " + commitIndex + ", within a batch");
        }
    }

    @Override
    void onSend(final ObservedMember member, final int to, final PeerMessage message) {
        if (message instanceof AppendEntries append) {
            boolean hasMore = false;
            for (final EntryBatch entries = append.entries(); entries.next(); ) {
                hasMore = entries.entry().hasMore();
            }
            if (hasMore) {
                throw broken(member + " sends a frame that ends within a batch");
            }
        }
    }

    @Override
    void onRestart(final ObservedMember member) {
        checkEnd(member);
    }

    @Override
    void onState(final ObservedMember member, final long firstIndex, final long baseIndex, final int level) {
        if (member.role() != RoleKind.LEADER) {
            checkEnd(member);
        }
    }

    private void checkEnd(final ObservedMember member) {
        if (member.endsWithinBatch()) {
            throw broken("the log of " + member + " ends within a batch");
        }
    }
}
