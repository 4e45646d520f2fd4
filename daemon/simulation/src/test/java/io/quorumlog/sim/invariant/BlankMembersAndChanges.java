package io.quorumlog.sim.invariant;

import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.codec.peer.VoteReply;
import io.quorumlog.codec.peer.VoteRequest;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.raft.RoleKind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The three rules that keep blank members and membership changes apart: no readmission while a change is uncommitted, no
 * change of voters while one of them is known to be blank, and no part in elections for a blank member that knows of a
 * change. A violation loses data only after several more faults, so the rules are checked directly.
 */
final class BlankMembersAndChanges extends SimulationInvariant {
    private record Link(int from, int to) {}

    private final ObservedMember[] members;
    private final Memberships memberships;
    /** The links whose handshake said that the other end is blank, as long as that is true. */
    private final Set<Link> toBlank = new HashSet<>();
    /** The index of the newest membership when a link came up, or when its owner was elected. */
    private final Map<Link, Long> membershipAtStart = new HashMap<>();

    BlankMembersAndChanges(final ObservedMember[] members, final Memberships memberships) {
        this.members = members;
        this.memberships = memberships;
    }

    @Override
    void onHandshake(final ObservedMember member, final int other, final boolean isOtherBlank) {
        final Link link = new Link(member.id(), other);
        membershipAtStart.put(link, memberships.of(member).index());
        if (isOtherBlank) {
            toBlank.add(link);
        } else {
            toBlank.remove(link);
        }
    }

    @Override
    void onRole(final ObservedMember member, final RoleKind role, final long term) {
        if (role == RoleKind.LEADER) {
            final long index = memberships.of(member).index();
            membershipAtStart.replaceAll((link, old) -> link.from() == member.id() ? index : old);
        }
    }

    @Override
    void onWipe(final ObservedMember member) {
        toBlank.removeIf(link -> link.to() == member.id());
    }

    @Override
    void onEntry(final ObservedMember member, final ObservedEntry entry) {
        if (entry.kind() != RecordKind.MEMBERS || member.role() != RoleKind.LEADER) {
            return;
        }
        final ObservedMembership next = ObservedMembership.of(entry);
        if (next.changedVoters(memberships.of(member)) == 0) {
            return;
        }
        for (final int voter : next.voters()) {
            if (member.isConnectedTo(voter)
                    && toBlank.contains(new Link(member.id(), voter))
                    && members[voter - 1].isBlank()) {
                throw broken(member + " changes to " + next + ", although it knows that " + voter + " is blank");
            }
        }
    }

    @Override
    void onSend(final ObservedMember member, final int to, final PeerMessage message) {
        if (message instanceof AppendEntries append) {
            if (append.endsBlankness()
                    && membershipAtStart.getOrDefault(new Link(member.id(), to), 0L) > append.leaderCommit()) {
                throw broken(member + " readmits " + to + " while " + memberships.of(member) + " is uncommitted");
            }
        } else if (member.isBlank()
                && takesPartInElection(message)
                && (member.isJoining() || memberships.of(member).isChanged())) {
            throw broken(member + " is blank and has join=true or knows of a change, but sends " + message);
        }
    }

    private static boolean takesPartInElection(final PeerMessage message) {
        return message instanceof VoteRequest || message instanceof VoteReply reply && reply.isGranted();
    }
}
