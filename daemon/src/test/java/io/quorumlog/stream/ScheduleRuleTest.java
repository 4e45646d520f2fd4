package io.quorumlog.stream;

import static io.quorumlog.stream.KeyedSchedule.DAY_MS;
import static io.quorumlog.stream.KeyedSchedule.SETTING;
import static io.quorumlog.stream.KeyedSchedule.add;
import static io.quorumlog.stream.KeyedSchedule.assertHas;
import static io.quorumlog.stream.KeyedSchedule.auditedRows;
import static io.quorumlog.stream.KeyedSchedule.each;
import static io.quorumlog.stream.KeyedSchedule.numbers;
import static io.quorumlog.stream.KeyedSchedule.runs;
import static io.quorumlog.stream.KeyedSchedule.timeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.replica.FakeDisk;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages whose time is a rule. */
class ScheduleRuleTest {
    /** The member's clock starts here, at a multiple of 100 s. */
    private static final long START_MS = 1_700_000_000_000L;

    private final SingleMember member = new SingleMember(8 << 20, TableLimits.DEFAULT);

    @AfterEach
    void rowsAreConsistent() {
        auditedRows(member.log);
    }

    private void assertRunsAt(final long... seconds) {
        assertEquals(
                LongStream.of(seconds)
                        .mapToObj(second -> START_MS + 1000 * second)
                        .toList(),
                runs(member.client));
    }

    private void assertErrors(final int count) {
        assertHas("errors :" + count, member.ask("XINFO WAITING later"));
    }

    private void passAMinute() {
        member.stall(59_000);
        member.idle(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"at T k at", "k at at T", "k a at T z at"})
    void copyHasTheDueTimeAndTheMessageStays(final String fields) {
        member.ask(SETTING, "XADD later 1 " + fields.replace("T", "every\t3s"));
        final String stored = member.ask("XRANGE later - +");
        member.idle(2);
        assertRunsAt();
        member.idle(1);
        assertEquals(stored, member.ask("XRANGE later - +"));
        assertHas(
                stored.split("1-0", -1)[1].replace("$8 every\t3s", "$13 1700000004000"), member.ask("XRANGE jobs - +"));
    }

    @Test
    void registeringAgainNeitherAddsNorPostponesARun() {
        for (int i = 1; i <= 10; i++) {
            member.ask(SETTING, add("r", "every 4s", i));
            member.idle(1);
        }
        assertRunsAt(4, 8);
        assertEquals(List.of(3, 7), numbers(member.client, "jobs"));
        assertEquals(List.of(10), numbers(member.client, "later"));
    }

    @ParameterizedTest
    @CsvSource({
        "every 10s, EVERY 10000ms, 10",
        "cron */2 * * * * UTC, cron 0-58/2 * * * SUN-SAT Etc/UTC, 40",
        "every 10s, every 20s,"
    })
    void missedRunsBecomeOneUnlessTheRuleChanges(final String rule, final String next, final Long second) {
        member.ask(SETTING, add("r", rule, 1));
        member.stall(600_000);
        member.ask(add("r", next, 2));
        member.restart();
        assertRunsAt(second == null ? new long[0] : new long[] {second});
        assertTrue(timeOf(member.client, "r") > member.wallMs());
    }

    @Test
    void canceledRuleEndsAndCanStartAgain() {
        member.ask(SETTING, add("r", "every 2s", 1));
        member.idle(1);
        assertEquals(1, member.number("XCANCEL later r"));
        member.idle(4);
        member.ask(add("r", "every 2s", 1));
        member.idle(2);
        assertRunsAt(2, 8);
    }

    @Test
    void targetsGroupDoesNotChangeTheSchedule() {
        member.ask(SETTING, add("r", "every 2s", 1), "XGROUP CREATE jobs g 0 MKSTREAM");
        for (final String request :
                List.of("XREADGROUP GROUP g c STREAMS jobs >", "XGROUP PAUSE jobs g", "XGROUP SETID jobs g $")) {
            member.idle(2);
            assertFalse(member.ask(request).startsWith("-"));
        }
        member.idle(2);
        assertRunsAt(2, 4, 6, 8);
    }

    @ParameterizedTest
    @CsvSource({"SCHEDULE OFF, 0", "REPLACEBY OFF, 1", "REPLACEBY other, 1", "SCHEDULE other jobs, 1"})
    void ruleOutlastsAWrongSettingAndStartsFromNow(final String setting, final int errors) {
        member.ask(SETTING, add("r", "every 2s", 1), "XCFGSET later " + setting);
        member.idle(4);
        assertErrors(errors);
        member.ask(SETTING);
        member.idle(2);
        assertErrors(0);
        assertRunsAt(6);
    }

    @Test
    void unknownZoneAndSecondRuleOfAKeyAreHeld() {
        member.ask(add("r", "cron * * * * * Mars/Olympus", 1), add("r", "every 1s", 2), SETTING);
        member.idle(1);
        passAMinute();
        assertErrors(2);
        assertHas("a time zone that the leader knows", member.notices);
        member.ask(add("r", "every 100s", 3));
        passAMinute();
        assertErrors(1);
        assertRunsAt(100);
    }

    @Test
    void runsThatAFullDiskDelaysBecomeOne() {
        member.ask(SETTING, add("r", "every 10s", 1));
        member.disk.free = 1 << 20;
        member.idle(30);
        assertRunsAt();
        member.disk.free = FakeDisk.TOTAL_BYTES / 2;
        member.idle(10);
        assertRunsAt(10, 40);
    }

    /** The time in the copy is longer than this rule. */
    @Test
    void largestRuleThatIsAcceptedRuns() {
        member.maxEntryBytes = 4096;
        member.restart();
        member.ask("XCFGSET later SCHEDULE at target REPLACEBY k");
        int length = 4096;
        while (member.ask(add("r", "every 5s", 1) + " f " + "x".repeat(length)).startsWith("-TOOBIG")) {
            length--;
        }
        member.idle(4);
        assertEquals(1, member.number("XLEN target"));
    }

    private void registerADayAhead(final String... requests) {
        member.clockJumpMs = DAY_MS;
        member.restart();
        member.ask(SETTING);
        member.ask(requests);
        member.clockJumpMs = 0;
    }

    @Test
    void correctedClockSilencesNoRuleOnceAMajorityAgrees() {
        registerADayAhead(each(600, i -> add(i, i % 2 == 0 ? "every 100s" : "+1s", i)));
        member.replica.onClockMajority(false);
        member.ask(add(2, "every 100s", 2));
        passAMinute();
        assertEquals(START_MS + DAY_MS + 100_000, timeOf(member.client, 2));
        member.replica.onClockMajority(true);
        member.idle(1);
        assertErrors(0);
        assertRunsAt();
        passAMinute();
        assertEquals(Collections.nCopies(300, START_MS + 100_000), runs(member.client));
    }

    @Test
    void repairOnAFullDiskLosesNoRun() {
        registerADayAhead(add("r", "every 100s", 1));
        member.disk.free = 1 << 20;
        passAMinute();
        passAMinute();
        member.disk.free = FakeDisk.TOTAL_BYTES / 2;
        member.idle(2);
        assertRunsAt(100);
    }

    @ParameterizedTest
    @ValueSource(longs = {-50_000, DAY_MS})
    void smallStepBackOrUnconfirmedJumpAddsNoRun(final long jumpMs) {
        member.ask(SETTING, add("r", "cron 14 * * * * UTC", 1));
        member.stall(55_000);
        member.idle(1);
        member.clockJumpMs = jumpMs;
        member.idle(70);
        assertRunsAt(40);
    }

    /** The faults come shortly before, at and after a due time. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failoversNeitherLoseNorDoubleARun(final boolean kills) {
        final ScriptedCluster cluster = new ScriptedCluster(3).forwarding();
        final Member first = cluster.awaitAllFollow();
        cluster.await("the newest level", () -> first.ask("LEVEL").startsWith("*2 :" + Level.NEWEST));
        final Member follower = cluster.except(first).get(0);
        assertHas(":1", follower.ask(SETTING, add("r", "every 4s", 0), add("c", "+1s", 0), "XCANCEL later c"));
        final List<Long> expected = new ArrayList<>();
        long dueMs = timeOf(follower.client, "r");
        for (final int offsetMs : List.of(-5, 0, 10, 25)) {
            final Member old = cluster.awaitAllFollow();
            old.ask(add("r", "every 4s", 0), add("a", "+3s", 0), add("a", "+5s", 0));
            cluster.run((int) (dueMs + offsetMs - cluster.wallMs()));
            if (kills) {
                cluster.kill(old);
                old.restart();
            } else {
                cluster.cutOff(old);
            }
            cluster.leader(cluster.except(old)).ask(add("r", "every 4s", 0), add("a", "+1h", 0));
            cluster.connect(cluster.members);
            cluster.run(100);
            expected.add(dueMs);
            dueMs += 4000;
        }
        cluster.awaitAllFollow();
        for (final Member each : cluster.members) {
            assertEquals(expected, runs(each.client));
            assertEquals(dueMs, timeOf(each.client, "r"));
            assertEquals(2, auditedRows(each.log).count(ScheduleKeys.TYPE));
        }
    }
}
