package io.quorumlog.stream;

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

import io.quorumlog.codec.record.Level;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rules that skip a run while the previous one waits or is unfinished. */
@Tag("slow")
class ScheduleModeTest {
    private static final String EVERY_RUN = "every 10s";
    private static final String IF_WAITING = "every 10s skip-if-waiting";
    private static final String IF_UNFINISHED = "every 10s skip-if-unfinished";
    private static final String GROUP = "XGROUP CREATE jobs g 0 MKSTREAM";
    private static final String READ = "XREADGROUP GROUP g c STREAMS jobs >";

    private SingleMember member = new SingleMember(8 << 20, TableLimits.DEFAULT);

    @AfterEach
    void rowsAreConsistent() {
        auditedRows(member.log);
    }

    private void accept(final String... requests) {
        for (final String request : requests) {
            final String reply = member.ask(request);
            assertFalse(reply.startsWith("-"), request + ": " + reply);
        }
    }

    private void passPeriods(final int count) {
        member.idle(10 * count);
    }

    private static long skipped(final String listing) {
        return Long.parseLong(listing.replaceFirst("\\*1 \\*3 .* :", ""));
    }

    private long skipped() {
        return skipped(member.ask("XINFO SCHEDULED later KEY r FULL"));
    }

    private void assertAddedAndSkipped(final long added, final long skipped) {
        assertEquals(List.of(added, skipped), List.of(member.number("XLEN jobs"), skipped()));
    }

    @Test
    void oldestRunStaysAndTheRuleContinuesOnceItIsDelivered() {
        accept(SETTING, GROUP, add("r", IF_WAITING, 1));
        final long firstMs = timeOf(member.client, "r");
        passPeriods(15);
        assertAddedAndSkipped(1, 14);
        accept(READ);
        passPeriods(1);
        assertEquals(List.of(firstMs, firstMs + 150_000), runs(member.client));
        assertEquals(0, skipped());
    }

    /** RUN stands for the ID of the first run. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | 1 | XGROUP PAUSE jobs g
            1 | 1 | XGROUP CREATE jobs h 0
            1 | 1 | TAKE; XNACK jobs g SILENT IDS 1 RUN
            1 | 1 | TAKE; XACK jobs g RUN; XGROUP SETID jobs g 0
            0 | 1 | TAKE
            0 | 1 | TAKE; XGROUP CREATE jobs a 0
            0 | 1 | TAKE; XNACK jobs g FAIL IDS 1 RUN
            0 | 1 | TAKE; XGROUP POLICY jobs g REDELIVER 100
            0 | 1 | TAKE; XGROUP POLICY jobs g REDELIVER 100; XNACK jobs g SILENT IDS 1 RUN DELAY 60000
            0 | 0 | TAKE; XGROUP POLICY jobs g REDELIVER 100 MAXDELIVER 1 DEADLETTER dead
            0 | 0 | TAKE; XNACK jobs g FATAL IDS 1 RUN
            0 | 0 | TAKE; XACK jobs g RUN
            0 | 0 | TAKE; XACK jobs g RUN; XADD jobs * k r at 0
            0 | 0 | TAKE; XACK jobs g RUN; XGROUP CREATE jobs a 0; XGROUP CREATE jobs h 0
            0 | 0 | TAKE; XDEL jobs RUN
            0 | 0 | XTRIM jobs MAXLEN 0
            0 | 0 | XGROUP SETID jobs g $
            0 | 0 | XGROUP DESTROY jobs g
            0 | 0 | PEXPIRE jobs 100
            0 | 0 | DEL jobs; XADD jobs RUN f v; XGROUP CREATE jobs g 0
            0 | 0 | XADD other RUN f v; XGROUP CREATE other g 0; XCFGSET later SCHEDULE at other
            """)
    void stateOfTheLastRunDecides(final int ifWaiting, final int ifUnfinished, final String requests) {
        assertEquals(0, skippedAfter(EVERY_RUN, requests));
        assertEquals(ifWaiting, skippedAfter(IF_WAITING, requests));
        assertEquals(ifUnfinished, skippedAfter(IF_UNFINISHED, requests));
    }

    private long skippedAfter(final String rule, final String requests) {
        accept("FLUSHALL", SETTING, GROUP, add("r", rule, 1));
        passPeriods(1);
        final String run = member.ask("XRANGE jobs - +").split(" ", -1)[3];
        accept(requests.replace("TAKE", READ).replace("RUN", run).split("; ", -1));
        final long dueMs = timeOf(member.client, "r");
        passPeriods(1);
        final boolean isAdded =
                member.ask("XRANGE jobs - +", "XRANGE other - +").contains("at $13 " + dueMs);
        assertEquals(isAdded ? 0 : 1, skipped());
        return skipped();
    }

    @Test
    void waitingForAKeyCountsAsWaiting() {
        accept(SETTING, GROUP, "XGROUP POLICY jobs g REDELIVER 600000 ORDERBY k", add("r", IF_WAITING, 1));
        for (int i = 0; i < 5; i++) {
            passPeriods(1);
            accept(READ);
        }
        assertHas("waiting :1", member.ask("XINFO WAITING jobs g"));
        assertAddedAndSkipped(2, 3);
    }

    @Test
    void deliveredRunWaitsAgainIfANewOrderPutsItBehindAnother() {
        accept(SETTING, GROUP, add("r", IF_WAITING, 1));
        for (int i = 0; i < 2; i++) {
            passPeriods(1);
            accept(READ);
        }
        accept("XGROUP POLICY jobs g REDELIVER 600000 ORDERBY k", READ);
        assertHas("waiting :1", member.ask("XINFO WAITING jobs g"));
        passPeriods(2);
        assertAddedAndSkipped(2, 2);
    }

    @Test
    void lastRunOutlastsRegistrationsAndChanges() {
        accept(SETTING, GROUP);
        for (final String rule :
                List.of(EVERY_RUN, IF_WAITING, IF_WAITING, IF_UNFINISHED, "every 5s skip-if-waiting")) {
            accept(add("r", rule, 1));
            passPeriods(1);
        }
        assertAddedAndSkipped(1, 5);
        accept(add("r", EVERY_RUN, 1));
        passPeriods(2);
        assertAddedAndSkipped(3, 0);
    }

    @Test
    void changingTheModeKeepsARunThatIsDue() {
        accept(SETTING, GROUP, add("r", EVERY_RUN, 1));
        final long dueMs = timeOf(member.client, "r");
        member.stall(25_000);
        accept(add("r", IF_WAITING, 2));
        member.idle(1);
        assertEquals(List.of(dueMs), runs(member.client));
        assertEquals(List.of(2), numbers(member.client, "jobs"));
    }

    @Test
    void lastRunOutlastsTheRepairOfAWrongTime() {
        member.clockJumpMs = KeyedSchedule.DAY_MS;
        member.restart();
        accept(SETTING, GROUP, add("r", IF_WAITING, 1));
        passPeriods(1);
        member.clockJumpMs = 0;
        passPeriods(7);
        assertAddedAndSkipped(1, 2);
    }

    @Test
    void resumedScheduleAddsOneRunAndThenSkipsAgain() {
        accept(SETTING, GROUP, add("r", IF_WAITING, 1));
        passPeriods(2);
        accept("XCFGSET later SCHEDULE OFF", SETTING);
        passPeriods(3);
        assertAddedAndSkipped(2, 2);
    }

    @Test
    void onlyFullListingsHaveTheCount() {
        accept(
                SETTING,
                GROUP,
                "XADD later 1 k r at every\t10s\tskip-if-waiting",
                "XADD later 2 k FULL at 1800000000000");
        passPeriods(3);
        final String entries = "*2 *3 $3 1-0 :1700000040000 :2 *3 $3 2-0 :1800000000000 :0";
        assertEquals(entries, member.ask("XINFO SCHEDULED later 9 FULL"));
        assertEquals("*2 $1 0 " + entries, member.ask("XINFO SCHEDULED later 9 CURSOR 0 FULL"));
        assertEquals("*1 *2 $3 1-0 :1700000040000", member.ask("XINFO SCHEDULED later 1"));
        assertEquals("*1 *2 $3 2-0 :1800000000000", member.ask("XINFO SCHEDULED later KEY FULL"));
    }

    private void assertKeyRowsHave(final int bytes) {
        auditedRows(member.log).forEach(ScheduleKeys.TYPE, row -> assertEquals(bytes, row.valueLength()));
    }

    @Test
    void inAFullTableOnlyAModeMakesARowGrow() {
        accept(SETTING, GROUP, add("r", EVERY_RUN, 1));
        accept(each(300, i -> add(i, "every 300d", i)));
        member.limits = TableLimits.DEFAULT.withTableBytes(32_000);
        member.restart();
        member.assertError("OOM", add("new", IF_WAITING, 1));
        passPeriods(1);
        assertKeyRowsHave(40);
        accept(add("r", IF_WAITING, 1));
        passPeriods(3);
        assertAddedAndSkipped(2, 2);
    }

    @Test
    void manyGroupsSpreadTheDecisionsOverIterations() {
        accept(each(500, i -> "XGROUP CREATE jobs g" + i + " 0 MKSTREAM"));
        accept(SETTING);
        accept(each(100, i -> add(i, IF_WAITING, i)));
        accept(add("r", IF_WAITING, 0));
        passPeriods(1);
        member.stall(10_000);
        member.iterate();
        assertEquals(0, skipped());
        member.idle(2);
        assertAddedAndSkipped(101, 1);
    }

    @Test
    void newLeaderKnowsTheLastRun() {
        final ScriptedCluster cluster = new ScriptedCluster(3).forwarding();
        final Member old = cluster.awaitAllFollow();
        cluster.await("the newest level", () -> old.ask("LEVEL").startsWith("*2 :" + Level.NEWEST));
        old.ask(SETTING, GROUP, add("r", "every 1s skip-if-unfinished", 1));
        cluster.await("a run", () -> old.ask(READ).contains("#1"));
        cluster.kill(old);
        final Member next = cluster.leader(cluster.except(old));
        cluster.await("skipped runs", () -> skipped(next.ask("XINFO SCHEDULED later 1 FULL")) == 2);
        assertEquals(":1", next.ask("XLEN jobs"));
    }
}
