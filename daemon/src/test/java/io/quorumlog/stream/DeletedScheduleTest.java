package io.quorumlog.stream;

import static io.quorumlog.transaction.StreamTransactionTest.exec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.SingleMember;
import io.quorumlog.stream.index.ImpliedRows;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableLimits;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A message for a deleted schedule moves at its time, or is refused. */
class DeletedScheduleTest {
    private static final int FILE_BYTES = 8 << 20;
    private static final String SCHEDULE = "XCFGSET later SCHEDULE at jobs";
    private static final String OLD = "XADD later * at +3s n #old";
    private static final String NEW = "XADD later * at +2s n #new";

    private SingleMember member = new SingleMember(FILE_BYTES, TableLimits.DEFAULT);

    /** Level 12 has saved no schedule, and a request can come before the leader has made up for that. */
    private void leaveUnsavedIf(final boolean isUnsaved) {
        if (isUnsaved) {
            member.clearRows(RowKind.SAVED_SCHEDULE);
            assertEquals(0, savedRows());
        }
    }

    /** Each text may hold several requests, with semicolons between them. */
    private void accept(final String... texts) {
        for (final String request : String.join(";", texts).split(";", -1)) {
            final String reply = member.ask(request);
            assertFalse(reply.isEmpty() || reply.startsWith("-") || reply.equals("$-1"), request + ": " + reply);
        }
    }

    private List<String> moved() {
        return Pattern.compile("#(\\w+)")
                .matcher(member.ask("XRANGE jobs - +"))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private void assertNewMovesAtItsTime() {
        member.idle(1);
        assertEquals(List.of(), moved());
        member.idle(3);
        assertEquals(List.of("new"), moved());
    }

    private RowMap rows() {
        return member.replica.table().rows();
    }

    private int savedRows() {
        return rows().count(RowKind.SAVED_SCHEDULE.type) + rows().count(RowKind.DELETED_SCHEDULE.type);
    }

    @AfterEach
    void logYieldsTheSameConsistentRows() {
        final ReplicatedTable loaded = new ReplicatedTable(member.log, TableLimits.DEFAULT, new ImpliedRows());
        loaded.loadOffline();
        RowAudit.of(loaded.rows());
        assertEquals(rows().bytes(), loaded.rows().bytes());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"DEL later", "UNLINK later", "PEXPIRE later 1", "EXPIRE later 0", "DEL jobs later", "FLUSHALL"})
    void newMessageMovesLongAfterTheDeletion(final String deletion) {
        accept(SCHEDULE, OLD, deletion);
        member.idle(2);
        member.restart();
        assertEquals(":0", member.ask("DBSIZE"));
        accept(NEW);
        assertNewMovesAtItsTime();
        assertEquals(":-1", member.ask("TTL later"));
        assertEquals(1, savedRows());
        assertEquals(List.of(), member.notices);
    }

    @ParameterizedTest
    @CsvSource({
        "true, DEL later",
        "true, EXPIRE later 0",
        "false, DEL later",
        "false, EXPIRE later 0",
        "false, FLUSHALL"
    })
    void newMessageMovesInTheTransactionOfTheDeletion(final boolean isUnsaved, final String deletion) {
        accept(SCHEDULE, OLD);
        leaveUnsavedIf(isUnsaved);
        exec(member.client, deletion, NEW);
        assertNewMovesAtItsTime();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void newMessageMovesIfItIsTheFirstToNoticeTheExpiry(final boolean isUnsaved) {
        accept(SCHEDULE, OLD, "PEXPIRE later 100");
        leaveUnsavedIf(isUnsaved);
        member.stall(101);
        accept(NEW);
        assertNewMovesAtItsTime();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keysStillReplaceForAJobLibrary(final boolean isUnsaved) {
        accept("XGROUP CREATE jobs g 0 MKSTREAM", SCHEDULE + " REPLACEBY k");
        leaveUnsavedIf(isUnsaved);
        accept("DEL later");
        accept("XADD later NOMKSTREAM IDMP p 1 * k a at +2s n #old", "XADD later NOMKSTREAM * k a at +2s n #new");
        assertNewMovesAtItsTime();
    }

    @Test
    void messageThatCouldNotMoveIsRefused() {
        accept(SCHEDULE, "DEL later");
        assertEquals("$-1 :0", member.ask("XADD later NOMKSTREAM * at +2s", "DBSIZE"));
        member.assertError("ERR this stream's SCHEDULE needs a time", "XADD later * f v");
    }

    @Test
    void deletedTargetIsCreatedAgain() {
        accept("XADD jobs * f v", SCHEDULE, NEW, "DEL jobs");
        assertNewMovesAtItsTime();
    }

    @Test
    void messageFromAnotherScheduleMovesOn() {
        accept(SCHEDULE, "XCFGSET first SCHEDULE start later", "DEL later");
        accept("XADD first * start 0 n #new at " + (member.wallMs() + 2000));
        assertNewMovesAtItsTime();
    }

    @Test
    void deadLetterMovesOn() {
        accept(
                SCHEDULE,
                "XGROUP CREATE s g 0 MKSTREAM",
                "XGROUP POLICY s g REDELIVER 9000 MAXDELIVER 1 DEADLETTER later");
        accept("DEL later", "XADD s 1 n #new at " + (member.wallMs() + 3000));
        accept("XREADGROUP GROUP g c STREAMS s >", "XNACK s g FATAL IDS 1 1");
        assertNewMovesAtItsTime();
    }

    @Test
    void deletedScheduleCountsInACycle() {
        accept(SCHEDULE, "DEL later");
        member.assertError("ERR this SCHEDULE would form a cycle", "XCFGSET jobs SCHEDULE at later");
        accept("XCFGSET later SCHEDULE OFF", "XCFGSET jobs SCHEDULE at later");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XCFGSET later SCHEDULE OFF",
                "XCFGSET later SCHEDULE at other;XCFGSET later SCHEDULE OFF",
                "XCFGSET later SCHEDULE OFF KEEPLAST 5",
                "XADD later IFLAST 0 1-1 at 0"
            })
    void anotherUseOfTheNameEndsTheSchedule(final String use) {
        accept(SCHEDULE, "DEL later");
        member.idle(1);
        accept(use, "FLUSHALL", "XADD later * f v");
        assertEquals(0, savedRows());
    }

    @ParameterizedTest
    @ValueSource(strings = {"XGROUP CREATE later g $ MKSTREAM", "XCFGSET later KEEPLAST 5"})
    void whatALiveScheduleRefusesIsStillRefused(final String use) {
        accept(SCHEDULE, "DEL later");
        final String reply = member.ask(use);
        assertTrue(reply.matches("-ERR .*SCHEDULE.* OFF.*"), reply);
        accept(NEW);
        assertNewMovesAtItsTime();
        accept("DEL later", "XCFGSET later SCHEDULE OFF", use);
    }

    /** The two spaces enclose the group's empty name. */
    @Test
    void importMayCreateAnEmptyStream() {
        accept(SCHEDULE, "DEL later", "XGROUP CREATE later  0 MKSTREAM", "XADD later * f v");
        assertEquals(0, savedRows());
    }

    @ParameterizedTest
    @CsvSource({"'', k", "' REPLACEBY j', j", "' REPLACEBY OFF', ''"})
    void newScheduleSettingKeepsTheKeyFieldUnlessItNamesOne(final String option, final String expected) {
        accept(SCHEDULE + " REPLACEBY k", "DEL later", SCHEDULE + option);
        final String[] settings = member.ask("XINFO CONFIG later").split("replaceby \\$1 ", -1);
        assertEquals(expected, settings.length == 1 ? "" : settings[1]);
    }

    @Test
    void delayedJobOfSymfonyMoves() {
        accept(SCHEDULE, "DEL later");
        final long dueMs = member.wallMs() + 2000;
        assertEquals(":0 :0", member.ask("ZCOUNT later 0 " + dueMs, "DBSIZE"));
        member.assertError("ERR sorted sets", "ZADD " + "n".repeat(300) + " NX " + dueMs + " #long");
        assertEquals(":1", member.ask("ZADD later NX " + dueMs + " #new"));
        assertNewMovesAtItsTime();
    }

    @Test
    void abortedTransactionChangesNothing() {
        accept(SCHEDULE, "DEL later");
        member.ask("MULTI", NEW, "XADD later * f v", "EXEC");
        assertEquals(":0", member.ask("DBSIZE"));
        accept(NEW);
        assertNewMovesAtItsTime();
    }

    @Test
    void longestNamesAreSavedApart() {
        final String name = "n".repeat(255);
        final String field = "f".repeat(256);
        final String settings = " SCHEDULE " + field + " " + "t".repeat(256) + " REPLACEBY " + "k".repeat(256);
        accept("XCFGSET " + name + 1 + settings, "DEL " + name + 1);
        member.idle(1);
        accept("XADD " + name + "2 * f v");
        member.assertError("ERR XADD", "XADD " + name + "1 NOKEY EARLIEST * " + field + " 0");
        assertTrue(member.ask("XINFO CONFIG " + name + 1).endsWith("k".repeat(256)));
    }

    @Test
    void schedulesThatWereDeletedFirstAreForgottenFirst() {
        final int tableBytes = 1 << 20;
        member = new SingleMember(FILE_BYTES, TableLimits.DEFAULT.withTableBytes(tableBytes));
        accept(SCHEDULE);
        IntStream.range(0, 500).forEach(i -> accept("XCFGSET s" + i + " SCHEDULE at jobs", "DEL s" + i));
        member.idle(1);
        accept("DEL later");
        member.idle(1);
        assertTrue(rows().bytes() < tableBytes / 64, rows().bytes() + " bytes");
        accept("XADD s0 * f v", NEW);
        assertNewMovesAtItsTime();
    }

    @Test
    void unsavedScheduleStaysAsAnEmptyStreamAndIsThenSaved() {
        accept(SCHEDULE, OLD);
        leaveUnsavedIf(true);
        accept("DEL later");
        assertEquals(":1 :0", member.ask("EXISTS later", "XLEN later"));

        leaveUnsavedIf(true);
        member.restart();
        member.idle(1);
        accept("FLUSHALL", NEW);
        assertNewMovesAtItsTime();
    }

    @Test
    void manyUnsavedSchedulesAreDeletedAtOnce() {
        final List<String> names =
                IntStream.range(100, 300).mapToObj(i -> "s".repeat(250) + i).toList();
        names.forEach(name -> accept("XCFGSET " + name + " SCHEDULE at jobs"));
        leaveUnsavedIf(true);
        assertEquals(200, member.number("DEL " + String.join(" ", names)));
    }
}
