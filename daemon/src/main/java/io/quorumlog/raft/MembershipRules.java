package io.quorumlog.raft;

import org.jspecify.annotations.NullUnmarked;

/**
 * Decides whether a leader may append a membership change. Members change one voter at a time, so that every majority
 * of the old voters overlaps every majority of the new ones (thesis 4.1). {@code docs/internals/blank-members.md} gives
 * the reason for each rule.
 */
@NullUnmarked
final class MembershipRules {
    private MembershipRules() {}

    /** Returns why the change must wait, or null if it can be appended now. */
    static String obstacle(final Raft raft, final Leader leader, final Membership next) {
        // Otherwise two leaders could each change the same membership, to majorities that do not overlap.
        if (!leader.hasCommittedInCurrentTerm()) {
            return "the leader has not yet committed an entry in its term";
        }
        if (!raft.isMembershipCommitted()) {
            return "another membership change is not committed yet";
        }
        final Membership current = raft.membership();
        final long changedVoters =
                current.voterIds().filter(id -> !next.isVoter(id)).count()
                        + next.voterIds().filter(id -> !current.isVoter(id)).count();
        Invariant.check(changedVoters <= 1, "a membership change affects more than one voter");
        final String blank = changedVoters == 0 ? null : blankVoter(raft, leader.progress(), next);
        return blank != null ? blank : missingMajority(raft, next);
    }

    /** A blank member is readmitted only after a change is committed, so the change must not come to depend on it. */
    private static String blankVoter(final Raft raft, final ProgressTracker progress, final Membership next) {
        for (final int id : next.voterIds().toArray()) {
            final int slot = raft.members().slotOf(id);
            if (progress.isConnectedFollower(slot) && progress.of(slot).isBlank()) {
                return "member " + id + " is blank: its log was empty or damaged, and it has not caught up yet";
            }
        }
        return null;
    }

    /** A change applies as soon as it is appended, so without a working majority it would stop the cluster. */
    private static String missingMajority(final Raft raft, final Membership next) {
        final int[] failing = next.voterIds().filter(id -> !raft.isUpToDate(id)).toArray();
        final int needed = Quorum.majority(next.voters());
        if (next.voters() - failing.length >= needed) {
            return null;
        }
        return "no working majority would remain: " + needed + " of " + next.voters()
                + " voters are needed, but members " + Membership.of(failing) + " are down or behind";
    }
}
