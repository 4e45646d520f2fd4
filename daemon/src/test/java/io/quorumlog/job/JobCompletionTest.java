package io.quorumlog.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code XJOBDONE}, and what an outcome keeps. */
class JobCompletionTest extends TrackedQueueFixture {
    private static final int MAX_FIELD_BYTES = 64 << 10;

    private ParsedReply outcome(final String fields, final String options) {
        final String job = submit("k", "FIELDS" + fields);
        assertEquals("1", ask("XJOBDONE q g " + take() + options));
        assertEquals("done", state(job));
        return fields(job);
    }

    @Test
    void outcomeHasTheDocumentedFields() {
        final String job = submit("k", "AT +1s FIELDS a 1 job-type export a 2");
        member.idle(2);
        assertEquals(0, reply("XINFO ACTIVITY q g").number("finished"));
        final String id = take();
        final long startMs = full(job).number("started");
        finish(id, "r");
        assertEquals(
                "job-serial " + serial(job)
                        + " job-key k job-state done job-attempts 1 job-type export job-result r field:a 1 field:a 2"
                        + " job-started " + startMs + " job-worker c",
                fields(job).text());
        assertEquals(0, pending());
        assertEquals(1, reply("XINFO ACTIVITY q g").number("finished"));
        assertEquals(0, dropped("result") + dropped("fields") + dropped("outcome"));
    }

    @Test
    void fieldsCannotPoseAsTheStateOrResult() {
        final ParsedReply outcome = outcome(" job-state canceled job-result forged", "");
        assertEquals("done", outcome.text("job-state"));
        assertFalse(outcome.has("job-result"));
        assertEquals("forged", outcome.text("field:job-result"));
    }

    @Test
    void missingEmptyAndDroppedResultsDiffer() {
        assertEquals(
                List.of("job-serial", "job-key", "job-state", "job-attempts", "job-started", "job-worker"),
                outcome("", "").names());
        assertEquals("", outcome("", " RESULT ").text("job-result"));
        assertEquals("70000", outcome("", " DROPPED 70000").text("job-result-dropped"));
    }

    @Test
    void typeAboveOneKibibyteCountsAmongTheFields() {
        assertTrue(outcome(" job-type " + "t".repeat(1024), "").has("job-type"));
        final ParsedReply outcome = outcome(" job-type " + "t".repeat(1025), "");
        assertTrue(outcome.has("field:job-type") && !outcome.has("job-type"));
    }

    @Test
    void allFieldsAreDroppedAbove64KibibytesAsEncoded() {
        final int largest = MAX_FIELD_BYTES - "$7\r\nfield:f\r\n$65000\r\n\r\n".length();
        assertTrue(outcome(" f " + "v".repeat(largest), "").has("field:f"));

        final ParsedReply outcome = outcome(" f " + "v".repeat(largest + 1) + " job-type t", " RESULT r");
        assertTrue(
                outcome.text()
                        .contains("job-type t job-result r job-fields-dropped " + (MAX_FIELD_BYTES + 1)
                                + " job-started "),
                outcome.names()::toString);
        assertEquals(1, dropped("fields"));
    }

    @Test
    void fieldsAndThenTheResultGiveWayToMaxEntryBytes() {
        member.maxEntryBytes = 4096;
        member.restart();
        final String fields = " f " + "v".repeat(100);
        assertTrue(outcome(fields, " RESULT " + "r".repeat(3700)).has("field:f"));
        for (int bytes = 3700; bytes < 4000; bytes++) {
            final ParsedReply outcome = outcome(fields, " RESULT " + "r".repeat(bytes));
            assertNotEquals(outcome.has("job-result"), outcome.has("job-result-dropped"));
            assertNotEquals(outcome.has("field:f"), outcome.has("job-fields-dropped"));
        }
        assertEquals("4000", outcome(fields, " RESULT " + "r".repeat(4000)).text("job-result-dropped"));
        assertTrue(dropped("result") > 0 && dropped("fields") > 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"FIELDS", "AT +1s FIELDS"})
    void largestJobKeepsItsIdThroughDeathAndRequeuing(final String arguments) {
        member.maxEntryBytes = 4096;
        member.restart();
        int bytes = 4096;
        while (ask("XJOBADD q k " + arguments + " f " + "v".repeat(bytes)).startsWith("-TOOBIG")) {
            bytes--;
        }
        member.idle(2);
        failFinally(take());
        assertEquals("1 dead", ask("XJOBRETRY q key:k"));
        assertEquals(bytes, fields("key:k").text("f").length());
        finish(take(), "r");
        assertEquals("r", fields("key:k").text("job-result"));
    }

    @Test
    void onlyTheFirstReportOfAPendingJobCounts() {
        final String job = submit("k");
        final String done = "XJOBDONE q g " + messageId(job);
        assertEquals("0", ask(done));
        take();
        assertEquals("0", ask(done + " IFOWNER other"));
        assertEquals("running", state(job));

        assertEquals(":1 :0 :1", member.ask(done + " RESULT first", done + " RESULT second", "XLEN q:out"));
        assertEquals("first", fields(job).text("job-result"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"RESULT", "RESULT r DROPPED 5", "DROPPED -1", "DROPPED many", "IFOWNER", "2-0"})
    void invalidReportLeavesTheJobRunning(final String options) {
        final String job = submit("k");
        member.assertError("ERR", "XJOBDONE q g " + take() + " " + options);
        assertEquals("running", state(job));
    }

    @Test
    void replayDoesNotChangeTheResult() {
        final String job = jobIn("done", "k");
        run("XGROUP SETID q g 0");
        finish(take(), "again");
        assertEquals("r", fields(job).text("job-result"));
    }

    @Test
    void workerFinishesAlthoughTheOutcomeStreamHasNoIdsLeft() {
        submit("k");
        run("XADD q:out IFLAST 0 18446744073709551615-18446744073709551615 f v");
        finish(take(), "r");
        assertEquals(0, pending());
    }

    @ParameterizedTest
    @CsvSource({
        "ORDERBY f, XJOBDONE q g #",
        "MAXPENDING 1, XJOBDONE q g #",
        "MAXPENDING 1 UNORDERED, XJOBCANCEL q queue:# running"
    })
    void endOfAJobWakesTheWorkerThatWaitsForIt(final String limit, final String end) {
        policy("REDELIVER 600000 " + limit);
        final String id = messageId(jobIn("running", "a"));
        final String next = submit("b");
        member.connect().send("XREADGROUP GROUP g other BLOCK 0 STREAMS q >");
        member.idle(1);
        assertEquals("ready", state(next));

        run(end.replace("#", id));
        member.iterate();
        assertEquals("running", state(next));
    }
}
