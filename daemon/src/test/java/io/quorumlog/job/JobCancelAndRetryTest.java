package io.quorumlog.job;

import static io.quorumlog.transaction.StreamTransactionTest.each;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code XJOBCANCEL} and {@code XJOBRETRY}. */
class JobCancelAndRetryTest extends TrackedQueueFixture {
    private void assertLeftAlone(final String reason, final String request) {
        final long lastIndex = member.log.lastIndex();
        assertEquals("0 " + reason, ask(request));
        assertEquals(lastIndex, member.log.lastIndex());
    }

    @ParameterizedTest
    @CsvSource({"scheduled, 0", "ready, 0", "retrying, 1"})
    void cancelingReplacesAWaitingJobByItsOutcome(final String state, final int attempts) {
        final String job = jobIn(state, "k");
        final String history = attempts == 0 ? "" : " job-message " + messageId(job);
        assertLeftAlone(state, "XJOBCANCEL q key:k dead running");
        assertEquals("1 " + state, ask("XJOBCANCEL q key:k"));

        assertEquals(
                "job-serial " + serial(job) + " job-key k job-state canceled job-attempts " + attempts + " field:f v"
                        + history,
                fields(job).text());
        assertEquals(":0 :0 :0", member.ask("XLEN q", "XLEN q:later", "XCANCEL q:later k"));
        assertEquals(0, pending());
    }

    @ParameterizedTest
    @CsvSource({
        "XJOBCANCEL, running", "XJOBCANCEL, dead", "XJOBCANCEL, done", "XJOBCANCEL, canceled", "XJOBCANCEL, unknown",
        "XJOBRETRY, ready", "XJOBRETRY, running", "XJOBRETRY, done", "XJOBRETRY, canceled", "XJOBRETRY, unknown"
    })
    void otherStateIsTheReason(final String command, final String state) {
        assertLeftAlone(state, command + " q " + jobIn(state, "k"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"dead", "done", "canceled"})
    void cancelingAnEndedJobDeletesItsMessage(final String state) {
        final String job = jobIn(state, "k");
        assertEquals("1 " + state, ask("XJOBCANCEL q " + job + " " + state));
        assertEquals("unknown", state(job));
        assertEquals(":0 :0", member.ask("XLEN q:dead", "XLEN q:out"));
    }

    @Test
    void operatorsDeletionKeepsNoFields() {
        final String job = submit("k", "FIELDS card secret");
        assertEquals("1 ready", ask("XJOBCANCEL q queue:" + messageId(job) + " NOFIELDS ready"));
        assertTrue(fields(job).has("job-fields-dropped"));
        assertFalse(fields(job).text().contains("secret"));
    }

    @Test
    void workerOfACanceledJobCanChangeNothing() {
        final String job = submit("k");
        final String id = take();
        assertEquals("1 running", ask("XJOBCANCEL q key:k running"));
        final String successor = submit("k");

        assertEquals("", ask("XCLAIM q g c 0 " + id + " JUSTID IFOWNER c"));
        assertEquals(
                ":0 :0 :0",
                member.ask("XJOBPROGRESS q g c " + id + " half", "XNACK q g FAIL IDS 1 " + id, "XJOBDONE q g " + id));
        assertError("CONFLICT", "", exec("XJOBDONE q g " + id + " IFOWNER c", "XADD next * f v"));
        assertEquals("canceled", state(job));
        assertEquals(messageId(successor), take());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ORDERBY f", "MAXPENDING 1"})
    void orderedJobCanBeCanceledOnlyWhileItDoesNotRun(final String order) {
        policy("REDELIVER 600000 " + order);
        final String id = messageId(jobIn("running", "a"));
        run("XJOBADD q b FIELDS f v", "XJOBADD q c FIELDS f v", READ);
        assertLeftAlone("ordered", "XJOBCANCEL q key:a running");
        assertEquals("1 ready", ask("XJOBCANCEL q key:b"));
        assertEquals("", ask(READ));

        run("XNACK q g FAIL IDS 1 " + id + " DELAY 60000");
        assertEquals("1 retrying", ask("XJOBCANCEL q key:a"));
        assertEquals(messageId("key:c"), take());
    }

    @Test
    void otherGroupsNeitherLoseNorRepeatAJob() {
        jobInEachState();
        run("XGROUP CREATE q other 0");
        final String messages = ask("XRANGE q - +");
        assertLeftAlone("shared", "XJOBCANCEL q key:ready");
        assertLeftAlone("shared", "XJOBRETRY q key:dead");
        assertEquals("1 scheduled", ask("XJOBCANCEL q key:scheduled"));
        assertEquals("1 retrying", ask("XJOBCANCEL q key:retrying"));
        assertEquals("q " + messages, ask("XREADGROUP GROUP other c STREAMS q >"));
    }

    @ParameterizedTest
    @CsvSource({
        "XJOBRETRY, every\t1h, 0 recurring",
        "XJOBCANCEL, every\t1h, 0 recurring",
        "XJOBRETRY, +1h, 1 scheduled",
        "XJOBCANCEL, +1h, 1 scheduled"
    })
    void ruleIsRecognizedBeforeTheLeaderHasReadTheSchedule(
            final String command, final String time, final String expected) {
        final String id = ask("XADD q:later * job-key k job-at " + time);
        run("XCFGSET q:later SCHEDULE OFF");
        final ParsedReply replies = exec("XCFGSET q:later SCHEDULE job-at q", command + " q scheduled:" + id);
        assertEquals(expected, replies.at(1).text());
    }

    @Test
    void recurringRuleIsLeftAlone() {
        final String position = "scheduled:" + ask("XADD q:later * job-key k job-at every\t1h");
        assertLeftAlone("recurring", "XJOBCANCEL q " + position);
        assertLeftAlone("recurring", "XJOBRETRY q " + position);
    }

    @ParameterizedTest
    @CsvSource({"scheduled, 1", "retrying, 2", "dead, 1"})
    void retriedJobReachesABlockedWorkerWithItsId(final String state, final int attempts) {
        final String job = jobIn(state, "k");
        member.connect().send("XREADGROUP GROUP g c BLOCK 0 STREAMS q >");
        member.idle(1);
        assertLeftAlone(state, "XJOBRETRY q key:k " + (state.equals("dead") ? "scheduled" : "dead"));
        assertEquals("1 " + state, ask("XJOBRETRY q key:k"));
        member.iterate();

        assertEquals("running", state(job));
        assertEquals(attempts, brief(job).number("attempts"));
        assertFalse(full(job).has("error")
                || full(job).has("ended")
                || fields(job).text().contains("dead-letter"));
        assertEquals(":0 :0", member.ask("XLEN q:later", "XLEN q:dead"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"scheduled", "ready", "running", "retrying"})
    void deadJobBecomesTheLatestOnlyAfterItsSuccessorHasEnded(final String state) {
        final String dead = jobIn("dead", "k");
        final String successor = jobIn(state, "k");
        assertLeftAlone("taken", "XJOBRETRY q " + dead);
        assertLeftAlone("taken", "XJOBRETRY q dead:" + messageId(dead));

        run("XJOBCANCEL q key:k " + state);
        assertEquals("1 dead", ask("XJOBRETRY q " + dead));
        assertEquals("0 " + serial(dead), ask("XJOBADD q k FIELDS"));
        assertEquals("canceled", state(successor));
        assertEquals(2, trackedJobs());
    }

    @Test
    void plainJobsAreReachedByPositionAndStayPlain() {
        assertEquals("1 scheduled", ask("XJOBRETRY q scheduled:" + ask("XADD q:later * job-key k job-at +1h f v")));
        failFinally(take());
        assertEquals("1 dead", ask("XJOBRETRY q " + list("9").get(0).text("position")));
        assertEquals("1 ready", ask("XJOBCANCEL q " + list("9").get(0).text("position")));
        assertEquals(":0 :0", member.ask("XLEN q:out", "XCANCEL q:later k"));
        assertEquals(0, trackedJobs());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ORDERBY f", " MAXPENDING 5"})
    void cancelingAndReplacingCountNeitherAsLagNorAsLoss(final String option) {
        policy("REDELIVER 600000" + option);
        jobIn("retrying", "first");
        run(each(6, i -> "XJOBADD q k" + i + " FIELDS f v"));
        run(READ, "XJOBCANCEL q key:k1 ready running", "XJOBCANCEL q key:k6", "XJOBCANCEL q key:first");
        run("XJOBADD q k3 REPLACE FIELDS", "XJOBADD q k4 REPLACE AT +1h FIELDS");
        assertLagAndLoss(3, 0);

        member.restart();
        for (int lag = 2; lag >= 0; lag--) {
            finish(take(), "r");
            assertLagAndLoss(lag, 0);
        }
        run("XDEL q " + messageId(submit("lost")));
        jobIn("canceled", "last");
        assertLagAndLoss(0, 1);
    }

    private void assertLagAndLoss(final int lag, final int trimmedUnread) {
        member.idle(3);
        assertEquals(lag, metric("groups_lag_messages"));
        assertEquals(trimmedUnread, metric("groups_trimmed_unread"));
        assertEquals(0, metric("groups_trimmed_pending"));
    }

    @Test
    void onlyActionsThatChangeSomethingAreAudited() {
        member.audits.clear();
        jobIn("done", "other");
        jobIn("dead", "k");
        run("XJOBCANCEL q key:k", "XJOBRETRY q key:k", "XJOBRETRY q key:k");
        exec("XJOBCANCEL q key:k", "XJOBADD missing k FIELDS");
        exec("XJOBCANCEL q key:k");
        run("XCFGSET q JOBS OFF", setting("q"), setting("q"));

        assertEquals(
                List.of("XJOBRETRY q", "XJOBCANCEL q", "XCFGSET q", "XCFGSET q"),
                member.audits.stream()
                        .map(line -> line.replaceFirst(" q .*", " q"))
                        .toList());
    }
}
