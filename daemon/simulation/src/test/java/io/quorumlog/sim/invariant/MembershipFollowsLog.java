package io.quorumlog.sim.invariant;

/**
 * A node uses the newest membership in its log, and announces only committed ones. It disconnects a member once it knows
 * that the removal is committed, so that this member cannot disrupt the cluster (thesis 4.2.3).
 */
final class MembershipFollowsLog extends SimulationInvariant {
    private final Memberships memberships;

    MembershipFollowsLog(final Memberships memberships) {
        this.memberships = memberships;
    }

    @Override
    void onMembership(final ObservedMember member, final long newestIndex, final long announcedIndex) {
        if (memberships.of(member).index() != newestIndex) {
            throw broken(member + " uses membership " + newestIndex + ", but its log has " + memberships.of(member));
        }
        if (memberships.committedAt(announcedIndex).index() != announcedIndex) {
            throw broken(member + " announces membership " + announcedIndex + ", which is not committed");
        }
        for (final int removed : memberships.committedAt(member.commitIndex()).removed()) {
            if (member.isConnectedTo(removed)) {
                throw broken(member + " stays connected to the removed member " + removed);
            }
        }
    }
}
