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
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.TableLimits;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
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

    private void assertWarned(final String text) {
        assertTrue(member.notices.toString().contains(text), member.notices::toString);
    }

    private long errors() {
        return member.replica.figures().schedules().errors();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1800000000000                  | 1800000000000    | 1800000000000
            1800000000000.25               | 1800000000000.25 | 1800000000001
            1800000000e3                   | 1800000000e3     | 1800000000000
            99999999999999                 | 99999999999999   | 99999999999999
            1800000000                     | 1800000000000    | 1800000000000
            1800000000.1234                | 1800000000124    | 1800000000124
            1800000000000001               | 1800000000001    | 1800000000001
            1800000000000000001            | 1800000000001    | 1800000000001
            9999999999999999999            | 10000000000000   | 10000000000000
            2027-01-15T08:00:00Z           | 1800000000000    | 1800000000000
            2027-01-15T08:00Z              | 1800000000000    | 1800000000000
            2027-01-15T08:00:00.000001Z    | 1800000000001    | 1800000000001
            2027-01-15T08:00:00,5+00:00    | 1800000000500    | 1800000000500
            2027-01-15T10:00:00+02         | 1800000000000    | 1800000000000
            2027-01-15T13:30:00+0530       | 1800000000000    | 1800000000000
            2027-01-15T02:30:00-05:30      | 1800000000000    | 1800000000000
            """)
    void timeIsStoredAsMilliseconds(final String sent, final String stored, final long ms) {
        member.ask(SCHEDULE, "XADD later 1 n #1 at " + sent + " z at");
        member.idle(1);
        assertTrue(member.ask("XRANGE later - +").endsWith("at $" + stored.length() + " " + stored + " $1 z $2 at"));
        assertTrue(member.ask("XINFO WAITING later").contains("next-time :" + ms + " "));
    }

    @Test
    void delayCountsFromTheFirstAttemptAlsoInAnInlineCommand() {
        final String request = "XADD later IDMPAUTO p * n #1 at +2s500ms";
        member.ask(SCHEDULE, "XADD later * n #2 at 1970-01-02T00:00:00Z");
        member.client.sendInline(request);
        member.client.await();
        final String id = member.client.replies();
        member.idle(2);
        assertEquals(id, member.ask(request));
        assertEquals(List.of(2), moved());
        member.idle(1);
        assertEquals(List.of(2, 1), moved());
        assertEquals(0, errors());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "at 30",
                "at +30",
                "at 30s",
                "at +1M",
                "at +9223372036854775807ms",
                "at -5",
                "at NaN",
                "at tomorrow",
                "at 0000000030",
                "at 18000000000",
                "at 253402300799000",
                "at 9999-12-31T23:59:59Z",
                "at +999999999d",
                "at +999999999-01-01T00:00:00Z",
                "at 2027-01-15",
                "at 2027-01-15T08:00:00",
                "at 2027-02-30T08:00:00Z",
                "at 0 at 0",
                "when at"
            })
    void unreadableTimeIsRefusedAndStaysIfItIsAlreadyThere(final String fields) {
        member.ask("XADD later 1 n #1 " + fields, SCHEDULE, add(2, 0));
        member.assertError("ERR this stream's SCHEDULE needs a time in the field 'at'", "XADD later 3 " + fields);
        member.idle(1);
        assertEquals(List.of(2), moved());
        assertWarned("message 1-0 of stream 'later' stays there");
        assertEquals(
                "*8 $9 scheduled :1 $9 next-time $-1 $10 overdue-ms :0 $6 errors :1",
                member.ask("XINFO WAITING later"));
    }

    @Test
    void unreadableTimeAbortsAForwardedTransaction() {
        final ScriptedCluster cluster = new ScriptedCluster(3).forwarding();
        final ScriptedCluster.Member leader = cluster.awaitAllFollow();
        cluster.await("the newest level", () -> leader.ask("LEVEL").startsWith("*2 :" + Level.NEWEST));
        final ScriptedCluster.Member follower = cluster.except(leader).get(0);
        follower.ask(SCHEDULE, "XADD jobs 1 f v", "XGROUP CREATE jobs g 0", "XREADGROUP GROUP g c STREAMS jobs >");
        final String reply = follower.ask("MULTI", "XACK jobs g 1", "XADD later * at 30", "EXEC");
        assertTrue(reply.contains("-EXECABORT") && reply.contains("field 'at'"), reply);
        assertTrue(follower.ask("MULTI", "XACK jobs g 1", "XADD later * at +1s", "XADD later * at +1h", "EXEC")
                .contains("*3 :1 $"));
        cluster.kill(leader);
        cluster.run(2000);
        assertEquals(":1 :2", follower.ask("XLEN later", "XLEN jobs"));
    }

    @Test
    void wrongFieldMovesNothingAndTheOldOneRestoresTheTimes() {
        member = new SingleMember(8 << 20, TableLimits.DEFAULT);
        member.ask(SCHEDULE);
        addAll(1, 1000, i -> i <= 10 ? 8000 : DAY_MS);
        member.ask("XCFGSET later SCHEDULE run_at jobs");
        member.idle(1);
        member.restart();
        assertEquals(1000, errors());
        member.ask("XDEL later 700");
        member.idle(1);
        assertEquals(999, errors());
        member.ask(SCHEDULE);
        member.idle(1);
        assertEquals(0, errors());
        assertEquals(List.of(), moved());
        member.idle(5);
        assertEquals(10, moved().size());
    }

    @Test
    void deadLetterWithADelayStaysInASchedule() {
        member.ask(
                SCHEDULE,
                "XADD s 1 n #1 at +1s",
                "XADD s 2 n #2 at 1600000000",
                "XGROUP CREATE s g 0",
                "XGROUP POLICY s g REDELIVER 1 MAXDELIVER 1 DEADLETTER later",
                "XREADGROUP GROUP g c COUNT 1 STREAMS s >",
                "XREADGROUP GROUP g c COUNT 1 STREAMS s >");
        member.idle(3);
        assertEquals(List.of(2), moved());
        assertEquals(1, errors());
    }

    @ParameterizedTest
    @ValueSource(strings = {"MAXLEN ~ 2", "MAXLEN 0", "MINID 99", "MAXLEN 1 DELREF", "MINID ~ 99 LIMIT 2 ACKED"})
    void addTrimsNothing(final String option) {
        member.ask("XADD later 1 at 1800000000000", "XADD later 2 at 1800000000000", SCHEDULE);
        member.ask("XADD later " + option + " 3 at +1d", "MULTI", "XADD later " + option + " 4 at +1d", "EXEC");
        assertEquals(4, member.number("XLEN later"));
        assertWarned("XADD ignores MAXLEN and MINID on stream 'later'");
        assertEquals(1, member.notices.size());
        assertEquals(":3 $3 5-0", member.ask("XTRIM later MAXLEN 1", "XADD later 5 at +1d"));
        member.ask("XCFGSET later SCHEDULE OFF", "XADD later MAXLEN 1 6 f v");
        assertEquals(1, member.number("XLEN later"));
    }

    @ParameterizedTest
    @CsvSource({
        "SCHEDULE at jobs, MAXAGE 500, ignored",
        "MAXAGE 500, SCHEDULE at jobs, removed",
        "IDMP-MAXSIZE 5, MAXAGE 500 SCHEDULE at jobs, ignored"
    })
    void maxAgeIsAcceptedButNotStored(final String first, final String second, final String warning) {
        member.ask("XADD later * n #1 at " + (member.wallMs() + 3000));
        assertEquals("+OK +OK", member.ask("XCFGSET later " + first, "XCFGSET later " + second));
        assertTrue(member.ask("XINFO CONFIG later").contains("maxage :0 "));
        member.idle(4);
        assertEquals(List.of(1), moved());
        assertWarned("MAXAGE of stream 'later' is " + warning);
    }

    @Test
    void pipelinesOnSeveralSchedulesStopAtTheLimit() {
        member = new SingleMember(8 << 20, TableLimits.DEFAULT.withTableBytes(156_000));
        IntStream.range(0, 10).forEach(i -> member.ask("XCFGSET later" + i + " SCHEDULE at jobs"));
        member.ask(IntStream.range(0, 3000)
                .mapToObj(i -> "XADD later" + i % 10 + " * at 1800000000000")
                .toArray(String[]::new));
        member.idle(1);
        // The limit is 1,000 rows, and these small schedules share a part of its reserve.
        assertEquals(1036, member.replica.figures().schedules().messages());
    }

    @Test
    void deadLettersStopAtTheLimitAndChainedSchedulesDoNot() {
        member = new SingleMember(8 << 20, TableLimits.DEFAULT.withTableBytes(156_000));
        member.ask(SCHEDULE, "XCFGSET first SCHEDULE at later", "XADD first * n #0 at " + (member.wallMs() + 5000));
        member.ask(IntStream.range(0, 1500)
                .mapToObj(i -> "XADD s * at 1800000000000")
                .toArray(String[]::new));
        final String read = "XREADGROUP GROUP g c COUNT 750 STREAMS s >";
        member.ask("XGROUP CREATE s g 0", read, read, "XGROUP POLICY s g REDELIVER 1 MAXDELIVER 1 DEADLETTER later");
        member.idle(3);
        assertEquals(997, member.number("XLEN later"));
        assertWarned("as many scheduled messages as table-bytes allows");
        member.idle(3);
        assertEquals(List.of(0), moved());
        member.ask("XTRIM later MAXLEN 0");
        member.idle(3);
        assertEquals(502, member.number("XLEN later"));
    }

    @Test
    void dueMessagesAndDeadLettersMoveOnAFullTable() {
        member.ask(
                "XADD s 1 f v",
                "XGROUP CREATE s g 0",
                "XGROUP POLICY s g REDELIVER 2000 MAXDELIVER 1 DEADLETTER dead",
                "XREADGROUP GROUP g c STREAMS s >",
                SCHEDULE);
        addAll(1, 100, i -> 2000);
        member.ask(IntStream.range(0, 2000)
                .mapToObj(i -> "XADD filler" + i + " 1 f v")
                .toArray(String[]::new));
        member.ask("XCFGSET later SCHEDULE OFF");
        member.ask(SCHEDULE);
        member.limits = TableLimits.DEFAULT.withTableBytes(32_000);
        member.restart();
        member.assertError(Errors.REDIS_OOM, "XADD s * f v");
        member.idle(6);
        assertEquals(":0 :100 :1", member.ask("XLEN later", "XLEN jobs", "XLEN dead"));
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
        assertWarned("restart this node to accept it now");
        member.restart();
        assertEquals(List.of(2, 1), moved());
    }

    @Test
    void confirmedJumpAppliesAtOnceAndTheNextOneDoesNot() {
        member.ask(SCHEDULE, add(1, DAY_MS), add(2, 3 * DAY_MS));
        final long beforeMs = member.wallMs();
        member.clockJumpMs = 2 * DAY_MS;
        member.iterate();
        member.replica.onClockConfirmed(beforeMs);
        IntStream.range(0, 100).forEach(i -> member.iterate());
        assertEquals(List.of(), moved());
        member.replica.onClockConfirmed(member.wallMs());
        member.idle(2);
        assertEquals(List.of(1), moved());
        assertTrue(member.notices.stream().noneMatch(line -> line.contains("are late")), member.notices::toString);
        member.clockJumpMs = 4 * DAY_MS;
        member.idle(1);
        assertEquals(List.of(1), moved());
        member.stall(3_600_000);
        member.idle(1);
        assertEquals(List.of(1, 2), moved());
    }

    @ParameterizedTest
    @ValueSource(longs = {DAY_MS, -DAY_MS})
    void jumpThatIsUndoneDelaysNothing(final long jumpMs) {
        member.ask(SCHEDULE, add(1, 1500));
        member.clockJumpMs = jumpMs;
        member.idle(1);
        assertEquals(List.of(), moved());
        member.clockJumpMs = 0;
        member.idle(1);
        assertEquals(List.of(1), moved());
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
        final String big = "XADD later * at 0 f " + "x".repeat(6100);
        final String target = "t".repeat(200);
        member.ask(big, "XADD later * at 0");
        member.maxEntryBytes = 4150; // A copy may exceed it by 2 KiB, which is too little for the target's long name.
        member.restart();
        member.ask("XCFGSET later SCHEDULE at " + target);
        member.assertError("TOOBIG", big);
        member.idle(1);
        assertEquals(":1 :1", member.ask("XLEN later", "XLEN " + target));
        assertTrue(member.notices.toString().contains("would exceed max-entry-bytes"), member.notices::toString);
        member.idle(61);
        assertEquals(1, errors());
        member.ask(SCHEDULE);
        member.idle(61);
        assertEquals(":0 :1", member.ask("XLEN later", "XLEN jobs"));
        assertEquals(0, errors());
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
    @ValueSource(strings = {"XLEN later", "DEL later", "FLUSHALL"})
    void nothingMovesAfterTheSettingHasEnded(final String request) {
        member.ask(SCHEDULE, add(1, 1500));
        member.idle(1);
        member.ask(request, "XCFGSET later SCHEDULE OFF", add(2, 0));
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

    @Test
    void maxAgeThatAnEarlierVersionHasStoredIsRemoved() {
        member.ask(SCHEDULE, "XADD later * n #1 at +3s");
        final Streams streams = member.replica.sessions().node().ports().streams();
        streams.find(new UnsafeBuffer("later".getBytes(StandardCharsets.US_ASCII)));
        assertTrue(streams.writer().reserve(PolicyRows.EFFECT_BYTES));
        streams.policies().put(100);
        member.idle(4);
        assertEquals(List.of(1), moved());
        assertTrue(member.ask("XINFO CONFIG later").contains("maxage :0 "));
        assertWarned("MAXAGE of stream 'later' is removed");
    }

    /** Version 0.5 gives the time 0 to the row of a message whose field it can't read. */
    @Test
    void rowOfAnEarlierVersionMovesNothingEarly() {
        member.ask("XADD later 1 n #1 at 1800000000", "XADD later 2 n #2 at soon");
        final Streams streams = member.replica.sessions().node().ports().streams();
        final UnsafeBuffer name = new UnsafeBuffer("later".getBytes(StandardCharsets.US_ASCII));
        streams.find(name);
        assertTrue(streams.writer().reserve(ScheduleRows.CONFIGURE_BYTES + 2 * ScheduleRows.CHANGE_BYTES));
        streams.schedules()
                .configure(
                        new Schedule(
                                new UnsafeBuffer(new byte[] {'a', 't'}),
                                new UnsafeBuffer(new byte[] {'j', 'o', 'b', 's'})),
                        null);
        streams.schedules().addNew(new ScheduleRows.Entry(0, new StreamId().set(1, 0)));
        streams.schedules().addNew(new ScheduleRows.Entry(0, new StreamId().set(2, 0)));
        member.idle(1);
        assertEquals(
                "*8 $9 scheduled :2 $9 next-time :1800000000000 $10 overdue-ms :0 $6 errors :1",
                member.ask("XINFO WAITING later"));
    }

    /** The stream has the messages 1 to 10, and TRIMACKED is set last. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10 | CREATE s a $
            4  | CREATE s a 4; read a
            4  | CREATE s a $; CREATE s b 4; read b
            10 | CREATE s a 4; SETID s a $
            3  | CREATE s a $; SETID s a 3; read a
            9  | CREATE s a 0; one a; SETID s a $
            0  | CREATE s a 0; read a
            0  | CREATE s a $; SETID s a 0; read a
            0  | CREATE s a $; CREATE s b 0; read b
            0  | CREATE s a 0; read a; CREATE s b $
            0  | CREATE s a $ ENTRIESREAD 10
            """)
    void trimAckedCountsWhatNoGroupReceived(final int unread, final String steps) {
        member = new SingleMember(8 << 20, TableLimits.DEFAULT);
        member.ask(adds("s", 1, 10));
        for (final String step : steps.split("; ", -1)) {
            final String[] words = step.split(" ", -1);
            member.ask(
                    words.length > 2
                            ? "XGROUP " + step
                            : "XREADGROUP GROUP " + words[1] + " c NOACK COUNT " + (words[0].equals("one") ? 1 : 10)
                                    + " STREAMS s >");
        }
        member.restart();
        assertEquals(8, lengthAfter("XCFGSET s TRIMACKED 8"));
        assertEquals(0, lengthAfter("XCFGSET s TRIMACKED 0"));
        member.idle(2);
        assertEquals(unread, member.replica.figures().groups().trouble().removedUnread());
        assertEquals(unread == 0, member.notices.isEmpty(), member.notices::toString);
        if (unread > 0) {
            assertWarned("that no group received, because a client at");
        }
    }

    private long lengthAfter(final String... requests) {
        member.ask(requests);
        member.idle(1);
        return member.number("XLEN s");
    }
}
