package io.quorumlog.sim.invariant;

import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.codec.peer.VoteReply;
import io.quorumlog.raft.RoleKind;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/** An empty member becomes leader only with the vote of every other founder, because any of them could hold the log. */
final class BootstrapIsUnanimous extends SimulationInvariant {
    private record Vote(int voter, int candidate, long term) {}

    private final Collection<Integer> founders;
    private final Set<Vote> votes = new HashSet<>();

    BootstrapIsUnanimous(final Collection<Integer> founders) {
        this.founders = founders;
    }

    @Override
    void onSend(final ObservedMember member, final int to, final PeerMessage message) {
        if (message instanceof VoteReply reply && reply.isGranted() && !reply.isPreVote() && !reply.isInquiry()) {
            votes.add(new Vote(member.id(), to, reply.term()));
        }
    }

    @Override
    void onRole(final ObservedMember member, final RoleKind role, final long term) {
        if (role != RoleKind.LEADER || !member.isBlank() || member.lastIndex() > 0) {
            return;
        }
        for (final int founder : founders) {
            if (founder != member.id() && !votes.contains(new Vote(founder, member.id(), term))) {
                throw broken(member + " bootstraps a cluster in term " + term + " without the vote of " + founder);
            }
        }
    }
}
