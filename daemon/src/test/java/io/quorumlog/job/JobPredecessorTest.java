package io.quorumlog.job;

import static io.quorumlog.transaction.StreamTransactionTest.each;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code XJOBADD … REPLACE RETRYING} and {@code XJOBCANCEL … EARLIER}, which reach the jobs that wait for a retry. */
class JobPredecessorTest extends TrackedQueueFixture {
    private static final String UNFINISHED = "scheduled ready running retrying";

    /** Adds a job of the key {@code k}, which waits for its next attempt in one of three ways. No other job may be ready. */
    private String jobThatHas(final String setback) {
        final String job = submit("k", "UNTIL STARTED FIELDS f old");
        final String id = take();
        switch (setback) {
            case "failed" -> run("XNACK q g FAIL IDS 1 " + id + " DELAY " + HOUR_MS + " REASON busy");
            case "postponed" -> run("XNACK q g SILENT IDS 1 " + id + " DELAY " + HOUR_MS);
            default -> {
                policy("REDELIVER 500");
                member.idle(2);
            }
        }
        assertEquals("retrying", state(job));
        return job;
    }

    private void assertStates(final String expected, final List<String> jobs) {
        assertEquals(expected, String.join(" ", jobs.stream().map(this::state).toList()));
    }

    @Test
    void withoutTheOptionsTheOldJobStays() {
        final String old = jobThatHas("failed");
        submit("k", "UNTIL STARTED AT +1h FIELDS f moved");
        assertEquals("1 scheduled", ask("XJOBCANCEL q key:k"));
        assertEquals("retrying", state(old));
    }

    @ParameterizedTest
    @ValueSource(strings = {"failed", "postponed", "timed out"})
    void jobThatIsMovedAndCanceledLeavesNothingToRun(final String setback) {
        final String job = jobThatHas(setback);
        assertEquals("2 " + serial(job), ask("XJOBADD q k REPLACE RETRYING AT +1h FIELDS f moved"));
        assertEquals("1 scheduled", ask("XJOBCANCEL q key:k EARLIER"));

        assertEquals("canceled", state(job));
        assertEquals(0, pending() + member.number("XLEN q") + member.number("XLEN q:later"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"failed", "postponed", "timed out"})
    void replacementStartsWithItsFirstAttempt(final String setback) {
        final String job = jobThatHas(setback);
        assertEquals("2 " + serial(job), ask("XJOBADD q k REPLACE RETRYING FIELDS f new"));
        assertEquals("ready", state(job));
        assertFalse(full(job).has("error"));

        assertEquals(messageId(job), take());
        assertEquals(1, brief(job).number("attempts"));
        assertEquals("new", fields(job).text("f"));
        assertEquals(1, pending());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XJOBDONE q g # RESULT late",
                "XJOBDONE q g # IFOWNER c",
                "XNACK q g FATAL IDS 1 # IFOWNER c REASON late",
                "XNACK q g FAIL IDS 1 #",
                "XJOBPROGRESS q g c # late"
            })
    void lateHandlerDoesNotReachTheReplacementEvenInTheSameWorker(final String report) {
        final String job = jobThatHas("timed out");
        final String old = messageId(job);
        run("XJOBADD q k REPLACE RETRYING FIELDS f new");
        policy("REDELIVER 600000");
        take();
        final String record = full(job).text();

        assertEquals("0", ask(report.replace("#", old)));
        assertEquals(record, full(job).text());
        assertEquals("running", state(job));
    }

    @ParameterizedTest
    @ValueSource(strings = {"running", "dead", "done", "canceled"})
    void otherJobsStillGetASuccessor(final String state) {
        final String first = jobIn(state, "k");
        submit("k", "REPLACE RETRYING FIELDS f new");
        assertEquals(state, state(first));
    }

    @Test
    void replacementFreesItsOrderingValue() {
        policy("REDELIVER 600000 ORDERBY f");
        final String job = jobThatHas("failed");
        final String next = submit("other", "FIELDS f old");
        assertEquals("", ask(READ));

        run("XJOBADD q k REPLACE RETRYING FIELDS f old");
        assertEquals(messageId(next), take());
        assertEquals("", ask(READ));
        finish(messageId(next), "r");
        assertEquals(messageId(job), take());
    }

    @ParameterizedTest
    @CsvSource({"FIELDS, 2", "AT +1h FIELDS, 1"})
    void otherGroupKeepsTheReplacedMessage(final String arguments, final int messages) {
        run("XGROUP CREATE q other 0");
        final String job = jobThatHas("failed");
        assertEquals("2 " + serial(job), ask("XJOBADD q k REPLACE RETRYING " + arguments + " f new"));

        assertEquals(0, pending());
        assertEquals("new", fields(job).text("f"));
        assertEquals(
                messages,
                reply("XREADGROUP GROUP other c STREAMS q >")
                        .at(0)
                        .at(1)
                        .elements()
                        .size());
    }

    @Test
    void repeatedReplacementHasOneEffect() {
        final String job = jobThatHas("failed");
        final String request = "XJOBADD q k REPLACE RETRYING IDMP p 1 FIELDS f new";
        run(request);
        run("XNACK q g FAIL IDS 1 " + take());
        assertEquals("2 " + serial(job), ask(request));
        assertEquals("retrying", state(job));
    }

    @ParameterizedTest
    @ValueSource(strings = {"#", "MULTI;#;EXEC"})
    void cancelReachesEveryWaitingPredecessorOfItsKey(final String script) {
        final List<String> jobs = new ArrayList<>();
        List.of("done", "dead", "running").forEach(state -> jobs.add(jobIn(state, "k")));
        List.of("failed", "postponed", "failed").forEach(setback -> jobs.add(jobThatHas(setback)));
        jobs.add(submit("k", "UNTIL STARTED AT +1h FIELDS"));
        jobs.add(jobIn("retrying", "other"));
        submit("other", "UNTIL STARTED FIELDS");

        runScript(script.replace("#", "XJOBCANCEL q key:k EARLIER"));
        assertStates("done dead running canceled canceled canceled canceled retrying", jobs);
        assertEquals("old", fields(jobs.get(3)).text("field:f"));
        assertEquals("0 canceled", ask("XJOBCANCEL q key:k EARLIER"));

        assertEquals("1 running", ask("XJOBCANCEL q key:k EARLIER NOFIELDS dead done " + UNFINISHED));
        assertStates("done dead canceled", jobs.subList(0, 3));
        assertFalse(fields(jobs.get(2)).has("field:f"));
    }

    @ParameterizedTest
    @CsvSource({
        "scheduled, 1 scheduled, canceled",
        "running, 1 retrying, running",
        "done, 1 retrying, done",
        "dead, 1 retrying, dead",
        "unknown, 1 retrying, unknown"
    })
    void predecessorIsCanceledWhateverTheLatestJobIs(final String state, final String answer, final String after) {
        final String old = jobThatHas("failed");
        final String latest = submit("k", "UNTIL STARTED " + (state.equals("scheduled") ? "AT +1h " : "") + "FIELDS");
        switch (state) {
            case "running" -> take();
            case "done" -> finish(take(), "r");
            case "dead" -> failFinally(take());
            case "unknown" -> purge(take());
            default -> {}
        }
        assertEquals(answer, ask("XJOBCANCEL q key:k EARLIER"));
        assertStates("canceled " + after, List.of(old, latest));
    }

    @Test
    void idSparesLaterJobs() {
        final List<String> jobs =
                List.of(jobThatHas("failed"), jobThatHas("failed"), jobThatHas("failed"), jobThatHas("failed"));
        assertEquals("1 retrying", ask("XJOBCANCEL q " + jobs.get(1) + " NOFIELDS EARLIER"));
        assertStates("canceled canceled retrying retrying", jobs);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void requeuedJobFollowsHigherSerials(final boolean isNamedByKey) {
        final String requeued = jobIn("dead", "k");
        final String waiting = jobThatHas("failed");
        run("XJOBCANCEL q " + submit("k", "UNTIL STARTED FIELDS"), "XJOBRETRY q " + requeued);

        assertEquals("1 ready", ask("XJOBCANCEL q " + (isNamedByKey ? "key:k" : requeued) + " EARLIER"));
        assertStates("canceled canceled", List.of(requeued, waiting));
    }

    @Test
    void underOrderingOnlyARunningPredecessorStays() {
        policy("REDELIVER 600000 ORDERBY job-key");
        final String old = jobIn("running", "k");
        final String second = submit("k", "UNTIL STARTED FIELDS");
        assertEquals("1 ready", ask("XJOBCANCEL q key:k EARLIER " + UNFINISHED));
        assertStates("running canceled", List.of(old, second));

        run("XNACK q g FAIL IDS 1 " + messageId(old) + " DELAY " + HOUR_MS);
        submit("k", "UNTIL STARTED FIELDS");
        assertEquals("", ask(READ));
        assertEquals("1 ready", ask("XJOBCANCEL q key:k EARLIER"));
        assertEquals(0, pending());
    }

    @Test
    void refusalOfTheNamedJobChangesNothing() {
        run("XGROUP CREATE q other 0");
        final List<String> jobs = List.of(jobThatHas("failed"), submit("k", "UNTIL STARTED FIELDS"));
        assertEquals("0 shared", ask("XJOBCANCEL q key:k EARLIER"));
        assertStates("retrying ready", jobs);

        assertEquals("1 retrying", ask("XJOBCANCEL q key:k EARLIER retrying"));
        assertStates("canceled ready", jobs);
    }

    @Tag("slow")
    @Test
    void searchContinuesAfterASliceOfOutcomes() {
        final List<String> waiting = new ArrayList<>();
        for (int round = 0; round < 20; round++) {
            waiting.add(jobThatHas("failed"));
            run(each(2000, i -> i % 2 == 1 ? "XJOBADD q k UNTIL STARTED FIELDS" : "XJOBCANCEL q key:k"));
        }
        assertEquals("0 canceled", ask("XJOBCANCEL q key:k EARLIER running"));
        assertEquals("1 retrying", ask("XJOBCANCEL q key:k EARLIER"));
        waiting.forEach(job -> assertEquals("canceled", state(job)));
    }

    @Test
    void misplacedOptionsAreRefused() {
        assertRefused("ERR", "key:KEY", "XJOBCANCEL q queue:1-0 EARLIER");
        assertRefused("ERR", "invalid reference", "XJOBCANCEL q k EARLIER");
        assertRefused("ERR", "no state", "XJOBCANCEL q key:k ready EARLIER");
        assertRefused("ERR", "REPLACE [RETRYING]", "XJOBADD q k RETRYING FIELDS");
    }
}
