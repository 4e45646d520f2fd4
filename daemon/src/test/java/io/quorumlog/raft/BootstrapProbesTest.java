package io.quorumlog.raft;

import static io.quorumlog.raft.CoreFixture.ELECTION_TIMEOUT_MS;
import static io.quorumlog.raft.Messages.blankPreVoteRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Members 1 and 2 are empty and connected. What is at the address of member 3 decides whether they bootstrap. */
class BootstrapProbesTest {
    private final CoreFixture fixture =
            CoreFixture.down(3).blankPuppet(2).blankPuppet(3).wipe(1).start(1);

    @BeforeEach
    void disconnectMemberThree() {
        fixture.cut(1, 3);
    }

    private boolean campaignsAfter(final ProbeResult result) {
        fixture.core(1).onProbe(3, result);
        fixture.advance(10 * ELECTION_TIMEOUT_MS);
        fixture.fire(1);
        return fixture.role(1) == RoleKind.PRE_CANDIDATE;
    }

    @Test
    void silentNodeDelaysTheBootstrapUntilItIsGone() {
        assertFalse(campaignsAfter(ProbeResult.UNANSWERED));
        assertTrue(campaignsAfter(ProbeResult.NO_CLUSTER));
    }

    @Test
    void clusterIsRememberedAfterItsMemberHasStopped() {
        assertFalse(campaignsAfter(ProbeResult.HAS_CLUSTER));
        assertFalse(campaignsAfter(ProbeResult.NO_CLUSTER));
    }

    @Test
    void memberThatComesBackEmptyAllowsTheBootstrap() {
        assertFalse(campaignsAfter(ProbeResult.HAS_CLUSTER));

        fixture.core(1).onGreeting(3, true, 0);

        assertTrue(campaignsAfter(ProbeResult.NO_CLUSTER));
    }

    @Test
    void nodeThatKnowsOfAClusterHelpsNoOtherToBootstrap() {
        fixture.core(1).onProbe(3, ProbeResult.HAS_CLUSTER);

        fixture.receive(1, blankPreVoteRequest(2, 1));

        final List<String> sent = fixture.sent(1, 2);
        assertEquals(1, sent.size());
        assertTrue(sent.get(0).contains("refused"), sent::toString);
    }
}
