package io.quorumlog.membership;

import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.record.MembersEntry.Member;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Proposes a leader's membership changes: those that operators request, and the promotions and removals that follow from
 * them. What remains to be done is in the log, so any later leader continues it.
 */
public final class MembershipChanges {
    /** A transfer that fails blocks appends for up to an election timeout, so attempts are this many timeouts apart. */
    private static final int TRANSFER_PAUSE_TIMEOUTS = 3;

    private final int self;
    private final Raft raft;
    private final PeerDirectory directory;
    private final IntSupplier maxPeers;
    private final IntPredicate lacksSpace;
    private final Map<Integer, NodeAddresses> reported = new TreeMap<>();
    private final long heartbeatNs;
    private final long electionTimeoutNs;

    private long nextStepNs;
    private long nextTransferNs;

    /** Creates it for a member that has memory for {@code maxPeers} peer connections. */
    public MembershipChanges(
            final int self,
            final Raft raft,
            final PeerDirectory directory,
            final IntSupplier maxPeers,
            final IntPredicate lacksSpace,
            final long heartbeatNs,
            final long electionTimeoutNs,
            final long nowNs) {
        this.self = self;
        this.raft = raft;
        this.directory = directory;
        this.maxPeers = maxPeers;
        this.heartbeatNs = heartbeatNs;
        this.electionTimeoutNs = electionTimeoutNs;
        nextStepNs = nowNs;
        nextTransferNs = nowNs;
        this.lacksSpace = lacksSpace;
        reported.put(self, directory.ownAddresses());
    }

    /** Notes a node's addresses from its handshake; null once it is disconnected, or if its version sends none. */
    public void onAddresses(final int member, final @Nullable NodeAddresses addresses) {
        reported.compute(member, (id, old) -> addresses);
    }

    /** Why this leader will not promote a learner, in the words of STATUS; empty if it only has to catch up. */
    public String promotionObstacle(final Member member) {
        if (!member.isLearner() || raft.role() != RoleKind.LEADER) {
            return "";
        }
        final NodeAddresses own = reported.get(member.id());
        if (own != null && !own.mayBeAliasOf(NodeAddresses.of(member))) {
            return "addresses";
        }
        return lacksSpace.test(member.id()) ? "disk" : "";
    }

    /** Tries to carry out a request. The caller checks that this member leads. */
    public ChangeResult request(final ChangeRequest request, final long nowNs) {
        final Membership membership = raft.membership();
        final MembersEntry current = membership.isChanged() ? membership.entry() : founders(membership);
        if (current == null) {
            return new ChangeResult.Refused(
                    "the leader's cluster setting lacks a valid address for each of the members " + membership
                            + ": correct it and restart the leader");
        }
        final String refusal = request.refusal(current, reported);
        if (refusal != null) {
            return new ChangeResult.Refused(refusal);
        }
        final MembersEntry next = request.applyTo(current);
        if (next.equals(current) && raft.isMembershipCommitted() && raft.hasCommittedInCurrentTerm()) {
            return new ChangeResult.Unchanged(membership.index());
        }
        final int peers = next.members().size() - 1;
        if (peers >= membership.size() && peers > maxPeers.getAsInt()) {
            return new ChangeResult.Refused("the leader has memory for only " + maxPeers.getAsInt() + " peers: give all"
                    + " members more memory or a higher -XX:MaxDirectMemorySize, or lower max-entry-bytes");
        }
        if (!membership.isChanged() && next.members().size() == 1 && membership.size() == 2) {
            // One founder alone could commit this removal. The other must first learn that members change, or it might
            // later win the vote of a wiped founder.
            final ChangeResult recorded = propose(current, nowNs);
            return recorded instanceof ChangeResult.Appended
                    ? new ChangeResult.Delayed("the current members are not committed yet")
                    : recorded;
        }
        return propose(next, nowNs);
    }

    private @Nullable MembersEntry founders(final Membership membership) {
        final List<Member> members = new ArrayList<>();
        for (final int id : membership.ids().toArray()) {
            final Member member = directory.configuredMember(id);
            if (member == null) {
                return null;
            }
            members.add(member.promoted());
        }
        final MembersEntry entry = new MembersEntry(0, members, List.of());
        return entry.isValid() ? entry : null;
    }

    private ChangeResult propose(final MembersEntry next, final long nowNs) {
        final String obstacle = raft.membershipObstacle(next);
        if (obstacle != null) {
            return new ChangeResult.Delayed(obstacle);
        }
        if (next.member(self) != null) {
            raft.proposeMembership(next);
            return new ChangeResult.Appended();
        }
        if (nowNs - nextTransferNs >= 0) {
            nextTransferNs = nowNs + TRANSFER_PAUSE_TIMEOUTS * electionTimeoutNs;
            raft.transferLeadership(successor(next));
        }
        return new ChangeResult.Delayed("member " + self + " leads, and no other voter has taken over");
    }

    /** Returns the up-to-date voter with the longest log. A working majority includes one. */
    private int successor(final MembersEntry next) {
        int best = Raft.NONE;
        for (final Member member : next.members()) {
            if (!member.isLearner()
                    && raft.isUpToDate(member.id())
                    && (best == Raft.NONE || raft.matchIndex(member.id()) > raft.matchIndex(best))) {
                best = member.id();
            }
        }
        return best;
    }

    /** Promotes a learner that has caught up, or removes a member whose successor votes. Does not allocate otherwise. */
    public void onIteration(final long nowNs) {
        if (nowNs - nextStepNs < 0) {
            return;
        }
        nextStepNs = nowNs + heartbeatNs;
        if (raft.role() != RoleKind.LEADER || !raft.membership().isChanged()) {
            return;
        }
        final MembersEntry current = raft.membership().entry();
        for (int i = 0; i < current.members().size(); i++) {
            final MembersEntry next = nextStep(current, current.members().get(i));
            if (next != null && propose(next, nowNs) instanceof ChangeResult.Appended) {
                return;
            }
        }
    }

    private @Nullable MembersEntry nextStep(final MembersEntry current, final Member member) {
        if (member.isLearner()) {
            return raft.isUpToDate(member.id()) && promotionObstacle(member).isEmpty()
                    ? current.with(member.promoted())
                    : null;
        }
        return member.replaces() != 0 && raft.isUpToDate(member.id()) ? current.without(member.replaces()) : null;
    }
}
