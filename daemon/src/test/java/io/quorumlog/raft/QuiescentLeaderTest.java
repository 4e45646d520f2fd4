package io.quorumlog.raft;

import static io.quorumlog.raft.CoreFixture.ELECTION_TIMEOUT_MS;
import static io.quorumlog.raft.CoreFixture.HEARTBEAT_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a leader need not be woken by what the others say. */
class QuiescentLeaderTest {
    private static final long FEW_HEARTBEATS_MS = 3 * HEARTBEAT_MS;

    private final CoreFixture fixture = CoreFixture.cluster(3);

    @BeforeEach
    void elect() {
        fixture.elect(1);
        assertFalse(isQuiescent());
        fixture.run(FEW_HEARTBEATS_MS);
        assertTrue(isQuiescent());
    }

    private boolean isQuiescent() {
        return fixture.core(1).isQuiescent();
    }

    @Test
    void followersHaveToHearWhoDies() {
        assertFalse(fixture.core(2).isQuiescent());
        assertFalse(fixture.core(3).isQuiescent());
    }

    @Test
    void entryEndsTheRestForAWhile() {
        fixture.propose(1, "payload");
        assertFalse(isQuiescent());
        fixture.settle();
        assertEquals(2, fixture.commit(1));
        assertFalse(isQuiescent());
        fixture.run(HEARTBEAT_MS);
        assertFalse(isQuiescent());

        fixture.run(FEW_HEARTBEATS_MS);
        assertTrue(isQuiescent());
    }

    @Test
    void readEndsTheRestUntilItIsConfirmed() {
        fixture.mute(2, 1);
        fixture.mute(3, 1);
        final long read = fixture.core(1).requestRead();
        assertFalse(isQuiescent());
        fixture.run(FEW_HEARTBEATS_MS);
        assertTrue(fixture.core(1).confirmedRead() < read);
        assertFalse(isQuiescent());

        fixture.unmute();
        fixture.run(FEW_HEARTBEATS_MS);
        assertTrue(fixture.core(1).confirmedRead() >= read);
        assertTrue(isQuiescent());
    }

    @Test
    void entryThatIsNotCommittedKeepsItAwake() {
        fixture.cut(1, 2);
        fixture.cut(1, 3);
        fixture.propose(1, "payload");
        fixture.run(FEW_HEARTBEATS_MS);

        assertEquals(RoleKind.LEADER, fixture.role(1));
        assertFalse(isQuiescent());
    }

    @Test
    void followerThatLagsKeepsItAwakeAndOneThatIsGoneDoesNot() {
        fixture.mute(1, 3);
        fixture.propose(1, "payload");
        fixture.run(FEW_HEARTBEATS_MS);
        assertEquals(2, fixture.commit(1));
        assertFalse(isQuiescent());

        fixture.cut(1, 3);
        assertTrue(isQuiescent());
    }

    @Test
    void transferKeepsItAwake() {
        fixture.mute(1, 3);
        assertNull(fixture.transfer(1, 3));

        assertFalse(isQuiescent());
    }

    @Test
    void heartbeatsAreFewerAtRestWhileAllAnswer() {
        final long restMs = ELECTION_TIMEOUT_MS / RaftLimits.REST_HEARTBEAT_SHARE;
        assertTrue(restMs > HEARTBEAT_MS);
        heartbeatsIn(FEW_HEARTBEATS_MS);

        assertEquals(10, heartbeatsIn(10 * restMs));

        fixture.mute(3, 1);
        fixture.run(FEW_HEARTBEATS_MS);
        assertEquals(10, heartbeatsIn(10 * HEARTBEAT_MS));
    }

    /** The mistake: what only a heartbeat brings to light, a lost message perhaps, takes as long as at rest. */
    @Test
    void nextHeartbeatComesSoonerWhenTheRestEnds() {
        heartbeatsIn(FEW_HEARTBEATS_MS);
        fixture.heartbeat(1);

        fixture.propose(1, "payload");
        fixture.run(HEARTBEAT_MS / RaftLimits.COMMIT_NOTICE_SHARE); // Then the followers are told what is committed.

        assertEquals(1, heartbeatsIn(HEARTBEAT_MS));
    }

    private long heartbeatsIn(final long ms) {
        fixture.takeEvents();
        fixture.run(ms);
        return fixture.takeEvents().stream()
                .filter(event -> event.startsWith("1->2 AppendEntries"))
                .count();
    }
}
