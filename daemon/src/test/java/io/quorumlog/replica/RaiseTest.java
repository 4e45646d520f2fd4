package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.table.TableLimits;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a cluster reaches the oldest level at which a node serves, and the newest one. */
final class RaiseTest {
    private static void restartAll(final ScriptedCluster cluster) {
        cluster.members.forEach(cluster::cutOff);
        cluster.members.forEach(Member::restart);
        cluster.connect(cluster.members);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5, 11, 12})
    void firstEntryOfALeaderRaisesAnOlderLogAndNoFurther(final int level) {
        final ScriptedCluster cluster = ScriptedCluster.atLevel(3, level);
        cluster.awaitAllFollow().ask("APPEND old");
        final long last = cluster.awaitAllFollow().log.lastIndex();

        restartAll(cluster);
        cluster.awaitAllFollow();
        cluster.run(3_000);

        for (final Member each : cluster.members) {
            assertEquals(Level.OLDEST, each.log.level());
            assertEquals(last + 1, each.log.levelIndex());
            assertTrue(each.ask("READ 1").contains(" old"));
        }
    }

    @Test
    void logAtTheOldestLevelRisesOnlyByCommand() {
        final ScriptedCluster cluster = ScriptedCluster.atLevel(3, Level.OLDEST);
        final long last = cluster.awaitAllFollow().log.lastIndex();

        restartAll(cluster);
        final Member leader = cluster.awaitAllFollow();

        assertEquals(
                RecordKind.NO_OP,
                leader.log.reader().next(new EntryCursor(last + 1)).kind());
        assertEquals("*2 :13 :14", leader.ask("LEVEL"));
        leader.ask("LEVEL 14");
        assertEquals("*2 :14 :14", leader.ask("LEVEL"));
    }

    @Test
    void leaderHoldsRequestsUntilTheRaiseIsCommitted() {
        final ScriptedCluster cluster = ScriptedCluster.atLevel(3, Level.FIRST);
        restartAll(cluster);
        cluster.members.forEach(each -> each.losesEntries = true);
        final Member leader = cluster.leader(cluster.members);
        final long raise = leader.log.lastIndex();

        leader.client.send("XADD s 1 f v");
        leader.connect().send("APPEND x");
        cluster.run(20);
        assertEquals(raise, leader.log.lastIndex());

        cluster.members.forEach(each -> each.losesEntries = false);
        assertEquals("$3 1-0", leader.ask());
    }

    @Test
    void followerOfALeaderBelowTheOldestLevelNamesTheRemedy() {
        final ScriptedCluster cluster = ScriptedCluster.atLevel(3, 12).forwarding();
        final Member follower = cluster.except(cluster.awaitAllFollow()).get(0);

        for (final String read : List.of("XLEN s", "READ 1 FRESH")) {
            assertEquals(
                    "-ERR the cluster is at feature level 12, but this node needs level 13: run the command 'level 13'",
                    follower.ask(read));
        }
        assertTrue(follower.ask("XADD s * f v").startsWith("-NOTLEADER"));
    }

    @Test
    void olderMembersAreRefusedEvenBeforeTheRaise() {
        final Replica replica = ScriptedCluster.atLevel(3, 5).members.get(0).replica;
        final String need = "it allows only level 12, but this version needs level 13: ";

        assertEquals(need + "upgrade that member", replica.levelRefusal(12, 12));
        assertTrue(replica.levelRefusal(12, 13).startsWith(need + "set max-level=13 on that member"));
        assertNull(replica.levelRefusal(13, 13));
        assertEquals(Level.OLDEST, replica.neededLevel());
    }

    @Test
    void readOnlyNodeRaisesItsLogToo() {
        final SingleMember member = new SingleMember(1 << 20, TableLimits.DEFAULT, Level.FIRST);
        member.maxLevel = Level.NEWEST;
        member.isReadOnly = true;

        member.restart();

        assertEquals("*2 :13 :14 :0", member.ask("LEVEL", "XLEN s"));
    }

    @Test
    void requestIsEndedIfTheMajorityIsDowngradedWhileTheLevelRises() {
        final ScriptedCluster cluster = ScriptedCluster.atLevel(3, Level.OLDEST);
        restartAll(cluster);
        final Member leader = cluster.awaitAllFollow();
        cluster.members.forEach(each -> each.losesEntries = true);
        leader.client.send("LEVEL " + Level.NEWEST);
        cluster.run(5);
        cluster.members.forEach(each -> each.losesEntries = false);
        for (final Member each : cluster.except(leader)) {
            leader.replica.onPeerGreeting(each.id, ScriptedCluster.allowing(Level.OLDEST, each.replica.settings()));
        }

        cluster.run(12 * ScriptedCluster.ELECTION_TIMEOUT_MS);

        assertTrue(leader.client.session.isFinished(), leader.client::replies);
        assertTrue(leader.replica.isLeader());
        assertEquals(Level.OLDEST, leader.log.level());
    }
}
