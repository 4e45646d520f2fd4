package io.quorumlog.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.state.Compaction;
import io.quorumlog.table.TableLimits;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a cluster gets its compaction mode, and that it keeps it. */
class CompactionModeTest {
    private static final String FILLER = "APPEND " + "x".repeat(2000);

    private ScriptedCluster cluster = new ScriptedCluster(3);

    private static void restart(final Member member, final Compaction initial) {
        member.initialCompaction = initial;
        member.restart();
    }

    private Member restartAll(final Compaction initial) {
        cluster.members.forEach(cluster::cutOff);
        cluster.members.forEach(each -> restart(each, initial));
        cluster.connect(cluster.members);
        return cluster.awaitAllFollow();
    }

    private Member wipe(final Member member, final Compaction initial) {
        cluster.cutOff(member);
        final Member wiped = cluster.wipe(member);
        restart(wiped, initial);
        return wiped;
    }

    private void assertMode(final Compaction mode) {
        cluster.run(500);
        cluster.awaitAllFollow();
        for (final Member each : cluster.members) {
            assertEquals(Level.NEWEST, each.log.level());
            assertTrue(each.ask("STATUS").contains(" compaction:" + mode + " "), "member " + each.id);
        }
    }

    @Test
    void commandShowsAndChangesTheMode() {
        final SingleMember member = new SingleMember(16 * 1024, TableLimits.DEFAULT);
        assertEquals("$3 off", member.ask("COMPACTION"));
        assertEquals("+OK $4 auto", member.ask("COMPACTION Auto", "COMPACTION"));
        member.assertError("ERR the mode must be auto, on or off, not 'yes'", "COMPACTION yes");
        assertEquals("+OK +OK $3 off", member.ask("COMPACTION on", "COMPACTION off", "COMPACTION"));
        assertEquals(List.of("COMPACTION auto", "COMPACTION on", "COMPACTION off"), member.audits);
    }

    @Test
    void modeSurvivesARestartFromFileIndexesAndTrimming() {
        final SingleMember member = new SingleMember(16 * 1024, TableLimits.DEFAULT);
        for (final String mode : List.of("on", "auto", "off")) {
            IntStream.range(0, 20).forEach(i -> member.number(FILLER));
            member.ask("COMPACTION " + mode);
            final long index = member.log.lastIndex();
            IntStream.range(0, 50).forEach(i -> member.number(FILLER));
            member.restart();
            assertTrue(member.unreadFiles > 3);
            assertTrue(member.ask("COMPACTION").endsWith(mode));

            member.number("TRIM " + member.number(FILLER));
            member.idle(5);
            member.restart();
            assertTrue(member.log.baseIndex() > index);
            assertTrue(member.ask("COMPACTION").endsWith(mode));
        }
    }

    @Test
    void modeSurvivesASnapshotAndAFailover() {
        final Member leader = cluster.awaitAllFollow();
        leader.ask("COMPACTION auto");
        final long index = leader.log.lastIndex();
        IntStream.range(0, 30).forEach(i -> leader.ask(FILLER));
        leader.ask("TRIM " + leader.log.lastIndex());
        cluster.await("the deletion of files", () -> leader.log.baseIndex() > index);

        final Member wiped = wipe(cluster.except(leader).get(0), Compaction.ON);
        cluster.heal();
        assertMode(Compaction.AUTO);
        assertTrue(wiped.log.baseIndex() > index);

        cluster.kill(leader);
        assertEquals("$4 auto", cluster.leader(cluster.except(leader)).ask("COMPACTION"));
        restartAll(Compaction.OFF);
        assertMode(Compaction.AUTO);
    }

    @Test
    void changeThatIsNeverCommittedHasNoEffect() {
        final Member leader = cluster.awaitAllFollow();
        cluster.cutOff(leader);
        leader.client.send("COMPACTION on");
        cluster.leader(cluster.except(leader));
        cluster.heal();
        assertTrue(leader.ask().startsWith("-"));
        assertMode(Compaction.OFF);
    }

    @ParameterizedTest
    @CsvSource({"OFF", "AUTO", "ON"})
    void initialModeAppliesOnlyAtBootstrap(final Compaction initial) {
        List.copyOf(cluster.members).forEach(each -> wipe(each, initial));
        cluster.connect(cluster.members);
        assertTrue(cluster.leader(cluster.members).ask(FILLER).startsWith(":"));
        cluster.heal();
        assertMode(initial);

        restartAll(Compaction.ON);
        assertMode(initial);
        cluster.awaitAllFollow().ask("COMPACTION off");
        restartAll(initial);
        assertMode(Compaction.OFF);
    }

    @ParameterizedTest
    @CsvSource({"2,false", "2,true", "5,false", "5,true", "12,false", "13,true"})
    void upgradeLeavesCompactionOff(final int older, final boolean isLeaderWiped) {
        cluster = ScriptedCluster.atLevel(3, older);
        final Member leader = restartAll(Compaction.AUTO);
        if (isLeaderWiped) {
            final Member wiped = wipe(cluster.except(leader).get(0), Compaction.AUTO);
            cluster.heal();
            cluster.run(1000);
            assertEquals("+OK", leader.ask("TRANSFER " + wiped.id));
        }

        assertEquals(Level.OLDEST, leader.log.level());
        cluster.awaitAllFollow().ask("LEVEL " + Level.NEWEST);
        assertMode(Compaction.OFF);
    }
}
