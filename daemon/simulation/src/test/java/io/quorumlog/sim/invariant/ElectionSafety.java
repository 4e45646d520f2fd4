package io.quorumlog.sim.invariant;

import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.codec.peer.VoteReply;
import io.quorumlog.codec.peer.VoteRequest;
import io.quorumlog.raft.RoleKind;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntPredicate;
import org.agrona.collections.Long2LongHashMap;

/** At most one leader can be elected in a given term (thesis figure 3.2, 3.4); nor is one elected twice.
 * Only voters campaign, and a leader has the votes of a majority of the voters in its log. Blank votes count only among the founders.
 * A blank candidate that has a log needs all votes, because it has forgotten its own. */
final class ElectionSafety extends SimulationInvariant {
    private static final long NONE = -1;

    private record Vote(long term, int voter, int candidate) {}

    private final Long2LongHashMap leaders = new Long2LongHashMap(NONE);
    private final Set<Vote> votes = new HashSet<>();
    private final Set<Vote> blankVotes = new HashSet<>();
    private final Set<Vote> campaignsOfCopies = new HashSet<>();
    private final Memberships memberships;

    ElectionSafety(final Memberships memberships) {
        this.memberships = memberships;
    }

    @Override
    void onSend(final ObservedMember member, final int to, final PeerMessage message) {
        if (message instanceof VoteReply reply && reply.isGranted() && !reply.isPreVote() && !reply.isInquiry()) {
            (member.isBlank() ? blankVotes : votes).add(new Vote(reply.term(), member.id(), to));
        }
        if (message instanceof VoteRequest request
                && !request.isPreVote()
                && !request.isInquiry()
                && request.isBlank()
                && request.lastIndex() > 0) {
            campaignsOfCopies.add(new Vote(request.term(), member.id(), member.id()));
        }
    }

    @Override
    void onRole(final ObservedMember member, final RoleKind role, final long term) {
        final ObservedMembership membership = memberships.of(member);
        if (role != RoleKind.FOLLOWER && !membership.voters().contains(member.id())) {
            throw broken(member + " campaigns, but is not among the " + membership);
        }
        if (role == RoleKind.LEADER) {
            final long other = leaders.put(term, member.id());
            if (other != NONE) {
                throw broken("term " + term + " has leaders " + other + " and " + member.id());
            }
            final IntPredicate hasVoted =
                    id -> id == member.id() || counts(new Vote(term, id, member.id()), membership);
            if (!membership.hasMajority(hasVoted)) {
                throw broken(member + " is elected without a majority of " + membership);
            }
            if (campaignsOfCopies.contains(new Vote(term, member.id(), member.id()))
                    && !membership.voters().stream().allMatch(hasVoted::test)) {
                throw broken(member + " is blank and has a log, but is elected without all of " + membership);
            }
        }
    }

    private boolean counts(final Vote vote, final ObservedMembership membership) {
        return votes.contains(vote) || !membership.isChanged() && blankVotes.contains(vote);
    }

    long leaderOf(final long term) {
        return leaders.get(term);
    }
}
