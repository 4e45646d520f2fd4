package io.quorumlog.sim.invariant;

import io.quorumlog.raft.RoleKind;

/**
 * An entry is committed when a majority of the voters holds it on stable storage, and a leader counts entries of its own term only: older
 * ones commit with them (thesis 3.6.2, figure 3.7, and 10.2.1 for the leader's own disk). A blank member holds nothing that
 * counts, but one whose disk was wiped may have said so before. What would follow from a breach takes a rare second failure
 * to show; this takes none.
 */
final class CommitNeedsMajority extends SimulationInvariant {
    private final ObservedMember[] members;
private final Memberships memberships;
/** The newest membership in the log of the member that is committing. */
private ObservedMembership counting;

    CommitNeedsMajority(final ObservedMember[] members, final Memberships memberships) {
this.memberships = memberships;
        this.members = members;
    }

    @Override
    void onCommit(final ObservedMember member, final long commitIndex) {
counting = memberships.of(member);
        if (member.role() == RoleKind.LEADER && member.termAt(commitIndex) != member.roleTerm()) {
            throw broken(member + " commits " + member.entry(commitIndex) + " of an earlier term by counting");
        }
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
if (!counting.hasMajority(id -> holds(members[id - 1], entry))) {
throw broken(entry + " is committed, but not on the disks of a majority of " + counting);
}
}

private static boolean holds(final ObservedMember member, final ObservedEntry entry) {
return !member.isBlank() && member.isDurable(entry.index()) && member.holds(entry) || member.hasLost(entry);
}
}
