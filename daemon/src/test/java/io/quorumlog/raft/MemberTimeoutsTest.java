package io.quorumlog.raft;

import static io.quorumlog.raft.CoreFixture.ELECTION_TIMEOUT_MS;
import static io.quorumlog.raft.CoreFixture.HEARTBEAT_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Members whose election timeouts differ, as while somebody changes the setting on one after the other. */
class MemberTimeoutsTest {
    private static final long MILLISECOND_NS = 1_000_000;
    private static final long REST_MS = ELECTION_TIMEOUT_MS / RaftLimits.REST_HEARTBEAT_SHARE;

    /** The mistake: at rest, a follower with a shorter timeout hears nothing for longer than that, and campaigns. */
    @Test
    void leaderAtRestGoesByTheShortestTimeout() {
        assertEquals(10, heartbeatsAtRest(ELECTION_TIMEOUT_MS, 10 * REST_MS));
        assertEquals(10, heartbeatsAtRest(2 * ELECTION_TIMEOUT_MS, 10 * REST_MS));
        assertEquals(10, heartbeatsAtRest(ELECTION_TIMEOUT_MS / 5, 10 * ELECTION_TIMEOUT_MS / 10));
    }

    private static long heartbeatsAtRest(final long timeoutOf3Ms, final long ms) {
        final CoreFixture fixture = CoreFixture.cluster(3);
        fixture.core(1).onGreeting(3, false, timeoutOf3Ms * MILLISECOND_NS);
        fixture.elect(1);
        fixture.run(3 * HEARTBEAT_MS);
        assertTrue(fixture.core(1).isQuiescent());
        fixture.heartbeat(1);
        fixture.takeEvents();
        fixture.run(ms);
        return fixture.takeEvents().stream()
                .filter(event -> event.startsWith("1->2 AppendEntries"))
                .count();
    }
}
