package io.quorumlog.job;

import static io.quorumlog.transaction.StreamTransactionTest.each;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** XJOBTRACK. Turning JOBS off and on leaves a queue as an import does: with its messages, and without rows. */
@Tag("slow")
class JobTrackingTest extends SmallTableFixture {
    private void forgetRows() {
        run("XCFGSET q JOBS OFF", setting("q"));
    }

    /** Returns the request that tracks the job again. */
    private String untrack(final String job) {
        final String request = trackRequest(job);
        forgetRows();
        return request;
    }

    @Test
    void everyStateComesBackAndARepeatChangesNothing() {
        final List<String> jobs = jobInEachState();
        final List<String> records = jobs.stream().map(job -> full(job).text()).toList();
        final List<String> requests = jobs.stream().map(this::trackRequest).toList();
        forgetRows();

        requests.forEach(request -> assertEquals("1 latest", ask(request)));
        final long lastIndex = member.log.lastIndex();
        requests.forEach(request -> assertEquals("1 latest", ask(request)));

        assertEquals(lastIndex, member.log.lastIndex());
        assertEquals(
                records, STATES.stream().map(key -> full("key:" + key).text()).toList());
        member.restart();
        member.idle(SWEEP_SECONDS);
        assertEquals(STATES, jobs.stream().map(this::state).toList());
    }

    @Test
    void scheduledJobHoldsItsKeyMovesAndEnds() {
        final String job = jobIn("scheduled", "k");
        final String request = untrack(job);
        run(request);

        assertEquals("0 " + serial(job), ask("XJOBADD q k FIELDS"));
        assertEquals("2 " + serial(job), ask("XJOBADD q k REPLACE AT +1s FIELDS"));
        member.idle(2);
        finish(take(), "r");
        assertEquals("1 latest", ask(request));
        assertEquals("done", state(job));
    }

    @Test
    void earlierJobDoesNotGetTheKey() {
        final String job = jobIn("running", "k");
        assertEquals("1 earlier", ask(untrack(job) + " EARLIER"));
        assertEquals(List.of("running", "unknown"), List.of(state(job), state("key:k")));
    }

    @ParameterizedTest
    @CsvSource({
        "retrying, ready, earlier",
        "retrying, done, latest",
        "retrying, unknown, latest",
        "done, ready, earlier",
        "dead, done, earlier",
        "done, unknown, earlier"
    })
    void keyOfANewerJob(final String restoredState, final String newerState, final String expected) {
        final String restored = jobIn(restoredState, "k");
        final String request = untrack(restored);
        final String newer = jobIn(newerState, "k");

        assertEquals("1 " + expected, ask(request));

        assertEquals(List.of(restoredState, newerState), List.of(state(restored), state(newer)));
        assertEquals(expected.equals("latest") ? restoredState : newerState, state("key:k"));
    }

    @Test
    void rowOfADeletedStreamIsReplaced() {
        final String job = jobIn("scheduled", "k");
        final String copy = "XADD q:later 1 job-serial " + serial(job) + " job-key k job-at +1h";
        run("DEL q:later", plainQueue("q")[2], copy);

        assertEquals("1 latest", ask("XJOBTRACK q " + job + " scheduled:1-0"));
        assertEquals("scheduled", state(job));
        assertEquals(1, trackedJobs());
    }

    @Test
    void copyOfATrackedJobStaysPlain() {
        final String job = submit("k");
        final String position = brief(job).text("position");
        final String copy = ask("XADD q * job-serial " + serial(job) + " job-key k");

        assertEquals("0 duplicate", ask("XJOBTRACK q " + job + " queue:" + copy));
        assertEquals(position, brief(job).text("position"));
    }

    @ParameterizedTest
    @CsvSource({
        "XADD q 2 job-serial 17 job-key k, queue:1-0, missing",
        "XADD q 1 job-serial 18 job-key k, queue:1-0, missing",
        "XADD q 1 job-serial 17 job-key other, queue:1-0, missing",
        "XADD q 1 job-serial 17 job-key k;XGROUP SETID q g $, queue:1-0, missing",
        "XADD q:out IFLAST 0 1 job-serial 17 job-key k, outcome:1-0, missing",
        "XADD q:out IFLAST 0 1 job-serial 17 job-key k job-state dead job-attempts 1, outcome:1-0, missing",
        "XADD q:dead 1 job-serial 17 job-key k, dead:1-0, foreign"
    })
    void otherMessagesGetNoRow(final String script, final String position, final String reason) {
        runScript(script);
        assertEquals("0 " + reason, ask("XJOBTRACK q 17:k " + position));
        assertEquals(0, trackedJobs());
    }

    @Test
    void recurringRuleGetsNoRow() {
        run("XADD q:later 1 job-serial 17 job-key k job-at every\t1h");
        assertEquals("0 recurring", ask("XJOBTRACK q 17:k scheduled:1-0"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "key:k queue:1-0",
                "17:k key:k",
                "17:k queue:1-0 LATER",
                "17:k x",
                "999999999999999999:k queue:1-0"
            })
    void invalidArgumentsAreRefused(final String arguments) {
        assertRefused("ERR", "", "XJOBTRACK q " + arguments);
    }

    @Test
    void rowsNeedRoom() {
        run(each(SHARE_JOBS + 1, i -> "XADD q " + i + " job-serial 17 job-key k" + i));
        final IntFunction<String> request = i -> "XJOBTRACK q 17:k" + i + " queue:" + i + "-0";
        run(each(SHARE_JOBS, request));

        assertRefused("OOM", "table-bytes", request.apply(SHARE_JOBS + 1));
        assertEquals("1 latest", ask(request.apply(1)));
    }

    @Test
    void plainMessageDoesNotReplaceAScheduledJobThatOnlyItsIdNames() {
        final String job = jobIn("scheduled", "k");
        final String request = trackRequest(job) + " EARLIER";
        run("XCFGSET q JOBS OFF", setting("q"), request);
        assertRefused("ERR", "a tracked one", "XADD q:later * job-at +1h job-key k");

        assertEquals("1 scheduled", ask("XJOBCANCEL q key:k EARLIER"));
        run("XADD q:later * job-at +1h job-key k", "XADD q:later * job-at +2h job-key k");
    }
}
