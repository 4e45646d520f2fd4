package io.quorumlog.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.resp.Reply;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code XJOBGET}: states, records and progress. */
class JobLookupTest extends TrackedQueueFixture {
    @ParameterizedTest
    @CsvSource({
        "scheduled, scheduled, attempts next-run",
        "ready, queue, attempts",
        "running, queue, attempts",
        "retrying, queue, attempts next-run",
        "dead, dead, ended",
        "done, outcome, ended",
        "canceled, outcome, ended"
    })
    void everyReferenceGivesTheSameRecordAlsoAfterARestart(final String state, final String place, final String more) {
        final String job = jobIn(state, "k");
        final ParsedReply record = brief(job);
        assertEquals(Set.of(("state position serial submitted " + more).split(" ", -1)), Set.copyOf(record.names()));
        assertEquals(place + ":" + full(job).get("message").at(0).text(), record.text("position"));
        assertEquals(Long.parseLong(serial(job)) / 1000, record.number("submitted"));
        assertInstanceOf(Reply.Bulk.class, record.get("serial").reply());

        member.restart();
        for (final String reference : List.of(job, "key:k", record.text("position"))) {
            assertEquals(record.text(), brief(reference).text());
        }
    }

    @Test
    void recordHasTheTimesAndAttemptsOfEachStep() {
        policy("REDELIVER 5000");
        final long dueMs = member.wallMs() + 1000;
        final String job = submit("k", "AT " + dueMs + " FIELDS");
        assertEquals(dueMs, brief(job).number("next-run"));
        member.idle(2);
        assertEquals(0, brief(job).number("attempts"));

        run("XNACK q g FAIL IDS 1 " + take() + " DELAY 2000");
        assertEquals(member.wallMs() + 2000.0, (double) brief(job).number("next-run"), 10);
        member.idle(3);
        final String id = take();
        assertEquals(2, brief(job).number("attempts"));
        member.idle(6);
        assertEquals("retrying", state(job));

        finish(id, "late");
        assertEquals((double) member.wallMs(), (double) brief(job).number("ended"), 10);
        assertEquals("2", fields(job).text("job-attempts"));
    }

    @Test
    void nextRunOfABackoffIsWhenTheJobIsDelivered() {
        policy("REDELIVER 5000 BACKOFF 60000");
        final String job = submit("k");
        run("XNACK q g FAIL IDS 1 " + take());
        final long nextRunMs = brief(job).number("next-run");
        run("XREADGROUP GROUP g c BLOCK 0 STREAMS q >");
        assertEquals((double) member.wallMs(), (double) nextRunMs, 100);
    }

    @Test
    void plainScheduledJobHasItsNextRunAndNoSerial() {
        final long dueMs = member.wallMs() + HOUR_MS;
        for (final String arguments : List.of("NOKEY *", "* job-key k")) {
            final ParsedReply record = brief("scheduled:" + ask("XADD q:later " + arguments + " job-at " + dueMs));
            assertEquals(dueMs, record.number("next-run"));
            assertFalse(record.has("serial"));
        }
    }

    @Test
    void errorsOfRetryingAndDeadJobsSurviveARestart() {
        jobInEachState();
        assertEquals("busy", full("key:retrying").text("error"));
        member.restart();
        assertEquals("busy", full("key:retrying").text("error"));
        assertEquals("broken", fields("key:dead").text("dead-letter-reason"));
    }

    @Test
    void jobWhoseWorkersCrashDiesWithoutAnErrorAndFreesItsKey() {
        run("XGROUP POLICY q g REDELIVER 1000 MAXDELIVER 1 DEADLETTER q:dead");
        final String job = jobIn("running", "k");
        final long deadlineMs = member.wallMs() + 10_000;
        while (state(job).equals("running")) {
            assertTrue(member.wallMs() < deadlineMs);
            member.stall(20);
        }
        assertEquals("dead", state(job));
        assertFalse(fields(job).has("dead-letter-reason"));
        submit("k");
    }

    @Test
    void trimmingAcknowledgedMessagesChangesNoState() {
        final List<String> jobs = jobInEachState();
        final long length = member.number("XLEN q");
        run("XCFGSET q TRIMACKED 0");
        member.idle(3);
        assertTrue(member.number("XLEN q") < length);
        assertEquals(STATES, jobs.stream().map(this::state).toList());
    }

    @Test
    void otherGroupsDecideNothing() {
        run("XGROUP CREATE q other 0", "XGROUP POLICY q other MAXDELIVER 3 DEADLETTER q:dead");
        final List<String> jobs = List.of(submit("a"), submit("b"));
        run("XREADGROUP GROUP other c STREAMS q >");
        assertEquals("0", ask("XJOBPROGRESS q other c " + messageId("key:a") + " half"));
        assertEquals("1", ask("XJOBDONE q other " + messageId("key:a") + " RESULT r"));
        assertEquals("1", ask("XNACK q other FATAL IDS 1 " + messageId("key:b")));

        jobs.forEach(job -> assertEquals("ready", state(job)));
        assertEquals("0", ask("XLEN q:out"));
        assertEquals(List.of(), list("9 dead"));
    }

    @Test
    void keyNeverFallsBackToAnEarlierJob() {
        final String first = jobIn("done", "k");
        jobIn("unknown", "k");
        assertEquals("unknown", state("key:k"));
        member.idle(SWEEP_SECONDS);
        assertEquals("unknown", state("key:k"));
        assertEquals("done", state(first));
    }

    @Test
    void copyOfAMessageIsPlain() {
        final String job = jobIn("running", "k");
        final String record = full(job).text();
        final String copy = "XADD q * " + fields(job).text();

        assertFalse(brief("queue:" + ask(copy)).has("serial"));
        finish(take(), "forged");
        run(copy);
        failFinally(take());
        run("XJOBRETRY q " + list("9 dead").get(0).text("position"));
        assertEquals("1 ready", ask("XJOBCANCEL q " + list("9 ready").get(0).text("position")));

        assertEquals(record, full("key:k").text());
        assertEquals("0", ask("XLEN q:out"));
    }

    @Test
    void copyOfAnOutcomeIsUnknown() {
        final String job = jobIn("done", "k");
        run("XADD q:out IFLAST " + messageId(job) + " 9000000000000-0 "
                + fields(job).text());
        assertEquals("unknown", state("outcome:9000000000000-0"));
        assertEquals(1, list("9 done").size());
    }

    @Test
    void messageWithTheSameIdInARecreatedStreamIsNotTheJob() {
        final String job = jobIn("done", "k");
        run("DEL q:out", "XADD q:out IFLAST 0 " + full(job).text("message"));
        assertEquals("unknown", state(job));
    }

    @Test
    void lookupAnswersUpToAHundredReferencesInOrder() {
        submit("k");
        final String request = "XJOBGET q FULL" + " key:k 17:k".repeat(50);
        final ParsedReply records = reply(request);
        assertEquals("ready", records.at(98).text("state"));
        assertEquals("state unknown", records.at(99).text());
        assertRefused("ERR", "100", request + " key:k");
    }

    @Test
    void invalidReferenceIsRefused() {
        for (final String reference :
                List.of("k", "key:", ":k", "0:k", "-1:k", "9".repeat(20) + ":k", "queue:x", "done:1-0")) {
            List.of("XJOBGET", "XJOBCANCEL", "XJOBRETRY")
                    .forEach(command -> member.assertError("ERR", command + " q " + reference));
        }
    }

    @Test
    void recordsAreMapsInResp3() {
        submit("k");
        final String record = member.ask("XJOBGET q FULL key:k").replace("*1 *14 ", "*1 %7 ");
        member.ask("HELLO 3");
        assertEquals("*1 %1 $5 state $7 unknown", member.ask("XJOBGET q key:none"));
        assertEquals(record, member.ask("XJOBGET q FULL key:k"));
        assertEquals("*2 $1 0 " + record, member.ask("XJOBLIST q 0 9"));
        assertEquals("*2 :1 $5 ready", member.ask("XJOBCANCEL q key:k"));
    }

    @Test
    void onlyTheOwnerSetsProgressOfUpTo256Bytes() {
        final String job = submit("k");
        final String progress = "XJOBPROGRESS q g c " + messageId(job) + " ";
        assertEquals("0", ask(progress + "early"));
        final String id = take();
        assertEquals(":1 :1", member.ask(progress + "first", progress + "p".repeat(256)));
        assertRefused("ERR", "256", progress + "p".repeat(257));
        run("XGROUP CREATECONSUMER q g other");
        assertEquals("0", ask("XJOBPROGRESS q g other " + id + " foreign"));

        run("XCLAIM q g c 0 " + id + " JUSTID IFOWNER c");
        submit("k", "UNTIL STARTED FIELDS");
        member.restart();
        assertEquals("p".repeat(256), brief(job).text("progress"));
        assertFalse(brief("key:k").has("progress"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"XNACK q g FAIL IDS 1 #", "XNACK q g FATAL IDS 1 #", "XCLAIM q g c 0 # IDLE 700000 JUSTID"})
    void progressEndsWithItsAttempt(final String release) {
        final String job = submit("k");
        final String id = take();
        run("XJOBPROGRESS q g c " + id + " half", release.replace("#", id));
        assertFalse(brief(job).has("progress"));

        run("XJOBRETRY q " + job);
        take();
        assertFalse(brief(job).has("progress"));
    }
}
