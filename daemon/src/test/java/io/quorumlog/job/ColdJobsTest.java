package io.quorumlog.job;

import static io.quorumlog.transaction.StreamTransactionTest.each;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.SlowDisk;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands and sweeps end on a {@link SlowDisk}, which fails a test if the event loop waits for it. */
class ColdJobsTest extends TrackedQueueFixture {
    private static final String PAGE_FILLER = "APPEND " + "x".repeat(5000);

    private final SlowDisk disk = new SlowDisk(member.stream);

    /** Even a few messages then need index nodes on the disk. */
    @BeforeEach
    void useSmallIndexNodes() {
        member.limits = member.limits.withStreams(1 << 20, 2, 4);
        member.restart();
    }

    /** The check of the rows reads without the event loop. */
    @AfterEach
    void leaveSlowDisk() {
        member.restart();
    }

    private void dropCaches() {
        run(PAGE_FILLER);
        member.restartOn(disk);
        run("DBSIZE");
        disk.dropCache();
        run(PAGE_FILLER);
    }

    private void scatterJobs() {
        for (final String state : STATES) {
            for (int i = 0; i < 5; i++) {
                jobIn(state, state + i);
                run(PAGE_FILLER);
            }
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "ready1, XJOBADD q ready1 IDMP p 1 FIELDS, ready",
        "done1, XJOBADD q done1 FIELDS, ready",
        "ready1, XJOBADD q ready1 REPLACE AT +1h FIELDS, scheduled",
        "scheduled1, XJOBADD q scheduled1 REPLACE FIELDS, ready",
        "scheduled1, XJOBADD q scheduled1 REPLACE AT +2h FIELDS, scheduled",
        "retrying1, XJOBADD q retrying1 REPLACE RETRYING FIELDS, ready",
        "running1, XJOBPROGRESS q g c # half, running",
        "running1, XJOBDONE q g # IFOWNER c RESULT r, done",
        "running1, XNACK q g FATAL IDS 1 #, dead",
        "ready1, XJOBCANCEL q queue:#, canceled",
        "scheduled1, XJOBCANCEL q key:scheduled1, canceled",
        "retrying1, XJOBCANCEL q key:retrying1, canceled",
        "done1, XJOBCANCEL q outcome:# done, unknown",
        "scheduled1, XJOBRETRY q scheduled:#, ready",
        "retrying1, XJOBRETRY q key:retrying1, retrying",
        "dead1, XJOBRETRY q key:dead1, ready",
        "done1, XCFGSET q JOBS OFF;XCFGSET q JOBS g q:later q:out, unknown"
    })
    void changeWorksAloneAndInATransaction(final String key, final String request, final String expected) {
        for (final String script :
                List.of(request, "MULTI;XJOBADD q new FIELDS;" + request + ";XJOBLIST q 0 99;EXEC")) {
            run("FLUSHALL");
            declare("q");
            scatterJobs();
            final String id = messageId("key:" + key);
            dropCaches();
            runScript(script.replace("#", id));
            assertEquals(expected, state("key:" + key), script);
            member.restart();
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"#", "MULTI;#;EXEC"})
    void coldMessagesCanBeTrackedAgain(final String script) {
        scatterJobs();
        final List<String> requests = STATES.stream()
                .map(state -> trackRequest(brief("key:" + state + 1).text("serial") + ":" + state + 1))
                .toList();
        run("XCFGSET q JOBS OFF", setting("q"));
        dropCaches();
        runScript(script.replace("#", String.join(";", requests)));
        STATES.forEach(state -> assertEquals(state, state("key:" + state + 1)));
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"#", "MULTI;#;EXEC"})
    void coldPredecessorsAreCanceledAndAColdRuleRuns(final String script) {
        final String rule = ask("XADD q:later * job-key r job-at every\t300d\tskip-if-waiting");
        run("XJOBRETRY q scheduled:" + rule + " NOW", READ);
        for (int i = 0; i < 20; i++) {
            run("XJOBADD q k REPLACE FIELDS", READ, PAGE_FILLER);
        }
        dropCaches();
        runScript(script.replace("#", "XJOBCANCEL q key:k EARLIER running"));
        assertEquals(1, pending());

        dropCaches();
        runScript(script.replace("#", "XJOBRETRY q scheduled:" + rule + " NOW"));
        assertEquals(2, member.number("XLEN q"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XJOBGET q FULL key:done1 key:dead1 key:scheduled1 key:retrying1",
                "XJOBGET q key:ready1 key:scheduled1",
                "XJOBLIST q 0 1",
                "XJOBLIST q 0 1 REV dead"
            })
    void readThatWaitsForTheDiskHoldsUpNobody(final String request) {
        scatterJobs();
        member.restart();
        final String expected = member.ask(request);
        dropCaches();
        disk.delay = Integer.MAX_VALUE;
        final ReplicaClient reader = member.connect();
        reader.send(request);
        member.idle(1);
        assertTrue(reader.isBusy(), "the jobs were not cold");
        submit("new");

        disk.delay = 3;
        assertEquals(expected, reader.ask());
    }

    @Tag("slow")
    @Test
    void repeatedLookupsInALongQueueNeedNoDisk() {
        final int count = 3000;
        run(each(count, i -> "XJOBADD q k" + i + " FIELDS"));
        final String[] lookups = each(count, i -> "XJOBGET q key:k" + i);
        dropCaches();
        final String expected = member.ask(lookups);

        disk.dropCache();
        disk.delay = Integer.MAX_VALUE;
        assertEquals(expected, member.ask(lookups));

        disk.delay = 1;
        run("XDEL q " + messageId("key:k7"));
        assertEquals(List.of("unknown", "ready"), List.of(state("key:k7"), state("key:k6")));
    }

    @Test
    void dueAndExhaustedJobsMoveWithTheirRows() {
        run("XGROUP POLICY q g REDELIVER 5000 MAXDELIVER 1 DEADLETTER q:dead");
        final String crashed = jobIn("running", "crashed");
        final String delayed = submit("delayed", "AT +5s FIELDS");
        dropCaches();
        member.idle(20);
        assertEquals(List.of("dead", "ready"), List.of(state(crashed), state(delayed)));
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"ready", "scheduled", "dead", "done"})
    void hundredLargeJobsAreReadThroughASmallCache(final String state) {
        final StringBuilder jobs = new StringBuilder();
        final StringBuilder positions = new StringBuilder();
        for (int i = 0; i < 100; i++) {
            final String job = jobIn(state, "k" + i, "v".repeat(20_000));
            jobs.append(' ').append(job);
            positions.append(' ').append(brief(job).text("position"));
        }
        final List<ParsedReply> expected = reply("XJOBGET q FULL" + jobs).elements();
        disk.cachedPages = 60;
        disk.delay = 1;

        for (final StringBuilder references : List.of(jobs, positions)) {
            dropCaches();
            assertEquals(expected, reply("XJOBGET q FULL" + references).elements());
        }
        dropCaches();
        assertEquals(expected, list("100 " + state));
        dropCaches();
        assertEquals(
                100,
                exec("XJOBADD q new FIELDS", "XJOBGET q" + positions)
                        .at(1)
                        .elements()
                        .size());
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "dead, XJOBRETRY q dead:#, ready",
        "ready, XJOBCANCEL q queue:# NOFIELDS, canceled",
        "running, XJOBDONE q g #, done"
    })
    void hundredLargeJobsChangeInOneTransaction(final String before, final String request, final String after) {
        final String[] commands =
                each(100, i -> request.replace("#", messageId(jobIn(before, "k" + i, "v".repeat(20_000)))));
        member.limits = member.limits.withLargeRequests(true);
        disk.cachedPages = 60;
        dropCaches();
        assertEquals(100, exec(commands).elements().size());
        assertEquals(100, list("100 " + after).size());
    }

    @Tag("slow")
    @Test
    void sweepAndEarlyTrimEndWithASmallCache() {
        for (int i = 0; i < 500; i++) {
            jobIn("done", "k" + i, "v".repeat(2000));
        }
        run(each(50, i -> "XDEL q:out " + messageId("key:k" + 9 * i)));
        disk.cachedPages = 60;
        disk.delay = 1;
        dropCaches();
        member.idle(3 * SWEEP_SECONDS);
        assertEquals(450, trackedJobs());

        member.limits = member.limits.withTableBytes(100 << 10);
        dropCaches();
        member.idle(3 * SWEEP_SECONDS);
        assertTrue(trackedJobs() <= 350);
        assertEquals(member.number("XLEN q:out"), trackedJobs());
    }
}
