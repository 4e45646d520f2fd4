package io.quorumlog.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failure records are bounded, and no bound affects a command. */
class FailureLimitsTest extends FailureFixture {
    private static final int BUDGET = 128 << 10;
    private static final String FRAMES = "s".repeat(8000);

    private void useSmallTable() {
        member.limits = member.limits.withTableBytes(8 * BUDGET);
        member.restart();
    }

    private void passDays(final int days) {
        for (int hour = 0; hour < 24 * days; hour++) {
            member.stall(TimeUnit.HOURS.toMillis(1));
            member.iterate();
        }
        member.idle(1);
    }

    @Test
    void jobKeepsItsNewestTwentyRecordsAndOnlyTheirTexts() {
        run("XGROUP POLICY q g REDELIVER 600000");
        add(1);

        for (int attempt = 1; attempt <= 25; attempt++) {
            run(READ, "XNACK q g FAIL IDS 1 1 REASON e" + attempt + " STACK " + FRAMES + attempt % 23);
        }

        assertEquals(IntStream.rangeClosed(6, 25).mapToObj(i -> i + " c e" + i).toList(), history("1"));
        assertTrue(recordBytes() < 20 * 8700, recordBytes() + " bytes");
    }

    @Test
    void recordsExpireAfterSevenDaysUnlessTheirMessageIsPending() {
        run("XGROUP POLICY q g OFF");
        add(3);
        run(READ_ALL, "XNACK q g FAIL IDS 3 1 2 3 REASON boom STACK shared", "XACK q g 1 3", "XDEL q 3");

        passDays(6);
        assertEquals(List.of(1, 1, 1), sizes(3));
        passDays(2);
        assertEquals(List.of(0, 1, 0), sizes(3));
        assertEquals("shared", failures("2").get(0).text("stack"));

        run("XACK q g 2");
        passDays(1);
        assertEquals(0, recordBytes());
        assertEquals(0, droppedRecords("evicted"));
    }

    private List<Integer> sizes(final int jobs) {
        return IntStream.rangeClosed(1, jobs)
                .mapToObj(id -> failures(Integer.toString(id)).size())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"XGROUP DESTROY q g", "DEL q", "MULTI;DEL q;EXEC", "FLUSHALL"})
    void recordsAreDeletedWithTheirGroupOnly(final String deletion) {
        run("XGROUP CREATE other g 0 MKSTREAM", "XADD other 1 f v", "XREADGROUP GROUP g c STREAMS other >");
        run("XNACK other g FAIL IDS 1 1 REASON boom STACK " + FRAMES);
        final long ofOther = recordBytes();
        add(1);
        run(READ, "XNACK q g FAIL IDS 1 1 REASON boom STACK " + FRAMES);

        runScript(deletion);

        assertEquals(deletion.equals("FLUSHALL") ? 0 : ofOther, recordBytes());
    }

    @Test
    void floodOfStacksStaysWithinTheBudgetAndLeavesRareErrors() {
        useSmallTable();
        add(300);
        run(READ_ALL, "XNACK q g FATAL IDS 1 1 REASON rare STACK own");

        for (int id = 2; id <= 300; id++) {
            assertEquals("1", ask("XNACK q g FATAL IDS 1 " + id + " REASON order" + id + " STACK " + id + FRAMES));
            assertTrue(recordBytes() <= BUDGET);
        }

        assertEquals(List.of("1 c rare"), history("1"));
        assertEquals(List.of(), history("2"));
        assertEquals(List.of("1 c order300"), history("300"));
        assertTrue(droppedRecords("evicted") > 250);
        assertTrue(metric("table_bytes") < 4096);
    }

    @Test
    void amongEquallyRareErrorsTheOldestAreEvicted() {
        useSmallTable();
        add(26);
        run(READ_ALL);

        for (int id = 26; id >= 1; id--) {
            run("XNACK q g FAIL IDS 1 " + id + " REASON " + "x".repeat(id) + " STACK " + id + FRAMES);
            member.idle(1);
        }

        final List<Integer> sizes = sizes(26);
        assertEquals(List.of(1, 0), sizes.stream().distinct().toList());
        assertEquals(sizes.indexOf(0), sizes.lastIndexOf(1) + 1);
    }

    @Test
    void commandsSucceedWhileTheBudgetIsUsedUp() {
        useSmallTable();
        add(40);
        run(READ_ALL);

        run(
                "XNACK q g FAIL IDS 1 40 REASON r STACK " + FRAMES.repeat(2),
                "XNACK q g FAIL IDS 1 39 REASON r STACK " + FRAMES);

        final ParsedReply reply =
                exec(requests(20, id -> "XNACK q g FAIL IDS 1 " + id + " REASON r STACK " + id + FRAMES));

        assertEquals("1 ".repeat(20).trim(), reply.text());
        assertEquals(22 - BUDGET / 8500, droppedRecords("skipped"));
    }

    private static String[] requests(final int count, final IntFunction<String> request) {
        return IntStream.rangeClosed(1, count).mapToObj(request).toArray(String[]::new);
    }

    @Test
    void transactionThatOnlyItsRecordsWouldMakeTooLargeSucceeds() {
        add(21);
        run(READ_ALL);

        final ParsedReply reply =
                exec(requests(20, id -> "XNACK q g FAIL IDS 1 " + id + " REASON r STACK " + id + FRAMES));
        exec("XNACK q g FAIL IDS 1 21 REASON next");

        assertEquals("1 ".repeat(20).trim(), reply.text());
        assertEquals(20, droppedRecords("skipped"));
        assertEquals(List.of("1 c next"), history("21"));
    }

    @Test
    void transactionThatOnlyTheWorkersNameInItsOutcomesWouldMakeTooLargeSucceeds() {
        final String value = "v".repeat(1700);
        for (int key = 1; key <= 190; key++) {
            submit(Integer.toString(key), "FIELDS f " + value);
        }
        final List<ParsedReply> jobs = reply(READ_ALL.replace(" c ", " " + "w".repeat(256) + " "))
                .at(0)
                .at(1)
                .elements();

        final ParsedReply reply = exec(
                requests(190, key -> "XJOBDONE q g " + jobs.get(key - 1).at(0).text()));

        assertEquals("1 ".repeat(190).trim(), reply.text());
        assertEquals(value, fields("key:190").text("field:f"));
        assertFalse(full("key:1").has("worker"));
    }

    @Test
    void readReturnsAllTimedOutJobsEvenIfTheirRecordsExceedItsBatch() {
        policy("REDELIVER 1000");
        add(1000);
        run(READ_ALL.replace(" c ", " " + "w".repeat(256) + " "));
        member.idle(2);

        assertEquals(1000, reply(READ_ALL).at(0).at(1).elements().size());

        assertEquals(1, history("300").size());
        assertEquals(List.of(), history("1000"));
        assertTrue(droppedRecords("skipped") > 0);
    }

    @Test
    void diskThatRefusesMessagesGetsNoRecords() {
        add(2);
        run(READ_ALL);
        while (!ask("XADD filler * f v").startsWith("-OOM")) {
            member.disk.free -= member.disk.free / 16;
            member.idle(1);
        }

        assertEquals("1", ask("XNACK q g FAIL IDS 1 1 REASON boom STACK " + FRAMES));
        assertEquals(List.of(), history("1"));
        assertEquals(1, droppedRecords("skipped"));

        member.disk.low(false);
        member.idle(2);
        run("XNACK q g FAIL IDS 1 2 REASON boom");
        assertFalse(history("2").isEmpty());
    }
}
