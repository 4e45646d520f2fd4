package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.raft.RoleKind;

/**
 * Consecutive memberships differ by at most one voter, and a leader appends one only after the previous one and an entry
 * of its own term are committed (thesis 4.1, and its correction of 2015). Members join as learners, and IDs never return.
 */
final class OneChangeAtATime extends SimulationInvariant {
    private final Memberships memberships;

    OneChangeAtATime(final Memberships memberships) {
        this.memberships = memberships;
    }

    @Override
    void onEntry(final ObservedMember member, final ObservedEntry entry) {
        if (entry.kind() != RecordKind.MEMBERS || member.role() != RoleKind.LEADER) {
            return;
        }
        final ObservedMembership previous = memberships.of(member);
        final ObservedMembership next = ObservedMembership.of(entry);
        final String change = member + " changes " + previous + " to " + next;
        if (member.termAt(member.commitIndex()) != entry.term()) {
            throw broken(change + " before it has committed an entry of its term");
        }
        if (previous.index() > member.commitIndex()) {
            throw broken(change + " before the former is committed");
        }
        if (previous.changedVoters(next) > 1 || !previous.members().containsAll(next.voters())) {
            throw broken(change + " in one step");
        }
        final boolean remembersAll = next.removed().containsAll(previous.removed())
                && previous.members().stream()
                        .allMatch(id -> next.members().contains(id) || next.removed().contains(id));
        if (!remembersAll || next.members().stream().anyMatch(next.removed()::contains)) {
            throw broken(change + ", with the removed IDs " + next.removed());
        }
    }
}
