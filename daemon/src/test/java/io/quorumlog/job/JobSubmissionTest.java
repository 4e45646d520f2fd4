package io.quorumlog.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.quorumlog.replica.ReplicaClient;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code XJOBADD}: uniqueness, serials, idempotent IDs, and the keys of plain scheduled messages. */
class JobSubmissionTest extends TrackedQueueFixture {
    @ParameterizedTest
    @CsvSource({
        "scheduled, true, true", "ready, true, true", "running, true, false", "retrying, true, false",
        "dead, false, false", "done, false, false", "canceled, false, false", "unknown, false, false"
    })
    void stateDecidesWhetherTheKeyIsHeld(final String state, final boolean untilEnded, final boolean untilStarted) {
        assertHeld(untilEnded, state, "FIELDS f new");
        assertHeld(untilEnded, state, "UNTIL ENDED AT +1h FIELDS f new");
        assertHeld(untilStarted, state, "until started fields f new");
    }

    private void assertHeld(final boolean isHeld, final String state, final String arguments) {
        run("FLUSHALL");
        declare("q");
        member.idle(2); // The cleanup after FLUSHALL writes to the log.
        final String first = jobIn(state, "k");
        final String record = full(first).text();
        if (isHeld) {
            final long lastIndex = member.log.lastIndex();
            assertEquals("0 " + serial(first), ask("XJOBADD q k " + arguments));
            assertEquals(lastIndex, member.log.lastIndex());
        } else {
            assertEquals(serial(submit("k", arguments)), brief("key:k").text("serial"));
        }
        assertEquals(record, full(first).text());
    }

    @Test
    void blockedWorkerGetsTheSerialAndKeyBeforeTheFields() {
        final ReplicaClient worker = member.connect();
        worker.send("XREADGROUP GROUP g c BLOCK 0 STREAMS q >");
        member.iterate();
        final String job = submit("k", "FIELDS job-serial 7 f job-key");

        final ParsedReply message = ParsedReply.await(worker).get(0).at(0).at(1).at(0);
        assertEquals(
                "job-serial " + serial(job) + " job-key k job-serial 7 f job-key",
                message.at(1).text());
    }

    @Test
    void keysBelongToOneQueue() {
        declare("p");
        run("XJOBADD p k FIELDS");
        jobIn("done", "k");
        assertEquals("ready", reply("XJOBGET p key:k").at(0).text("state"));
    }

    @Test
    void keyMayHaveAnyBytes() {
        for (final String key : List.of("0", "a:b", "queue:1-0", "FIELDS", "k", "K", "\0\r\n\377", "k".repeat(1024))) {
            final String job = submit(key, "AT +1s FIELDS");
            member.idle(2);
            finish(take(), "r");
            assertEquals(key, fields(job).text("job-key"));
            assertEquals("done", state("key:" + key));
        }
        assertRefused("ERR", "key", "XJOBADD q " + "k".repeat(1025) + " FIELDS");
        assertRefused("ERR", "key", "XJOBADD q  FIELDS");
    }

    @Test
    void serialsOfOneMillisecondDiffer() {
        final String add = "XJOBADD q k FIELDS";
        final ParsedReply replies = exec(add, "XJOBCANCEL q key:k", add);
        final long first = Long.parseLong(replies.at(0).at(1).text());

        assertEquals((double) member.wallMs(), first / 1000.0, 5);
        assertEquals("1 " + (first + 1), replies.at(2).text());
    }

    @Test
    void serialOfADeletedJobIsNotReused() {
        final String add = "XJOBADD q k FIELDS";
        final ParsedReply replies = exec(add, "XJOBCANCEL q key:k", "XJOBCANCEL q key:k canceled", add);
        assertEquals("unknown", state(replies.at(0).at(1).text() + ":k"));
    }

    @Test
    void serialSkipsOneInUseAfterAnOlderJobIsRequeued() {
        final String add = "XJOBADD q k FIELDS";
        final String cancel = "XJOBCANCEL q key:k";
        final String old = jobIn("dead", "k");
        final ParsedReply replies = exec(add, cancel, "XJOBRETRY q " + old, cancel, add);

        assertEquals("canceled", state(replies.at(0).at(1).text() + ":k"));
        assertEquals("ready", state(replies.at(4).at(1).text() + ":k"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "FIELDS job-key x",
                "FIELDS f v job-at 1",
                "FIELDS dead-letter-reason x",
                "FIELDS f",
                "f v",
                "REPLACE",
                "UNTIL NEVER FIELDS",
                "UNTIL ENDED REPLACE FIELDS",
                "REPLACE UNTIL ENDED FIELDS",
                "AT soon FIELDS",
                "AT every\t1h FIELDS",
                "IDMP p FIELDS"
            })
    void invalidSubmissionStoresNothing(final String arguments) {
        final long lastIndex = member.log.lastIndex();
        member.assertError("ERR", "XJOBADD q k " + arguments);
        assertEquals(lastIndex, member.log.lastIndex());
    }

    @ParameterizedTest
    @CsvSource({"unknown, FIELDS, 1", "unknown, AT +1h FIELDS, 1", "ready, FIELDS, 0", "scheduled, REPLACE FIELDS, 2"})
    void idempotentRepeatGetsTheFirstAnswerAfterTheJobHasEnded(
            final String state, final String arguments, final String code) {
        jobIn(state, "k");
        final String request = "XJOBADD q k IDMP p 1 " + arguments;
        final ParsedReply first = reply(request);
        assertEquals(code, first.at(0).text());
        run("XJOBCANCEL q key:k");
        member.restart();

        assertEquals(first.text(), ask(request));
        assertEquals("canceled", state("key:k"));
    }

    @Test
    void idempotentRepeatDoesNotUndoALaterReplacement() {
        final String job = submit("k", "REPLACE IDMP p 1 FIELDS f old");
        run("XJOBADD q k REPLACE IDMP p 2 FIELDS f new");
        assertEquals(job, submit("k", "REPLACE IDMP p 1 FIELDS f old"));
        assertEquals("new", fields(job).text("f"));
    }

    @Test
    void plainSendAndSubmissionDoNotGetEachOthersAnswer() {
        run("XADD q IDMP p 1 * f plain");
        assertEquals("ready", state(submit("a", "IDMP p 1 FIELDS")));
        submit("b", "IDMP p 2 FIELDS");
        assertEquals(
                "f plain", fields("queue:" + ask("XADD q IDMP p 2 * f plain")).text());
    }

    @Test
    void idempotentIdsHaveTheLimitsOfTheQueue() {
        run("XCFGSET q IDMP-MAXSIZE 1 IDMP-DURATION 2");
        final String job = submit("a", "IDMP p 1 FIELDS");
        submit("b", "AT +1h IDMP p 2 FIELDS");
        assertEquals("0 " + serial(job), ask("XJOBADD q a IDMP p 1 FIELDS"));

        run("XJOBCANCEL q " + job);
        member.idle(10);
        assertNotEquals(job, submit("a", "IDMP p 1 FIELDS"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"+1h", "every\t1h"})
    void keyOfAPlainScheduledMessageIsUntracked(final String time) {
        final String ended = jobIn("done", "k");
        run("XADD q:later * job-key k job-at " + time);

        for (final String arguments : List.of("IDMP p 1 FIELDS", "AT +1h FIELDS", "REPLACE FIELDS")) {
            assertRefused("ERR", "key", "XJOBADD q k " + arguments);
        }
        assertEquals("untracked", state("key:k"));
        assertEquals("done", state(ended));
        assertEquals("0 untracked", ask("XJOBRETRY q key:k"));
        assertEquals(
                "0 untracked 1", exec("XJOBCANCEL q key:k", "XCANCEL q:later k").text());
        submit("k", "IDMP p 1 FIELDS");
    }

    @ParameterizedTest
    @ValueSource(strings = {"* job-at +1s", "* job-at every\t1h", "EARLIEST * job-at +2h"})
    void scheduleRefusesTheKeyOfAScheduledJobInWordsThatRelaysMatch(final String arguments) {
        final String job = jobIn("scheduled", "k");
        member.assertError(
                "ERR this key belongs to a recurring or tracked job", "XADD q:later " + arguments + " job-key k");
        assertEquals("scheduled", state(job));
    }

    @Test
    void plainMessageIsScheduledBesideAJobThatHasLeftTheSchedule() {
        submit("k");
        assertEquals("0", ask("XCANCEL q:later k"));
        run("XADD q:later * job-key k job-at +1s");
        assertEquals("ready", state("key:k"));

        finish(take(), "r");
        assertEquals("untracked", state("key:k"));
        member.idle(2);
        assertEquals("done", state("key:k"));
        submit("k");
    }
}
