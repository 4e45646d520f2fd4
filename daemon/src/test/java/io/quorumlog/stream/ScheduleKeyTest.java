package io.quorumlog.stream;

import static io.quorumlog.stream.KeyedSchedule.SETTING;
import static io.quorumlog.stream.KeyedSchedule.add;
import static io.quorumlog.stream.KeyedSchedule.assertHas;
import static io.quorumlog.stream.KeyedSchedule.auditedRows;
import static io.quorumlog.stream.KeyedSchedule.each;
import static io.quorumlog.stream.KeyedSchedule.matches;
import static io.quorumlog.stream.KeyedSchedule.numbers;
import static io.quorumlog.stream.KeyedSchedule.timeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.SingleMember;
import io.quorumlog.request.Errors;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** REPLACEBY, EARLIEST, NOKEY and XCANCEL. */
@Tag("slow")
class ScheduleKeyTest {
    /** The limit is 1,000 rows. */
    private static final TableLimits SMALL_TABLE = TableLimits.DEFAULT.withTableBytes(156_000);

    private SingleMember member = new SingleMember(8 << 20, TableLimits.DEFAULT.withStreams(64 << 20, 4, 4));

    @AfterEach
    void rowsAreConsistent() {
        auditedRows(member.log);
    }

    private static String with(final String option, final String add) {
        return add.replace(" * ", " " + option + " * ");
    }

    private List<Integer> in(final String stream) {
        return numbers(member.client, stream);
    }

    private void accept(final String... requests) {
        assertEquals(
                List.of(),
                matches("(?:^| )(-[A-Z]+ .{0,80})", member.ask(requests)).toList());
    }

    private String onceKnown(final String request) {
        return Stream.generate(() -> member.ask(request))
                .limit(1000)
                .filter(reply -> !reply.startsWith("-TRYAGAIN"))
                .findFirst()
                .orElseThrow();
    }

    private void assertAborts(final String error, final String request) {
        assertHas(error, member.ask(request));
        assertHas("-EXECABORT", member.ask("MULTI", "XADD witness * f v", request, "EXEC"));
        assertEquals(0, member.number("EXISTS witness"));
    }

    @Test
    void keyDebouncesUntilItsMessageMoves() {
        accept(SETTING, SETTING.replace("later", "other"), "XADD other * k a at +1h n #0");
        for (int i = 1; i <= 5; i++) {
            accept(add("a", "+1500ms", i));
            member.idle(1);
        }
        assertEquals(List.of(), in("jobs"));
        member.restart();
        assertEquals(":0 *0", member.ask("XCANCEL later a", "XINFO SCHEDULED later KEY a"));
        accept(each(100, i -> add("a", "+5s", i)));
        assertEquals(List.of(List.of(5), List.of(100), List.of(0)), List.of(in("jobs"), in("later"), in("other")));
        assertEquals(":1 :0", member.ask("XCANCEL later a", "XCANCEL later a"));
        member.idle(6);
        assertEquals(List.of(5), in("jobs"));
        assertEquals(List.of(), member.notices);
    }

    @Test
    void earliestKeepsTheEarlierTimeAndTheNewestFields() {
        accept(SETTING, add("a", "+1h", 0));
        for (int i = 1; i <= 6; i++) {
            accept(with("EARLIEST", add("a", "+2500ms", i)));
            assertHas(" " + timeOf(member.client, "a") + " ", member.ask("XRANGE later - +"));
            member.idle(1);
        }
        assertEquals(List.of(3, 6), in("jobs"));
    }

    @Test
    void earliestAfterTheTimeZeroIsNoMistake() {
        accept(SETTING, "MULTI", add("a", "0", 1), with("EARLIEST", add("a", "+1h", 2)), "EXEC");
        member.idle(1);
        assertEquals(List.of(2), in("jobs"));
        assertEquals(List.of(), member.notices);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            XADD later * at 0 key a                 | needs one field 'k'
            XADD later * k  at 0                    | needs one field 'k'
            XADD later * at 0 k a k a               | needs one field 'k'
            XADD later NOKEY * at 0 k a             | must not have the field 'k'
            XADD later NOKEY EARLIEST * at 0 k a    | only one of
            XADD later * at soon k a                | needs a time
            XADD later * at 1209600000 k a          | before 2020
            XADD later NOKEY * at 1209600000.0      | before 2020
            XADD plain * at 1209600000              | before 2020
            XADD plain * at 1577836799              | before 2020
            ZADD plain NX 1209600000 job            | unix-ms
            XADD later * at 1.2096E9 k a            | needs a time
            XADD later * at every\t1s k a           | belongs to a one-time
            XADD later * at +30s k r                | belongs to a recurring
            XADD later EARLIEST * at every\t1s k r  | EARLIEST can't
            XADD later * at every\t5 k r            | such as 'cron 0 9
            XADD later NOKEY * at every\t1s         | a key of its own
            ZADD later NX every\t1s job             | ERR
            XADD plain * at every\t1s k r           | needs REPLACEBY
            XADD plain EARLIEST * at 0 k a          | needs a stream with
            XADD missing NOKEY * at 0               | needs a stream with
            XCANCEL plain a                         | needs a stream with
            XCANCEL missing a                       | needs a stream with
            """)
    void refusalLeavesTheOldMessageAndAbortsATransaction(final String request, final String error) {
        accept(SETTING, "XCFGSET plain SCHEDULE at jobs", add("a", "+1h", 1), add("r", "every 1d", 2));
        assertAborts(error, request);
        assertEquals(List.of(1, 2), in("later"));
        assertEquals(":0 :0", member.ask("XLEN plain", "EXISTS missing"));
    }

    @Test
    void repeatedFailedOrAbortedAddReplacesNothing() {
        final String first = with("IDMP p 1", add("a", "+1s", 1));
        accept(SETTING, first, add("a", "+1s", 2), first);
        member.assertError("ERR The ID", "XADD later 1 k a at 0");
        member.assertError("CONFLICT", with("IFLAST 1", add("a", "0", 3)));
        assertHas("-EXECABORT", member.ask("MULTI", add("a", "0", 4), "XCANCEL later a", "XCANCEL missing a", "EXEC"));
        member.idle(2);
        assertEquals(List.of(2), in("jobs"));
    }

    @Test
    void messagesWithoutAKeyAreOrdinary() {
        accept("XADD later * at 1800000000000 n #1", SETTING);
        member.idle(1);
        accept("XADD later NOKEY * at +1s n #2", "XADD later NOKEY * at +1s n #3", "ZADD later NX 1800000000000 #4");
        member.idle(2);
        assertEquals(
                List.of(List.of(2, 3), List.of(1, 4), List.of()), List.of(in("jobs"), in("later"), member.notices));
    }

    @Test
    void largeMessagesReplaceEachOther() {
        accept(SETTING, add("b", "+1h", 0));
        accept(each(3, i -> add("a", "+1s", i) + " f " + "x".repeat(1_000_000)));
        member.idle(2);
        assertEquals(List.of(3), in("jobs"));
    }

    /** The other messages keep the scheduler from dropping the rows of the deleted one. */
    @ParameterizedTest
    @ValueSource(strings = {"XDEL later 1 2", "XDELEX later IDS 2 1 2", "XTRIM later MINID 3"})
    void deletedMessageLocksNoKey(final String deletion) {
        accept(SETTING, "XADD later 1 k a at +2s", "XADD later 2 k b at every\t1d");
        accept(each(100, i -> add(i, "+1d", i)));
        accept(deletion);
        assertEquals("*0 :0", member.ask("XINFO SCHEDULED later KEY a", "XCANCEL later b"));
        assertEquals(101, auditedRows(member.log).count(ScheduleKeys.TYPE));
        accept(with("EARLIEST", add("a", "+1h", 0)));
        member.idle(3);
        accept(add("a", "+1h", 0));
        assertEquals(":101 :0", member.ask("XLEN later", "XLEN jobs"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DEL later",
                "FLUSHALL",
                "PEXPIRE later 10",
                "XCFGSET later REPLACEBY OFF",
                "XCFGSET later SCHEDULE OFF;DEL later"
            })
    void rowsEndWithTheSetting(final String requests) {
        accept(SETTING, add("a", "+1h", 1), add("r", "every 1d", 2));
        accept(requests.split(";", -1));
        member.idle(3);
        final RowMap rows = auditedRows(member.log);
        assertEquals(0, rows.count(ScheduleKeys.TYPE) + rows.count(RowKind.KEY_FIELD.type));
    }

    @Test
    void streamThatIsCreatedAgainHasNoKeys() {
        accept("MULTI", SETTING, add("a", "every 1s", 1), "DEL later", SETTING, add("a", "+1s", 2), "EXEC");
        member.idle(3);
        assertEquals(List.of(2), in("jobs"));
    }

    @Test
    void scheduleOffOnlySuspendsIt() {
        accept("XADD plain * f v");
        member.assertError("ERR REPLACEBY needs SCHEDULE", "XCFGSET plain REPLACEBY k");
        member.assertError("ERR REPLACEBY and SCHEDULE", "XCFGSET later SCHEDULE at jobs REPLACEBY at");
        accept(
                "XADD later MAXLEN 0 * f v",
                "XCFGSET later SCHEDULE OFF REPLACEBY k",
                "XCFGSET later SCHEDULE at jobs",
                add("a", "+1h", 1));
        accept(SETTING, "XCFGSET later SCHEDULE at other", add("a", "+1h", 2));
        assertEquals(List.of(), member.notices);
        accept("XCFGSET later SCHEDULE OFF");
        assertHas("replaceby $1 k", member.ask("XINFO CONFIG later"));
        assertHas("its keys are read again", member.notices);
        member.assertError("TRYAGAIN", "XCANCEL later a");
        member.assertError("TRYAGAIN", "XINFO SCHEDULED later KEY a");
        accept("XCFGSET later SCHEDULE at jobs");
        member.idle(1);
        assertEquals(":1 :0", member.ask("XCANCEL later a", "XLEN later"));
    }

    @Test
    void settingItDeletesNothingAndHidesNoJobWhileItReads() {
        accept(each(900, i -> add(i % 400, "1700000020000", i)));
        accept("XADD later * k x k x at 1700000020000", "XADD later 1800000000000 f v", "XDEL later 1800000000000");
        accept(SETTING);
        assertEquals(":1", onceKnown("XCANCEL later 1"));
        member.assertError("TRYAGAIN", "XCANCEL later unknown");
        assertEquals(":0", onceKnown("XCANCEL later unknown"));
        assertHas("another message has its key", member.notices);
        assertEquals(":900 :0 :1", member.ask("XLEN later", "XCANCEL later x", "XCANCEL later 0"));
        for (final String request : List.of("XCANCEL later #900", add("a", "0", 900))) {
            final String reply = member.ask("MULTI", "XCFGSET later REPLACEBY n", request, "EXEC");
            assertTrue(reply.matches(".*-EXECABORT.*TRYAGAIN.*"), reply);
        }
        assertHas(
                "-TRYAGAIN",
                member.ask("MULTI", "XCFGSET later REPLACEBY n", "XINFO SCHEDULED later KEY #900", "EXEC"));
        member.restart();
        assertEquals(":1", onceKnown("XCANCEL later #900"));
        member.idle(25);
        assertEquals(IntStream.range(2, 900).filter(i -> i != 400).boxed().toList(), in("jobs"));
        assertEquals(0, auditedRows(member.log).count(ScheduleKeys.TYPE));
    }

    @Test
    void deadLettersAndOtherSchedulesTakeOnlyFreeKeys() {
        accept(
                SETTING,
                add("a", "+1h", 1),
                "XCFGSET first SCHEDULE t later",
                "XADD first * t 0 k a at 1800000000000 n #2");
        member.idle(1);
        accept(
                "XADD s 1 k a at 1800000000000 n #3",
                "XADD s 2 k b at 1800000000000 n #4",
                "XGROUP CREATE s g 0",
                "XREADGROUP GROUP g c STREAMS s >",
                "XGROUP POLICY s g REDELIVER 1 MAXDELIVER 1 DEADLETTER later");
        member.idle(3);
        assertEquals(":1 :1 :0", member.ask("XCANCEL later a", "XCANCEL later b", "XCANCEL later a"));
        assertEquals(List.of(2, 3), in("later"));
    }

    @Test
    void settingIsRefusedUnlessAllFitWithKeys() {
        member = new SingleMember(8 << 20, SMALL_TABLE);
        accept(each(400, i -> add(i, "1800000000000", i)));
        member.assertError(Errors.REDIS_OOM, SETTING);
        accept("XCFGSET later SCHEDULE at jobs");
        member.idle(1);
        member.assertError(Errors.REDIS_OOM, SETTING);
        accept("XTRIM later MAXLEN 330", SETTING);
        member.idle(1);
        accept("XCFGSET later REPLACEBY n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fullScheduleOrTableRefusesOnlyNewKeys(final boolean isTableFull) {
        member = new SingleMember(8 << 20, SMALL_TABLE);
        accept(SETTING, add("r", "every 1s", 0));
        member.ask(each(400, i -> add(i, "+1h", i)));
        assertEquals(333, member.number("XLEN later"));
        member.limits = SMALL_TABLE.withTableBytes(isTableFull ? 32_000 : 156_000);
        member.restart();
        assertAborts("-OOM", add("new", "0", 0));
        accept(SETTING, add(7, "0", 1007), add("r", "every 1s", 1000));
        assertEquals(1, member.number("XCANCEL later 8"));
        member.idle(2);
        assertTrue(in("jobs").containsAll(List.of(1007, 1000)));
    }

    @ParameterizedTest
    @CsvSource({"OFF, XDEL", "k, XCANCEL", "k, XDEL"})
    void cancelingFreesRoomAtOnce(final String keyField, final String command) {
        member = new SingleMember(8 << 20, SMALL_TABLE);
        accept("XCFGSET later SCHEDULE at jobs REPLACEBY " + keyField);
        member.ask(each(1000, i -> "XADD later " + i + " at +1h k " + i));
        accept("MULTI");
        accept(each(15, i -> command + " later " + 20 * i));
        accept(each(15, i -> add("new" + i, "+1h", i)));
        accept("EXEC");
        member.idle(1);
        member.assertError(Errors.REDIS_OOM, add("more", "+1h", 0));
    }

    @Test
    void fullDiskRefusesReplacingButNotCanceling() {
        accept(SETTING, add("a", "+1h", 1), add("b", "+1h", 2));
        member.disk.free = 256 << 20;
        while (!member.ask("XADD probe * f v").startsWith("-")) {
            member.disk.free -= member.disk.free / 16;
            member.idle(1);
        }
        member.assertError(Errors.REDIS_OOM, add("a", "0", 3));
        assertEquals(1, member.number("XCANCEL later b"));
        assertEquals(List.of(1), in("later"));
    }

    @ParameterizedTest
    @CsvSource({
        "1577836800, 1",
        "1970-01-02T00:00:00Z, 1",
        "2400000000000, 1",
        "0, 0",
        "1690000000, 0",
        "2300000000000, 0"
    })
    void distantTimeIsWarnedOf(final String time, final int warnings) {
        accept("XCFGSET later SCHEDULE at jobs", add("a", time, 1));
        member.idle(1);
        assertEquals(
                warnings, matches("(such as \\+14d)", member.notices.toString()).count());
    }

    @Test
    void distantTimeFromBeforeTheSettingIsWarnedOf() {
        accept(add("a", "1209600000", 1), SETTING);
        member.idle(1);
        assertEquals(List.of(1), in("jobs"));
        assertHas("is scheduled for 2008", member.notices);
    }

    @Test
    void cursorListsEachMessageOnce() {
        accept("XADD later 1 at soon", SETTING);
        member.idle(1);
        accept(each(50, i -> "XADD later " + (i + 1) + " k " + i + " at +" + (100 - i) + "m"));
        accept("XDEL later 45");
        final List<Integer> listed = new ArrayList<>();
        String cursor = "0";
        do {
            final String page = member.ask("XINFO SCHEDULED later 7 CURSOR " + cursor);
            matches("(\\d+)-0", page).map(Integer::valueOf).forEach(listed::add);
            cursor = page.split(" ", -1)[2];
        } while (cursor.length() == 48 && listed.size() < 99);
        assertEquals(
                IntStream.range(0, 51)
                        .map(i -> 51 - i)
                        .filter(i -> i != 45)
                        .boxed()
                        .toList(),
                listed);
        assertEquals("*2 $1 0 *0", member.ask("XINFO SCHEDULED later 1 CURSOR " + "f".repeat(48)));
        for (final String options : List.of("KEY", "KEY a b", "1 CURSOR", "1 CURSOR 1", "1 KEY a", "0 CURSOR 0")) {
            member.assertError("ERR", "XINFO SCHEDULED later " + options);
        }
    }

    /** In a pipeline, the replaced message and its index nodes can be in the batch that is still open. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pipelinesAndTransactionsKeepTheNewestOfEachKey(final boolean isTransaction) {
        final Random random = new Random(1);
        final Map<Integer, Integer> newest = new HashMap<>();
        accept(SETTING);
        for (int round = 0; round < 20; round++) {
            final int base = 100 * round;
            accept(isTransaction ? "MULTI" : "PING");
            accept(each(100, i -> {
                final int key = random.nextInt(random.nextBoolean() ? 6 : 150);
                return newest.compute(key, (unused, old) -> i % 20 == 0 ? null : base + i) == null
                        ? "XCANCEL later " + key
                        : add(key, "+20s", base + i);
            }));
            accept(isTransaction ? "EXEC" : "PING");
        }
        member.restart();
        member.idle(25);
        assertEquals(newest.values().stream().sorted().toList(), in("jobs"));
    }
}
