package io.quorumlog.command.stream;

import static io.quorumlog.transaction.StreamTransactionTest.exec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.SingleMember;
import io.quorumlog.request.Errors;
import io.quorumlog.stream.RowAudit;
import io.quorumlog.stream.index.ImpliedRows;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableLimits;
import java.nio.ByteOrder;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** IDMP, IDMPAUTO and XCFGSET. The error texts are those of Redis 8. */
class IdempotentIdsTest {
    private static final int FILE_BYTES = 3 * SingleMember.MAX_ENTRY_BYTES;

    private SingleMember member = new SingleMember(FILE_BYTES, TableLimits.DEFAULT);

    private String add(final String producerAndId) {
        final String reply = member.ask("XADD a IDMP " + producerAndId + " * f v");
        assertTrue(reply.startsWith("$"), reply);
        return reply;
    }

    private int rows() {
        return table().count((byte) 'd') + table().count((byte) 'e');
    }

    private RowMap table() {
        return member.replica.table().rows();
    }

    /** Sends a request for each of the numbers, which replaces its {@code #}. Returns how many messages that adds. */
    private long pipeline(final String request, final int first, final int last) {
        final long before = member.number("XLEN a");
        for (int from = first; from <= last; from += 500) {
            member.ask(IntStream.rangeClosed(from, Math.min(last, from + 499))
                    .mapToObj(i -> request.replace("#", Integer.toString(i)))
                    .toArray(String[]::new));
        }
        return member.number("XLEN a") - before;
    }

    private long addAll(final String producer, final int first, final int last) {
        return pipeline("XADD a IDMP " + producer + " # * f v", first, last);
    }

    /** Overwrites the size in the only stream's settings, which are the first row of their kind. */
    private void storeSize(final int size) {
        final Row row = new Row();
        assertTrue(table().findFirst((byte) 'd', first -> true, row));
        final UnsafeBuffer settings = new UnsafeBuffer(new byte[row.keyLength() + row.valueLength()]);
        settings.putBytes(0, row.buffer(), row.keyOffset(), row.keyLength());
        settings.putBytes(row.keyLength(), row.buffer(), row.valueOffset(), row.valueLength());
        settings.putInt(row.keyLength() + Integer.BYTES, size, ByteOrder.LITTLE_ENDIAN);
        member.changeRows(proposer -> proposer.put(settings, row.keyLength(), row.valueLength()));
    }

    @AfterEach
    void logYieldsTheSameConsistentRows() {
        final ReplicatedTable loaded = new ReplicatedTable(member.log, TableLimits.DEFAULT, new ImpliedRows());
        loaded.loadOffline();
        RowAudit.of(loaded.rows());
        assertEquals(table().bytes(), loaded.rows().bytes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"XADD a IDMP p # * f v", "XADD a IDMPAUTO p * f #"})
    void repeatedPipelineIsStoredOnce(final String request) {
        assertEquals(101, pipeline(request, 1, 101));
        assertEquals(0, pipeline(request, 1, 101));
    }

    @Test
    void repeatedLongTransactionIsStoredOnce() {
        final String[] commands = IntStream.range(0, 150)
                .mapToObj(i -> "XADD a IDMP p " + i + " * f v")
                .toArray(String[]::new);
        assertEquals(exec(member.client, commands), exec(member.client, commands));
        assertEquals(150, member.number("XLEN a"));
    }

    @Test
    void defaultKeepsTenThousandIdsAndReportsAHundred() {
        member.ask("XADD a 1 f v", "XCFGSET a IDMP-DURATION 3600");
        assertEquals(10_500, addAll("p", 1, 10_500));
        member.restart();
        assertEquals(0, addAll("p", 501, 10_500));
        assertEquals(1, addAll("p", 500, 500));
        assertTrue(member.ask("XINFO CONFIG a").endsWith("idmp-maxsize :100"));
        assertEquals(9900 * 104, table().bytes() - table().limitedBytes());
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 150})
    void explicitSizeHolds(final int size) {
        member.ask("XADD a 1 f v", "XCFGSET a IDMP-MAXSIZE " + size, "XCFGSET a IDMP-DURATION 50");
        addAll("p", 0, size);
        assertEquals(0, addAll("p", 1, size));
        assertEquals(1, addAll("p", 0, 0));
        assertEquals(table().bytes(), table().limitedBytes());
    }

    @Test
    void hundredThatLevel12HasStoredMeansTheDefaultSize() {
        member.ask("XADD a 1 f v", "XCFGSET a IDMP-DURATION 50 IDMP-MAXSIZE 100");
        addAll("p", 1, 150);
        assertEquals(0, table().count((byte) 'e'));
        storeSize(100);
        member.restart();

        assertEquals(0, addAll("p", 51, 150));
        assertEquals(101, addAll("q", 0, 100));
        assertEquals(0, addAll("q", 0, 100));

        member.ask("XCFGSET a IDMP-MAXSIZE 100");
        addAll("r", 0, 100);
        assertEquals(1, addAll("r", 0, 0));
        assertTrue(member.ask("XINFO CONFIG a").endsWith("idmp-maxsize :100"));
    }

    @Test
    void extraIdsTakeNoRoomFromGuaranteedOnes() {
        final long withoutExtraIds = producersThatFitAfter(100);
        assertTrue(withoutExtraIds > 0 && withoutExtraIds < 2000, withoutExtraIds + " producers fit");
        assertEquals(withoutExtraIds, producersThatFitAfter(777), withoutExtraIds / 100.0);
    }

    private long producersThatFitAfter(final int idsPerProducer) {
        final int tableBytes = 256 << 10;
        member = new SingleMember(FILE_BYTES, TableLimits.DEFAULT.withTableBytes(tableBytes));
        for (int producer = 0; producer < 10; producer++) {
            assertEquals(idsPerProducer, addAll("p" + producer, 1, idsPerProducer));
        }
        assertTrue(table().bytes() - table().limitedBytes() <= tableBytes / 8);
        final long accepted = pipeline("XADD a IDMP q# 1 * f v", 1, 2000);
        for (int producer = 0; producer < 10; producer++) {
            assertEquals(0, addAll("p" + producer, idsPerProducer - 99, idsPerProducer));
        }
        return accepted;
    }

    @Test
    void busyProducersLeaveExtraIdsToANewOne() {
        member = new SingleMember(FILE_BYTES, TableLimits.DEFAULT.withTableBytes(1 << 20));
        addAll("p", 1, 3000);
        addAll("q", 1, 3000);
        assertEquals(200, addAll("r", 1, 200));
        assertEquals(0, addAll("r", 1, 200));
    }

    /** The table has a quarter of the default size, so each of these producers stands for four. */
    @ParameterizedTest
    @CsvSource({"5, 1000", "20, 200"})
    void manyBusyProducersLeaveAUsefulLapToANewOne(final int producers, final int lap) {
        final int tableBytes = 16 << 20;
        member = new SingleMember(64 << 20, TableLimits.DEFAULT.withTableBytes(tableBytes));
        for (int producer = 0; producer < producers; producer++) {
            addAll("p" + producer, 1, producer < 5 ? 10_000 : 1500);
        }
        assertEquals(lap, addAll("new", 1, lap));
        assertEquals(0, addAll("new", 1, lap));
        assertTrue(table().extraIdBytes() <= tableBytes / 8);
    }

    @Test
    void extraIdsExpire() {
        addAll("p", 1, 300);
        member.idle(60);
        addAll("p", 301, 400);
        member.idle(45);
        assertEquals(2 * 100 + 1, rows());
        assertEquals(0, addAll("p", 301, 400));
        member.idle(60);
        assertEquals(0, rows());
    }

    @Test
    void repeatGetsTheFirstIdWhateverElseItSays() {
        final String id = add("p 1");
        member.ask("XTRIM a MAXLEN 0", "XADD a * f v");
        member.restart();
        assertEquals(id + " :1", member.ask("XADD a IFLAST 0 MAXLEN 0 IDMP p 1 * g w", "XLEN a"));

        assertNotEquals(id, add("q 1"));
        assertNotEquals(add("p1 2"), add("p 12"));
        assertEquals(":1", member.ask("XADD b IDMP p 1 * f v", "XLEN b").replaceAll(".* ", ""));
    }

    @Test
    void automaticIdDependsOnThePairsButNotOnTheirOrder() {
        final String long1 = "x".repeat(2000) + 1;
        final String long2 = "x".repeat(2000) + 2;
        for (final String fields : new String[] {
            "a b c d", "c d a b", "a d c b", "b a c d", "ab  c d", "a b a b", "c d c d", "f " + long1, "f " + long2
        }) {
            member.ask("XADD a IDMPAUTO p * " + fields);
        }
        assertEquals(8, member.number("XLEN a"));
    }

    @Test
    void producerKeepsItsNewestIds() {
        member.ask("XADD a 1 f v", "XCFGSET a IDMP-MAXSIZE 2");
        final String other = add("q 1");
        final String first = add("p 1");
        final String second = add("p 2");
        assertEquals(first, add("p 1"));
        final int full = rows();

        add("p 3");
        assertEquals(full, rows());
        assertEquals(second, add("p 2"));
        assertEquals(other, add("q 1"));
        assertNotEquals(first, add("p 1"));
    }

    @Test
    void onlyChangedSettingsForgetIds() {
        final String id = add("p 1");
        assertEquals("+OK", member.ask("XCFGSET a IDMP-DURATION 100 IDMP-MAXSIZE 100"));
        assertEquals(id, add("p 1"));
        assertEquals("+OK", member.ask("XCFGSET a idmp-duration 99"));
        assertEquals(1, rows());
        assertNotEquals(id, add("p 1"));
    }

    @Test
    void idsExpireOneByOneAlsoAfterARestart() {
        member.ask("XADD a 1 f v", "XCFGSET a IDMP-DURATION 10 IDMP-MAXSIZE 1000");
        member.ask(IntStream.range(0, 500)
                .mapToObj(i -> "XADD a IDMP p " + i + " * f v")
                .toArray(String[]::new));
        final String old = add("p 0");
        member.idle(8);
        assertEquals(old, add("p 0"));
        final String young = add("p young");
        member.restart();
        member.idle(4);

        assertEquals(young, add("p young"));
        assertEquals(4, rows());
        assertNotEquals(old, add("p 0"));
        member.idle(13);
        assertEquals(1, rows());
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEL a", "PEXPIRE a 1", "FLUSHALL"})
    void rowsAreDeletedWithTheirStream(final String deletion) {
        member.ask("XADD a 1 f v", "XCFGSET a IDMP-DURATION 1000");
        final String id = add("p 1");
        addAll("q", 1, 200);
        member.ask(deletion);
        member.idle(2);
        assertEquals(0, rows());
        assertNotEquals(id, add("p 1"));
    }

    @Test
    void idsLeaveTheEndOfTheTableToPlainMessages() {
        member = new SingleMember(FILE_BYTES, TableLimits.DEFAULT.withTableBytes(8000));
        final String id = add("p 1");
        final String replies = member.ask(IntStream.range(0, 100)
                .mapToObj(i -> "XADD a IDMP q" + i + " 1 * f v")
                .toArray(String[]::new));
        assertTrue(
                replies.contains("-" + Errors.REDIS_OOM + "table-bytes=8000 has no room for idempotent IDs"), replies);
        assertEquals(id, add("p 1"));
        assertTrue(member.ask("XADD a * f v").startsWith("$"));
    }

    @Test
    void repeatGetsItsIdAlthoughTheDiskIsFull() {
        final String id = add("p 1");
        member.disk.free = 100 << 20;
        member.idle(5);
        member.assertError(Errors.REDIS_OOM + "a member's disk is nearly full", "XADD a IDMP p 2 * f v");
        assertEquals(id, add("p 1"));
        assertEquals("*1 " + id, exec(member.client, "XADD a IDMP p 1 * f v"));
    }

    @Test
    void repeatedTransactionIsRecognizedBeforeItsCondition() {
        final String[] commands = {"XADD a IFLAST 0 IDMP p 1 * f v", "XADD a IDMP p 2 * f v", "XADD a IDMP p 1 * f v"};
        final String ids = exec(member.client, commands);
        assertEquals(ids, exec(member.client, commands));
        assertEquals(2, member.number("XLEN a"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "XADD a IDMP p 1 5-* f v|syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs",
                "XADD a IDMP  1 * f v|syntax error, IDMP requires a non-empty producer ID",
                "XADD a IDMPAUTO  * f v|syntax error, IDMPAUTO requires a non-empty producer ID",
                "XADD a IDMP p  * f v|syntax error, IDMP requires a non-empty idempotent ID",
                "XADD a IDMP p 1 IDMPAUTO p * f v|syntax error, IDMP/IDMPAUTO specified multiple times",
                "XADD a IDMP p 1|wrong number of arguments for 'xadd' command",
                "XCFGSET b x|no such key",
                "XCFGSET a|At least one parameter must be specified",
                "XCFGSET a IDMP-DURATION|syntax error",
                "XCFGSET a IDMP-DURATION x|value is not an integer or out of range",
                "XCFGSET a IDMP-DURATION 86401|IDMP-DURATION must be between 1 and 86400 seconds",
                "XCFGSET a IDMP-MAXSIZE 0|IDMP-MAXSIZE must be between 1 and 10000 entries",
                "XCFGSET a IDMP-MAXSIZE 5 IDMP-MAXSIZE 5|IDMP-MAXSIZE specified multiple times"
            })
    void invalidRequestIsRefused(final String request, final String error) {
        member.ask("XADD a 1 f v");
        assertEquals("-ERR " + error, member.ask(request));
    }
}
