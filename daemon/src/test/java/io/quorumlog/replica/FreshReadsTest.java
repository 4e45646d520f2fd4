package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ScriptedCluster.Member;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fresh reads when the leader's confirmation fails or is slow. */
class FreshReadsTest {
    private final ScriptedCluster cluster = new ScriptedCluster(5);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void minorityAnswersWithAnErrorInsteadOfOldData(final boolean asksLeader) {
        final Member leader = cluster.leader(cluster.members);
        final Member follower = cluster.except(leader).get(0);
        final Member asked = asksLeader ? leader : follower;
        final String old = leader.ask("APPEND old");
        assertEquals(old, asked.ask("LAST FRESH"));

        cluster.cutOff(leader, follower);
        List.of(leader, follower).forEach(each -> each.isPaused = true);
        final String newer = cluster.leader(cluster.except(leader, follower)).ask("APPEND new");
        assertTrue(newer.matches(":\\d+"), newer);
        List.of(leader, follower).forEach(each -> each.isPaused = false);
        assertTrue(leader.replica.isLeader());

        final String reply = asked.ask("LAST FRESH");

        assertTrue(reply.matches("-(NOTLEADER|NOLEADER) .*"), reply);
        cluster.connect(cluster.members);
        assertEquals(newer, asked.ask("LAST FRESH"));
    }

    /** A member repeats its request after an election timeout. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void readIsAnsweredAlthoughTheRoundTripExceedsAnElectionTimeout(final boolean asksLeader) {
        final Member leader = cluster.leader(cluster.members);
        final String index = leader.ask("APPEND a");
        for (int ms = 20; ms <= ScriptedCluster.ELECTION_TIMEOUT_MS / 2 + 10; ms += 20) {
            cluster.delayFrames(ms);
            cluster.run(100);
        }

        assertEquals(index, (asksLeader ? leader : cluster.except(leader).get(0)).ask("LAST FRESH"));
    }
}
