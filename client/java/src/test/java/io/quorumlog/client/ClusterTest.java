package io.quorumlog.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.client.internal.StatusText;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The rules that leader.txt does not reach. */
@NullMarked
final class ClusterTest {
    private static final ServerAddress A = new ServerAddress("a", 1);
    private static final ServerAddress B = new ServerAddress("b", 1);
    private static final ServerAddress C = new ServerAddress("c", 1);
    private static final ServerAddress ELSEWHERE = new ServerAddress("d", 1);

    private final Cluster cluster = new Cluster(List.of(A, B, C), MeantCluster.Switch.WHEN_ALL_AGREE);

    private static Map<String, String> status(final String lines) {
        return StatusText.values(("cluster_id:x " + lines).replace(' ', '\n'));
    }

    @Test
    void leaderIsTheFirstCandidate() {
        cluster.leaderIs(B);
        assertEquals(List.of(B, A, C), cluster.candidates(false));

        cluster.leaderIs(ELSEWHERE);
        assertEquals(List.of(ELSEWHERE, A, B, C), cluster.candidates(false));
    }

    @Test
    void latestFailureComesLastUntilItsNodeAnswers() {
        cluster.leaderIs(B);
        cluster.onFailure(B, "x");
        cluster.onFailure(A, "y");

        assertNull(cluster.leader());
        assertEquals(List.of(C, B, A), cluster.candidates(false));
        assertEquals(": b:1 x, a:1 y", cluster.because());

        cluster.onServed(A);

        assertEquals(List.of(A, C, B), cluster.candidates(false));
        assertEquals(": b:1 x", cluster.because());
    }

    /** Otherwise a stale read in an outage would spend all its time on one silent node. */
    @Test
    void failedNodeThatAnswersComesBeforeSilentOnes() {
        for (final ServerAddress silent : List.of(A, B)) {
            cluster.onHandshake(silent, cluster.patienceNs(silent), false);
            cluster.onFailure(silent, "does not answer");
        }
        cluster.onFailure(C, "reports no leader");

        assertEquals(List.of(C, A, B), cluster.candidates(true));
        assertEquals(List.of(C, A, B), cluster.candidates(false));
    }

    /** Otherwise slow followers would use up the time of every search. */
    @Test
    void namedLeaderIsTriedNextEvenIfItHasFailed() {
        cluster.onFailure(A, "does not answer");
        cluster.onFollower(B, status("leader_address:a:1"));

        assertEquals(List.of(A, B, C), cluster.candidates(false));
    }

    @Test
    void namedLeaderAtAnUnverifiedAddressComesAfterTheGivenOnes() {
        cluster.onFollower(A, status("leader_address:d:1"));

        assertEquals(List.of(A, B, C, ELSEWHERE), cluster.candidates(false));
    }

    @Test
    void redirectUsesTheGivenAddressOfTheSameNode() throws IOException {
        cluster.learn(B, status("node_id:2 member_2:client=d:1"));
        cluster.leaderIs(ELSEWHERE);

        assertEquals(B, cluster.leader());
    }

    @Test
    void patienceGrowsAtItsOwnAddressUntilThatOneAnswersQuickly() {
        for (final long expectedMs : List.of(2000, 4000, 8000, 8000)) {
            cluster.onHandshake(A, cluster.patienceNs(A), false);
            cluster.onHandshake(B, 1, true);
            assertEquals(expectedMs, patienceMs(A));
        }
        assertEquals(1000, patienceMs(B));

        cluster.onHandshake(A, 1, false);
        assertEquals(8000, patienceMs(A), "an attempt that was cut short says nothing");
        cluster.onHandshake(A, MILLISECONDS.toNanos(1100), true);
        assertEquals(2200, patienceMs(A));
        cluster.onHandshake(A, 1, true);
        assertEquals(1000, patienceMs(A));
    }

    private long patienceMs(final ServerAddress address) {
        return NANOSECONDS.toMillis(cluster.patienceNs(address));
    }

    @Test
    void handshakeIsLeftOnlyForAnotherNodeThatHasItselfClaimedToLead() throws IOException {
        final long startNs = System.nanoTime();
        cluster.learn(C, status("node_id:3 role:follower term:2 leader_id:2 member_2:client=d:1"));
        assertFalse(cluster.leaveForLeader(A, startNs), "a may be a tunnel to that leader");

        cluster.learn(B, status("node_id:2 role:leader term:2 leader_id:2"));
        assertFalse(cluster.leaveForLeader(B, startNs));
        assertFalse(cluster.leaveForLeader(ELSEWHERE, startNs), "that is the same node");
        assertFalse(cluster.leaveForLeader(A, System.nanoTime() + 1), "b may have died since");
        assertTrue(cluster.leaveForLeader(A, startNs));
        assertEquals(B, cluster.leader());
    }

    @Test
    void formerLeaderIsInTouchOnlyWhileItReportsTheNewestTerm() throws IOException {
        final Map<String, String> former = status("node_id:1 role:leader term:1 leader_id:1");
        cluster.learn(A, former);
        cluster.learn(A, status("node_id:2 role:leader term:2 leader_id:2")); // This is a load balancer.
        assertFalse(cluster.hasReportedNewestTerm(former), "it is silent or cut off");

        cluster.learn(A, status("node_id:1 role:follower term:2 leader_id:0"));
        assertTrue(cluster.hasReportedNewestTerm(former));

        cluster.learn(C, status("node_id:3 role:leader term:3 leader_id:3"));
        assertFalse(cluster.hasReportedNewestTerm(former));
    }

    @Test
    void slowFollowerIsNotLeftForALeaderThatIsOutOfReach() throws IOException {
        cluster.learn(C, status("node_id:3 role:follower term:2 leader_id:2"));

        assertFalse(cluster.leaveIfDeposed(A, status("node_id:1 role:follower term:1")));
        assertTrue(cluster.leaveIfDeposed(A, status("node_id:1 role:leader term:1")));
    }
}
