package io.quorumlog.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.FakeDisk;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compaction keeps what the newest backup lacks. */
final class BackupHoldTest {
    private static final int FILE_BYTES = 128 * 1024;
    private static final String[] GARBAGE = Collections.nCopies(50, "XADD busy MAXLEN 1 * f " + "v".repeat(2000))
            .toArray(String[]::new);

    private final SingleMember member = new SingleMember(FILE_BYTES, TableLimits.DEFAULT);

    private void write() {
        for (int i = 0; i < 10; i++) {
            assertFalse(member.ask(GARBAGE).contains("-OOM"));
        }
        member.idle(30);
    }

    private long backUp() {
        final long index = member.log.lastIndex();
        assertEquals("+OK", member.ask("BACKUP DONE " + index));
        return index;
    }

    private void passHours(final int hours) {
        member.stall(TimeUnit.HOURS.toMillis(hours));
        member.idle(30);
    }

    private boolean hasWarned() {
        return member.notices.toString().contains("that the last backup lacks");
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "auto"})
    void compactionGoesUpToTheNewestBackupFor48Hours(final String mode) {
        member.disk.free = FakeDisk.TOTAL_BYTES / 5;
        member.ask("COMPACTION " + mode);
        write();
        final long first = backUp();
        write();
        member.restart();
        write();
        assertTrue(member.log.firstIndex() <= first);

        final long second = backUp();
        write();
        member.ask("FLUSHALL");
        passHours(47);
        assertTrue(member.log.firstIndex() > first && member.log.firstIndex() <= second);
        assertTrue(member.ask("STATUS").matches(".* last_backup_age_ms:1692\\d{5} .*"));

        member.ask("BACKUP START " + second);
        passHours(1);
        assertTrue(member.log.baseIndex() > second);
        assertFalse(hasWarned());
    }

    @Test
    void firstBackupIsWaitedForWhileItRuns() {
        member.ask("COMPACTION on", "BACKUP START 0");
        write();
        assertTrue(member.log.firstIndex() <= 1);
        assertTrue(member.ask("STATUS").contains(" last_backup_age_ms: "));
        passHours(1);
        assertTrue(member.log.baseIndex() > 1);
    }

    @Test
    void backupThatNeverFinishesLeavesTheHoldOfTheLastOne() {
        member.ask("COMPACTION on");
        write();
        final long backup = backUp();
        write();
        member.ask("BACKUP START " + member.log.lastIndex());

        passHours(1);

        assertTrue(member.log.firstIndex() <= backup);
    }

    @Test
    void finishedBackupReleasesWhatItHeldWhileItRan() {
        member.ask("COMPACTION on", "BACKUP START 0");
        write();
        final long backup = backUp();

        write();

        assertTrue(member.log.firstIndex() > 1 && member.log.firstIndex() <= backup);
    }

    @ParameterizedTest
    @ValueSource(ints = {47, 49})
    void holdEndsIfAWrongClockHasDatedItMoreThan48HoursAhead(final int hours) {
        member.ask("COMPACTION on");
        write();
        final long backup = backUp();
        member.clockJumpMs -= TimeUnit.HOURS.toMillis(hours);

        write();
        member.idle(60);

        assertEquals(hours < 48, member.log.firstIndex() <= backup);
    }

    @Test
    void changesOfTheTableAloneAreKeptToo() {
        member.ask("XGROUP CREATE a g 0 MKSTREAM");
        write();
        final long backup = backUp();
        for (int id = 1, last = member.log.newestFile() + 3; member.log.newestFile() < last; id++) {
            member.ask("XGROUP SETID a g " + id);
        }
        member.ask("FLUSHALL", "COMPACTION on");
        member.idle(60);
        assertTrue(member.log.firstIndex() > 1 && member.log.firstIndex() <= backup);
    }

    @Test
    @Tag("slow")
    void compactionGivesWayBeforeWritesAreRefusedAndWarns() {
        member.ask("COMPACTION on");
        write();
        final long backup = backUp();
        write();
        for (member.disk.free = 400 << 20; member.log.firstIndex() <= backup; member.idle(1)) {
            assertFalse(hasWarned());
            member.disk.free -= FILE_BYTES / 2;
        }
        assertTrue(hasWarned());
        assertTrue(member.ask("XADD s * f v").startsWith("$"));
        member.disk.free -= FILE_BYTES;
        member.assertError("OOM", "XADD s * f v");
    }

    @Test
    void trimDoesNotWait() {
        write();
        final long backup = backUp();
        write();
        member.ask("TRIM " + member.log.lastIndex());
        member.idle(60);
        assertTrue(member.log.baseIndex() > backup);
    }

    @Test
    void holdSurvivesAFailover() {
        final ScriptedCluster cluster = new ScriptedCluster(3, FILE_BYTES, id -> TableLimits.DEFAULT);
        final Member old = cluster.awaitAllFollow();
        old.ask("COMPACTION on", "XADD s * f v");
        final long backup = old.log.lastIndex();
        assertEquals("+OK", old.ask("BACKUP DONE " + backup));
        final Member next = cluster.except(old).get(0);
        assertEquals("+OK", old.ask("TRANSFER " + next.id));
        for (int i = 0; i < 10; i++) {
            next.ask(GARBAGE);
        }
        cluster.run(20_000);
        assertTrue(next.log.firstIndex() <= backup);

        next.ask("BACKUP DONE " + next.log.lastIndex());
        cluster.await("compaction", () -> next.log.baseIndex() > backup);
    }

    @Test
    void compactionGivesWayBeforeOneFollowerIsFull() {
        final ScriptedCluster cluster = new ScriptedCluster(3, FILE_BYTES, id -> TableLimits.DEFAULT);
        final Member leader = cluster.awaitAllFollow();
        leader.ask("COMPACTION auto", "XADD s * f v");
        final long backup = leader.log.lastIndex();
        leader.ask("BACKUP DONE " + backup);
        for (int i = 0; i < 10; i++) {
            leader.ask(GARBAGE);
        }
        cluster.except(leader).get(0).disk.free = 100 << 20;
        cluster.await("compaction", () -> leader.log.baseIndex() > backup);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oldReportOfAFullMemberDoesNotEndTheHoldWhenItReturnsOrTheMajorityIsLost(final boolean returns) {
        final ScriptedCluster cluster = new ScriptedCluster(3, FILE_BYTES, id -> TableLimits.DEFAULT);
        final Member leader = cluster.awaitAllFollow();
        final Member full = cluster.except(leader).get(0);
        final Member other = cluster.except(leader).get(1);
        full.disk.free = 100 << 20;
        leader.ask("XADD s * f v");
        cluster.run(100);
        cluster.cutOff(full);
        leader.environment.disconnected().add(full.id);
        final long backup = leader.log.lastIndex();
        leader.ask("BACKUP DONE " + backup, "COMPACTION auto");
        for (int i = 0; i < 10; i++) {
            leader.ask(GARBAGE);
        }
        cluster.run(5000);

        if (returns) {
            full.disk.free = FakeDisk.TOTAL_BYTES / 2;
            full.isStalled = true; // It is connected before it reports its new disk.
            leader.environment.disconnected().remove(full.id);
            cluster.connect(cluster.members);
            leader.ask("XADD s * f v");
            cluster.run(20);
            full.isStalled = false;
            cluster.run(4000);
        } else {
            cluster.cutOff(other);
            leader.environment.disconnected().add(other.id);
            cluster.await("the leader to step down", () -> !leader.replica.isLeader());
        }

        assertTrue(leader.log.nextFirstIndex() <= backup, leader.environment.notices()::toString);
    }

    /** Its connection still stands, and the entries that it lacks count against the space that it reported last. */
    @Test
    void reportOfASilentMemberDoesNotEndTheHold() {
        final ScriptedCluster cluster = new ScriptedCluster(3, FILE_BYTES, id -> TableLimits.DEFAULT);
        final Member leader = cluster.awaitAllFollow();
        final Member silent = cluster.except(leader).get(0);
        silent.disk.free = 100 << 20;
        leader.ask("XADD s * f v");
        cluster.run(100);
        cluster.cutOff(silent);
        cluster.run(3 * ScriptedCluster.ELECTION_TIMEOUT_MS);
        final long backup = leader.log.lastIndex();
        leader.ask("BACKUP DONE " + backup, "COMPACTION auto");
        for (int i = 0; i < 10; i++) {
            leader.ask(GARBAGE);
        }

        cluster.run(5000);

        assertTrue(leader.log.nextFirstIndex() <= backup, leader.environment.notices()::toString);
        cluster.heal();
        cluster.await("compaction", () -> leader.log.firstIndex() > backup);
    }

    @Test
    void backupNeedsAnIndexOfTheLog() {
        member.assertError("ERR", "BACKUP DONE 1000");
        member.assertError("ERR syntax", "BACKUP NOW 1");
    }
}
