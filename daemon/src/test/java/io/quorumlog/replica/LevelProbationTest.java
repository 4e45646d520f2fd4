package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** An upgrade must leave time for a downgrade. */
class LevelProbationTest {
    @Test
    void clusterThatAnOlderVersionCallsNewWaitsBeforeItRaisesTheLevel() {
        final int older = Level.HIGHEST_AUTOMATIC - 1;
        final ScriptedCluster cluster = new ScriptedCluster(
                3,
                own -> new MemberSettings(
                        own.blank(), own.electionTimeoutNs(), older, older, true, own.retention(), false));

        cluster.connect(cluster.members); // Now all report the newest version.
        cluster.run(ScriptedCluster.LEVEL_PROBATION_MS - 1);

        final Replica leader = cluster.leader(cluster.members).replica;
        assertEquals(older, leader.level());
        cluster.await("the automatic rise", () -> leader.level() > older);
        cluster.run(3 * ScriptedCluster.LEVEL_PROBATION_MS);
        assertEquals(Level.HIGHEST_AUTOMATIC, leader.level());

        cluster.leader(cluster.members).ask("LEVEL " + Level.NEWEST);
        assertEquals(Level.NEWEST, leader.level());
    }

    @Test
    void requestIsEndedIfTheMajorityIsDowngradedWhileTheLevelRises() {
        final int older = Level.RETENTION;
        final UnaryOperator<MemberSettings> downgrade = own ->
                new MemberSettings(own.blank(), own.electionTimeoutNs(), older, older, true, own.retention(), false);
        final ScriptedCluster cluster = new ScriptedCluster(3, downgrade);
        cluster.connect(cluster.members);
        cluster.run(2 * ScriptedCluster.ELECTION_TIMEOUT_MS); // The new connections may cause an election.
        final ScriptedCluster.Member leader = cluster.awaitAllFollow();
        cluster.members.forEach(each -> each.losesEntries = true);
        leader.client.send("LEVEL " + Level.NEWEST);
        cluster.run(5);
        cluster.members.forEach(each -> each.losesEntries = false);
        cluster.except(leader)
                .forEach(each -> leader.replica.onPeerGreeting(each.id, downgrade.apply(each.replica.settings())));

        cluster.run(12 * ScriptedCluster.ELECTION_TIMEOUT_MS);

        assertTrue(leader.client.session.isFinished(), leader.client::replies);
        assertTrue(leader.replica.isLeader());
        assertEquals(older, leader.replica.level());
    }
}
