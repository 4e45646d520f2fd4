package io.quorumlog.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands for plain messages neither add to an outcome stream, nor end a running tracked job. */
class OutcomeProtectionTest extends TrackedQueueFixture {
    private static final String HOLDS_OUTCOMES = "'q:out' holds the outcomes";
    private static final String REMEDY = "XJOBDONE, or drop it with XJOBCANCEL";

    @ParameterizedTest
    @ValueSource(strings = {"*", "5-1", "NOMKSTREAM *", "IDMP p 1 *", "IFLAST 0 *", "IFLAST 0 5-*", "MAXLEN 9 *"})
    void addToAnOutcomeStreamIsRefused(final String options) {
        assertRefused("ERR", HOLDS_OUTCOMES, "XADD q:out " + options + " f v");
        assertEquals("0", ask("XLEN q:out"));

        run("DEL q:out");
        assertRefused("ERR", HOLDS_OUTCOMES, "XADD q:out " + options + " f v");
        assertEquals("0", ask("EXISTS q:out"));
    }

    @Test
    void importMayAddToAnOutcomeStream() {
        assertEquals("5-1", ask("XADD q:out IFLAST 0-0 5-1 f v"));
        assertEquals("5-2", exec("XADD q:out IFLAST 5-1 5-2 f v").text());
    }

    @Test
    void moveToAnOutcomeStreamKeepsItsMessage() {
        run("XADD s 1 f v");
        assertError("EXECABORT", HOLDS_OUTCOMES, exec("XADD q:out * f v", "XDEL s 1"));
        assertEquals("1", ask("XLEN s"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"XCFGSET q JOBS OFF", "DEL q", "FLUSHALL"})
    void streamIsOrdinaryWhileNoSettingNamesIt(final String end) {
        assertRefused("ERR", HOLDS_OUTCOMES, "XADD q:out * f v");
        run(end);
        declare("p");
        run("XADD q:out * f v", "DEL q q:out");
        assertRefused("ERR", "'p:out'", "XADD p:out * f v");

        declare("q");
        member.restart();
        assertRefused("ERR", HOLDS_OUTCOMES, "XADD q:out * f v");
    }

    @Test
    void settingOfAnAbortedTransactionProtectsNothing() {
        run(plainQueue("p"));
        assertError("EXECABORT", "'p:out'", exec(setting("p"), "XADD p:out * f v"));
        assertEquals("1-0", ask("XADD p:out 1 f v"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XACK q g 1 #",
                "XACK q g IFOWNER c 1 #",
                "XACKDEL q g IDS 2 1 #",
                "XACKDEL q g ACKED IFOWNER c IDS 2 1 #",
                "XACKDEL q g DELREF IDS 2 1 #"
            })
    void acknowledgmentOfARunningJobChangesNothing(final String template) {
        run("XADD q 1 f plain", READ);
        final String job = jobIn("running", "k");
        final String request = template.replace("#", messageId(job));

        assertRefused("ERR message " + messageId(job), REMEDY, request);
        assertError("EXECABORT", REMEDY, exec("XADD next * f v", request));

        assertEquals(List.of("2", "0"), List.of(String.valueOf(pending()), ask("EXISTS next")));
        finish(messageId(job), "r");
        assertEquals("done", state(job));
    }

    @Test
    void lastIdOfALongRequestStopsAllItsParts() {
        final int plain = 3000;
        run(IntStream.rangeClosed(1, plain)
                .mapToObj(i -> "XADD q " + i + " f v")
                .toArray(String[]::new));
        for (int i = 0; i < plain / 1000; i++) {
            run("XREADGROUP GROUP g c COUNT 1000 STREAMS q >");
        }
        final String job = jobIn("running", "k");
        final String request = IntStream.rangeClosed(1, plain)
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(" ", "XACK q g ", ""));
        member.limits = member.limits.withStreams(64 << 20, 4, 4);
        member.restart();

        assertRefused("ERR", REMEDY, request + " " + messageId(job));
        assertEquals(plain + 1, pending());
        assertEquals(String.valueOf(plain), ask(request));
    }

    @Test
    void jobThatHasTimedOutCanBePurgedButNotAcknowledgedByItsWorker() {
        policy("REDELIVER 1000");
        final String job = jobIn("running", "k");
        final String id = messageId(job);
        member.idle(2);

        run("XGROUP PAUSE q g");
        assertRefused("ERR", REMEDY, "XACK q g IFOWNER c " + id);
        assertEquals("1", ask("XACK q g " + id));
        assertEquals("unknown", state(job));
    }

    @ParameterizedTest
    @CsvSource({"XACK q g #, ''", "XACKDEL q g IDS 1 #, ''", "XACK q g #, ' BACKOFF 60000'"})
    void slowWorkerCannotDropItsOutcome(final String template, final String backoff) {
        policy("REDELIVER 1000" + backoff);
        final String job = jobIn("running", "k");
        final String id = messageId(job);
        member.idle(2);
        assertEquals("retrying", state(job));

        assertRefused("ERR", REMEDY, template.replace("#", id));
        finish(id, "r");
        assertEquals("done", state(job));
    }

    @Test
    void pauseDoesNotLetARunningJobBeAcknowledged() {
        final String id = messageId(jobIn("running", "k"));
        run("XGROUP PAUSE q g");

        assertRefused("ERR", REMEDY, "XACK q g " + id);
    }

    @Test
    void exhaustedJobIsRunningUntilItsDeadLetterExists() {
        final String id = messageId(jobIn("running", "k"));
        run("XADD q:dead 18446744073709551615-18446744073709551615 f v");
        failFinally(id);

        assertRefused("ERR", REMEDY, "XACK q g " + id);
    }

    @Test
    void otherGroupsOtherOwnersAndCopiesAreNotRefused() {
        final String job = jobIn("running", "k");
        final String id = messageId(job);
        run("XGROUP CREATE q audit 0", "XREADGROUP GROUP audit c STREAMS q >");
        run("XADD q * " + fields(job).text());

        assertEquals("1", ask("XACK q audit " + id));
        assertEquals("0", ask("XACK q g IFOWNER other " + id));
        assertEquals("1", ask("XACK q g " + take()));
        assertEquals("running", state(job));
    }

    @Test
    void reportOfATrackedJobRenewsItsOrderedBatch() {
        policy("REDELIVER 2500 ORDERBY f");
        submit("a", "FIELDS f a");
        submit("b", "FIELDS f b");
        run("XREADGROUP GROUP g c STREAMS q >");
        member.idle(2);
        finish(messageId("key:a"), "r");
        member.idle(2);

        assertEquals("running", state("key:b"));
    }
}
