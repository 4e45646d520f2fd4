package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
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
}
