package io.quorumlog.membership;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.record.MembersEntry.Member;
import io.quorumlog.raft.Membership;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PeerDirectoryTest {
    private static final MembersEntry THREE = new MembersEntry(
            0, IntStream.of(1, 2, 3).mapToObj(id -> member(id, "log")).toList(), List.of());
    private static final Membership REPLACED =
            Membership.of(THREE.with(member(4, "log")).without(3), 20);

    private static Member member(final int id, final String host) {
        return new Member(id, false, 0, host + ":" + id, host + ":10" + id);
    }

    private static PeerDirectory directory(final int self, final Membership configured) {
        return new PeerDirectory(
                self,
                configured,
                configured.ids().mapToObj(id -> member(id, "setting")).toList());
    }

    private static @Nullable String refusal(final PeerDirectory own, final int from, final PeerDirectory theirs) {
        return own.refusal(from, theirs.allIds(), theirs.index(), theirs.isJoining());
    }

    @Test
    void bothSidesRefuseANodeUntilItIsAdded() {
        final PeerDirectory member = directory(1, Membership.of(1, 2, 3));
        final PeerDirectory joining = directory(4, Membership.joining(4, 1, 4));

        assertEquals(
                "node 4 is not a member of this cluster yet: run ADD 4 on the leader", refusal(member, 4, joining));
        assertEquals(
                "this node is not a member of the cluster yet: run ADD 4 on the leader", refusal(joining, 1, member));

        member.onLog(REPLACED, null);
        assertNull(refusal(member, 4, joining));
        assertNull(refusal(joining, 1, member));
    }

    @Test
    void memberThatIsBehindAdmitsANewerOneAndLearnsItsAddress() {
        final PeerDirectory behind = directory(1, Membership.of(1, 2, 3));
        final PeerDirectory added = directory(4, Membership.joining(4, 1, 4));
        added.onLog(REPLACED, REPLACED);

        assertNull(refusal(behind, 4, added));
        assertNull(refusal(added, 1, behind));
        behind.onCommitted(REPLACED);
        behind.onLog(Membership.of(THREE, 10), Membership.of(THREE, 10));

        assertArrayEquals(new int[] {2, 4}, behind.peerIds());
        assertEquals(List.of("log:4"), behind.peerAddresses(4));
        assertEquals(List.of("log:2", "setting:2"), behind.peerAddresses(2));
    }

    @Test
    void removedMemberIsRefusedOnlyOnceItsRemovalIsCommitted() {
        final PeerDirectory member = directory(1, Membership.of(1, 2, 3));
        final PeerDirectory removed = directory(3, Membership.of(1, 2, 3));

        member.onLog(REPLACED, Membership.of(THREE, 10));
        assertFalse(member.isRemoved(3));
        assertNull(refusal(member, 3, removed));

        member.onLog(REPLACED, REPLACED);
        assertTrue(member.isRemoved(3));
        assertEquals("member 3 was removed from this cluster, and IDs are never reused", refusal(member, 3, removed));
    }

    @Test
    void founderStaysAPeerWhileTheFirstRemovalMayBeSuperseded() {
        final Membership founders = Membership.of(1, 2, 3);
        final PeerDirectory deposed = directory(1, founders);

        deposed.onLog(Membership.of(THREE.without(2), 10), founders);

        assertArrayEquals(new int[] {2, 3}, deposed.peerIds());
        assertNull(refusal(deposed, 2, directory(2, founders)));
    }
}
