package io.quorumlog.job;

import static io.quorumlog.transaction.StreamTransactionTest.each;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rows of unknown jobs are removed in the background, and before an erasure. */
class JobSweepTest extends TrackedQueueFixture {
    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "XTRIM q MAXLEN 0, 4", "XGROUP SETID q g $, 6", "XACK q g #, 6", "XCANCEL q:later scheduled, 6",
                "XTRIM q:dead MAXLEN 0, 6",
        "XREADGROUP GROUP g c NOACK STREAMS q >, 6", "DEL q:out, 5", "XCFGSET q JOBS OFF, 0", "DEL q, 0", "FLUSHALL, 0"
    })
    void sweepNoticesEachKindOfRemovalFromAnIdleQueue(final String removal, final int remaining) {
        jobInEachState();
        member.idle(2 * SWEEP_SECONDS);
        assertEquals(STATES.size(), trackedJobs());

        run(removal.replace("#", messageId("key:retrying")));
        member.idle(SWEEP_SECONDS);
        assertRowsRemain(remaining);
    }

    @Test
    void idleQueueCausesNoWrites() {
        jobInEachState();
        member.idle(SWEEP_SECONDS);
        final long lastIndex = member.log.lastIndex();
        member.idle(2 * SWEEP_SECONDS);
        assertEquals(lastIndex, member.log.lastIndex());
    }

    @Test
    void rowsThatHaveDoubledAreSweptEarly() {
        member.idle(1);
        run(each(1100, i -> "XJOBADD q k" + i + " FIELDS"));
        run("XTRIM q MAXLEN 1");
        member.idle(5);
        assertEquals(1, trackedJobs());
    }

    @Tag("slow")
    @Test
    void sweepTakesSeveralIterationsAndSkipsAnUnchangedQueue() {
        run(each(4000, i -> "XJOBADD q k" + i + " FIELDS"));
        final long iterations = awaitErasureCheck();
        assertTrue(awaitErasureCheck() < iterations - 1, "the rows were examined again");
    }

    @Tag("slow")
    @Test
    void forgottenRowsAreRemovedWithoutTouchingNewJobs() {
        final int count = 3000;
        run(each(count, i -> "XJOBADD q k" + i + " FIELDS"));
        run("XCFGSET q JOBS OFF", setting("q"));
        final String job = submit("k1");
        assertEquals("unknown", state("key:k2"));
        member.restart();
        member.idle(SWEEP_SECONDS);
        assertEquals(1, trackedJobs());
        assertEquals("ready", state(job));
    }

    @ParameterizedTest
    @ValueSource(strings = {"XDEL q #", "XNACK q g SILENT IDS 1 #;XACK q g #", "DEL q", "XCFGSET q JOBS OFF"})
    void eachErasureWaitsForAFreshSweep(final String removal) {
        final String id = messageId(jobIn("running", "k"));
        run("XJOBPROGRESS q g c " + id + " secret");
        awaitErasureCheck();
        assertEquals(1, trackedJobs());

        runScript(removal.replace("#", id));
        awaitErasureCheck();
        assertRowsRemain(0);
    }

    @Test
    void erasureFindsProgressInAGapThatAReplayHasYetToPass() {
        jobIn("running", "first");
        final String id = messageId(jobIn("running", "k"));
        run("XJOBPROGRESS q g c " + id + " secret");
        purge(id);
        run("XTRIM q MAXLEN 0 ACKED", "XGROUP SETID q g 0");
        awaitErasureCheck();
        assertEquals(1, trackedJobs());
    }

    private void assertRowsRemain(final int count) {
        declare("other"); // The metric exists only while a queue has the setting.
        assertEquals(count, trackedJobs());
    }

    /** Returns the number of iterations, each of which takes a simulated millisecond. */
    private long awaitErasureCheck() {
        final long startMs = member.wallMs();
        member.number("ERASE CHECK");
        final long iterations = member.wallMs() - startMs;
        assertTrue(iterations < 5000, "it has waited for the regular sweep");
        return iterations;
    }
}
