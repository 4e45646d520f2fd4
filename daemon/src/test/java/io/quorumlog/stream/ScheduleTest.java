package io.quorumlog.stream;

import static io.quorumlog.replica.GroupReplies.adds;
import static io.quorumlog.replica.GroupReplies.ids;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.request.Errors;
import io.quorumlog.stream.index.ImpliedRows;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.TableLimits;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** SCHEDULE and TRIMACKED. */
class ScheduleTest {
    private static final String SCHEDULE = "XCFGSET later SCHEDULE at jobs";
    private static final long DAY_MS = 86_400_000;

    private SingleMember member = new SingleMember(8 << 20, TableLimits.DEFAULT.withStreams(64 << 20, 4, 4));

    private String add(final int number, final long inMs) {
        return "XADD later " + number + " n #" + number + " at " + (member.wallMs() + inMs);
    }

    private void addAll(final int from, final int to, final IntToLongFunction inMs) {
        member.ask(IntStream.rangeClosed(from, to)
                .mapToObj(i -> add(i, inMs.applyAsLong(i)))
                .toArray(String[]::new));
    }

    private List<Integer> moved() {
        return Pattern.compile("#(\\d+)")
                .matcher(member.ask("XRANGE jobs - +"))
                .results()
                .map(found -> Integer.valueOf(found.group(1)))
                .toList();
    }

    @AfterEach
    void rowsAreConsistent() {
        final ReplicatedTable table = new ReplicatedTable(member.log, TableLimits.DEFAULT, new ImpliedRows());
        table.loadOffline();
        assertDoesNotThrow(() -> RowAudit.of(table.rows()));
    }

    @Test
    void newLeaderMovesNothingIntoAnExpiredTarget() {
        final ScriptedCluster cluster = new ScriptedCluster(3);
        final ScriptedCluster.Member old = cluster.awaitAllFollow();
        cluster.await("the newest level", () -> old.client.ask("LEVEL").startsWith("*2 :" + Level.NEWEST));
        final long expiryMs = cluster.wallMs() + 200;
        old.client.ask(
                SCHEDULE,
                "XADD jobs * old message",
                "PEXPIREAT jobs " + expiryMs,
                "XADD later * at " + (expiryMs + 10));
        cluster.run(100);
        cluster.cutOff(old);
        final ScriptedCluster.Member next = cluster.leader(cluster.except(old));
        cluster.run(100);
        assertEquals(":0 :1", next.client.ask("XLEN later", "XLEN jobs"));
        assertTrue(next.client.ask("XRANGE jobs - +").contains(" at "));
    }

    @Test
    void messagesMoveAtTheirTimeUnlessTheyAreCanceled() {
        assertEquals("+OK", member.ask(SCHEDULE));
        member.ask(add(1, 5500), add(2, 1500), add(3, 1500), add(4, 1400));
        assertEquals(":1", member.ask("XDEL later 4"));
        member.idle(1);
        assertEquals(List.of(), moved());
        assertTrue(member.ask("XINFO WAITING later").startsWith("*8 $9 scheduled :3 $9 next-time :17"));
        member.restart();
        member.idle(1);
        assertEquals(List.of(2, 3), moved());
        assertEquals(List.of(1), ids(member.ask("XRANGE later - +")));
        member.idle(3);
        assertEquals(List.of(2, 3, 1), moved());
        assertEquals(":0 :0", member.ask("XLEN later", "XDEL later 1"));
    }

    @ParameterizedTest
    @CsvSource({
        "at 1800000000, looks like seconds",
        "at 60000, or a delay",
        "at 1800000000000000, is not a Unix time",
        "at 2027-01-01T00:00:00Z, is not a Unix time",
        "at -5, is not a Unix time",
        "at NaN, is not a Unix time",
        "when 1800000000000, is missing"
    })
    void invalidTimeMovesAtOnceWithAWarning(final String field, final String warning) {
        member.ask(SCHEDULE, "XADD later 1 n #1 " + field);
        member.idle(1);
        assertEquals(List.of(1), moved());
        assertTrue(member.notices.toString().contains(warning), member.notices::toString);
        assertEquals(1, member.replica.figures().schedules().errors());
    }

    @Test
    void floatingPointTimesAndZeroAreValid() {
        member.ask(
                SCHEDULE,
                "XADD later 1 n #1 at 1800000000000.25",
                "XADD later 2 n #2 at 1.9E12",
                "XADD later 3 n #3 at 0");
        member.idle(1);
        assertEquals(List.of(3), moved());
        assertEquals(
                "*8 $9 scheduled :2 $9 next-time :1800000000001 $10 overdue-ms :0 $6 errors :0",
                member.ask("XINFO WAITING later"));
    }

    @Test
    void messagesFromBeforeTheSettingMoveInTheOrderOfTheirTimes() {
        addAll(1, 3000, i -> -i);
        member.ask(SCHEDULE);
        member.idle(60);
        assertEquals(IntStream.range(0, 3000).mapToObj(i -> 3000 - i).toList(), moved());
    }

    @Test
    void clockThatJumpsAheadMovesNothingEarly() {
        member.ask(SCHEDULE, add(1, DAY_MS), add(2, 1500));
        member.clockJumpMs = 2 * DAY_MS;
        member.idle(2);
        assertEquals(List.of(2), moved());
        assertEquals("later", member.replica.figures().schedules().overdueStream());
    }

    @Test
    void limitIsNamedAndCanceledMessagesMakeRoom() {
        member = new SingleMember(8 << 20, TableLimits.DEFAULT.withTableBytes(156_000));
        member.ask(SCHEDULE);
        addAll(1, 1200, i -> DAY_MS + i % 7);
        assertEquals(999, member.number("XLEN later"));
        member.assertError(Errors.REDIS_OOM + "table-bytes=156000 allows 1000 scheduled messages", add(2000, 0));
        assertEquals("$3 1-0 :1", member.ask("XADD other 1 f v", "XDEL later 500"));
        member.idle(1);
        assertEquals("$6 2000-0", member.ask(add(2000, DAY_MS)));
        member.ask("XTRIM later MAXLEN 0");
        member.idle(1);
        addAll(3001, 3900, i -> DAY_MS);
        assertEquals(900, member.number("XLEN later"));
    }

    @Test
    void defaultTableHolds400000Messages() {
        member.ask(SCHEDULE);
        member.idle(1);
        assertTrue(member.replica.figures().schedules().limit() / 16 * 15 > 400_000);
    }

    @Test
    void messageThatIsTooBigForTheTargetHoldsUpNoOther() {
        final String big = "XADD later * at 0 f " + "x".repeat(SingleMember.MAX_ENTRY_BYTES - 32 * 1024 - 100);
        final String target = "t".repeat(200);
        member.ask(big, "XADD later * at 0", "XCFGSET later SCHEDULE at " + target);
        member.assertError("TOOBIG", big);
        member.idle(1);
        assertEquals(":1 :1", member.ask("XLEN later", "XLEN " + target));
        assertTrue(member.notices.toString().contains("would exceed max-entry-bytes"), member.notices::toString);
        member.ask(SCHEDULE);
        member.idle(61);
        assertEquals(":0 :1", member.ask("XLEN later", "XLEN jobs"));
    }

    @Test
    void settingIsRefusedWhereItWouldLoseOrRepeatMessages() {
        member.ask(SCHEDULE, "XGROUP CREATE jobs g 0 MKSTREAM");
        for (final String request : List.of(
                "XGROUP CREATE later g 0",
                "XSETID later 0",
                "XCFGSET jobs SCHEDULE at other",
                "XCFGSET new SCHEDULE at new",
                "XCFGSET new SCHEDULE at",
                "XGROUP POLICY jobs g MAXDELIVER 1 DEADLETTER later",
                "XCFGSET jobs TRIMACKED -1")) {
            member.assertError("ERR", request);
        }
        final long index = member.log.lastIndex();
        assertEquals("+OK :0", member.ask(SCHEDULE, "EXISTS new"));
        assertEquals(index, member.log.lastIndex());
        assertTrue(member.ask("XINFO CONFIG later").endsWith("$14 schedule-field $2 at $15 schedule-target $4 jobs"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"XCFGSET later SCHEDULE OFF", "DEL later", "FLUSHALL"})
    void nothingMovesAfterTheSettingHasEnded(final String request) {
        member.ask(SCHEDULE, add(1, 1500));
        member.idle(1);
        member.ask(request, add(2, 0));
        member.idle(2);
        assertEquals(List.of(), moved());
        assertNull(member.replica.figures().schedules());
    }

    @Test
    void readOnlyNodeNeitherMovesNorTrims() {
        member.ask(SCHEDULE, add(1, 900), "XADD s 1 f v", "XGROUP CREATE s g $", "XCFGSET s TRIMACKED 0");
        member.isReadOnly = true;
        member.restart();
        member.idle(2);
        assertEquals(":1 :1", member.ask("XLEN later", "XLEN s"));
        assertTrue(member.ask("INFO server").contains("read_only:yes"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                SCHEDULE,
                "XCFGSET s TRIMACKED 0",
                "XGROUP POLICY s g REDELIVER 1 MAXPENDING 1",
                "XGROUP POLICY s g REDELIVER 1 ORDERBY k"
            })
    void settingsNeedLevel7(final String request) {
        member = new SingleMember(8 << 20, TableLimits.DEFAULT, Level.VERSION_0_4);
        member.ask("XGROUP CREATE s g 0 MKSTREAM");
        member.assertError("ERR the cluster is at feature level 6", request);
    }

    @Test
    void trimAckedRemovesOnlyThePrefixThatNoGroupNeeds() {
        member.ask(adds("s", 1, 20));
        assertEquals(20, lengthAfter("XCFGSET s TRIMACKED 3"));
        assertEquals(
                20, lengthAfter("XGROUP CREATE s a 0", "XGROUP CREATE s b 10", "XREADGROUP GROUP a c STREAMS s >"));
        assertEquals(
                18, lengthAfter("XACK s a 1 2 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20", "XNACK s a FAIL IDS 1 3"));
        member.restart();
        assertEquals(10, lengthAfter("XACK s a 3"));
        assertEquals(10, lengthAfter("XCFGSET s TRIMACKED OFF", "XGROUP DESTROY s b"));
        assertEquals(3, lengthAfter("XCFGSET s TRIMACKED 3 MAXAGE 0"));
        assertTrue(member.ask("XINFO CONFIG s").endsWith("$9 trimacked :3"));
        assertEquals(0, lengthAfter("XCFGSET s TRIMACKED 0"));
        assertEquals(1, lengthAfter("DEL s", "XADD s 1 f v", "XGROUP CREATE s a $"));
    }

    private long lengthAfter(final String... requests) {
        member.ask(requests);
        member.idle(1);
        return member.number("XLEN s");
    }
}
