package io.quorumlog.job;

import static io.quorumlog.transaction.StreamTransactionTest.each;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.metrics.MetricSamples;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The backlog of the queue {@code big} does not stop the submissions of other queues. */
@Tag("slow")
class JobReserveTest extends SmallTableFixture {
    /** A queue with this many unfinished jobs is no longer small. */
    private static final int SMALL_JOBS = SHARE_JOBS / 64;

    private static final int SECONDS_TO_AGE = 11;
    private static final String BACKLOG_RATIO = "tracked_jobs_backlog_ratio";

    private int fillShare() {
        declare("big");
        return fill("XJOBADD big k# FIELDS");
    }

    @ParameterizedTest
    @ValueSource(strings = {"done", "canceled", "dead"})
    void endedJobsDoNotMakeAQueueLarge(final String state) {
        final List<String> ended = jobsIn(state, 2 * SMALL_JOBS);
        fillShare();
        member.restart();

        assertEquals(SMALL_JOBS, fill("XJOBADD q new# FIELDS"));
        ended.forEach(job -> assertEquals(state, state(job)));
    }

    @Test
    void jobsThatHaveEndedSinceTheLastSweepDoNotMakeAQueueLarge() {
        fillShare();
        assertEquals(3 * SMALL_JOBS, jobsIn("done", 3 * SMALL_JOBS).size());
    }

    @Test
    void plainJobsDoNotMakeAQueueLarge() {
        jobsIn("done", 2 * SMALL_JOBS);
        run(each(5 * SMALL_JOBS, i -> "XADD q * f v"));
        fillShare();
        member.restart();

        assertEquals(SMALL_JOBS, fill("XJOBADD q new# FIELDS"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"scheduled", "ready", "running", "retrying"})
    void everyUnfinishedJobCounts(final String state) {
        jobsIn(state, SMALL_JOBS);
        fillShare();
        assertRefused("OOM", "this queue has too many", "XJOBADD q new FIELDS");
    }

    @ParameterizedTest
    @ValueSource(strings = {"done", "dead"})
    void endedJobsOfOneSmallQueueDoNotKeepOutAnother(final String state) {
        declare("other");
        final int backlog = fillShare();
        final List<String> ended = jobsIn(state, RESERVE_JOBS);
        assertRefused("OOM", "ended in the last ten seconds", "XJOBADD other k FIELDS");
        member.idle(SECONDS_TO_AGE);

        assertEquals(SMALL_JOBS, fill("XJOBADD other k# FIELDS"));
        assertTrue(ended.stream().anyMatch(job -> state(job).equals(state)));
        assertEquals(backlog, member.number("XLEN big"));
    }

    @Test
    void smallQueueKeepsWorkingThroughManyTimesTheReserve() {
        final int backlog = fillShare();
        for (int i = 0; i < 4 * RESERVE_JOBS; i++) {
            jobIn(i % 2 == 0 ? "done" : "dead", "k" + i);
            member.idle(1);
            assertTrue(trackedJobs() <= SHARE_JOBS + RESERVE_JOBS);
        }
        for (int i = 0; i < backlog; i++) {
            assertEquals("ready", reply("XJOBGET big key:k" + i).at(0).text("state"));
        }
    }

    /** Leaves {@code q} with old outcomes that the sweeper keeps, and with too many unfinished jobs for the reserve. */
    private List<String> outcomesOfALargeQueue(final int count) {
        final List<String> outcomes = jobsIn("done", count);
        jobsIn("scheduled", SMALL_JOBS);
        member.idle(SECONDS_TO_AGE);
        fillShare();
        return outcomes;
    }

    @Test
    void refusedQueueReplacesOnlyItsOwnOldestOutcome() {
        declare("quiet");
        run("XJOBADD quiet k FIELDS", "XJOBCANCEL quiet key:k");
        final List<String> outcomes = outcomesOfALargeQueue(3);
        member.restart();

        final String job = submit("new", "IDMP p 1 FIELDS");
        assertEquals(job, submit("new", "IDMP p 1 FIELDS"));
        assertEquals("0", reply("XJOBADD q new FIELDS").at(0).text());

        assertEquals(
                List.of("unknown", "done", "done"),
                outcomes.stream().map(this::state).toList());
        assertEquals(1, dropped("old_outcome"));
        assertEquals(0, fill("XJOBADD big more# FIELDS"));
        assertEquals("1", ask("XLEN quiet:out"));
    }

    @Test
    void burstReplacesMoreOutcomesThanOneSweepFrees() {
        outcomesOfALargeQueue(RESERVE_JOBS);
        assertEquals(RESERVE_JOBS, fill("XJOBADD q new# FIELDS"));
        member.idle(SWEEP_SECONDS);
        assertEquals(SHARE_JOBS, trackedJobs());
    }

    @Test
    void recentOutcomeIsNotReplaced() {
        final String job = jobIn("scheduled", "recent");
        outcomesOfALargeQueue(0);
        run("XJOBCANCEL q " + job);
        assertRefused("OOM", "this queue has too many", "XJOBADD q new FIELDS");
        assertEquals("canceled", state(job));

        member.idle(SECONDS_TO_AGE);
        submit("new");
        assertEquals("unknown", state(job));
    }

    @Test
    void transactionReplacesOutcomesOnlyIfAllItsJobsFit() {
        outcomesOfALargeQueue(3);
        assertError("EXECABORT", "table-bytes", exec(each(4, i -> "XJOBADD q new" + i + " FIELDS")));
        assertEquals(List.of(3L, 0L), List.of(member.number("XLEN q:out"), dropped("old_outcome")));

        assertEquals(
                3,
                exec(each(3, i -> "XJOBADD q new" + i + " FIELDS")).elements().size());
        assertEquals(List.of(0L, 3L), List.of(member.number("XLEN q:out"), dropped("old_outcome")));
    }

    @Test
    void errorOfAnEmptyQueueNamesTheOtherQueues() {
        fillShare();
        for (int i = 0; i < RESERVE_JOBS / SMALL_JOBS; i++) {
            declare("small" + i);
            assertEquals(SMALL_JOBS, fill("XJOBADD small" + i + " k# FIELDS"));
        }
        assertRefused("OOM", "unfinished tracked jobs of other queues", "XJOBADD q k FIELDS");
    }

    @Test
    void errorNamesAFullTableOrSchedule() {
        fill("XJOBADD q k# AT +1h FIELDS");
        assertRefused("OOM", "cancel some in the schedules", "XJOBADD q new AT +1h FIELDS");
        fill("XADD other# * f v");
        restartWithTable(TABLE_BYTES / 2);
        assertRefused("OOM", "delete unused streams", "XJOBADD q new FIELDS");
    }

    @Test
    void backlogRatioIgnoresEndedAndPurgedJobs() {
        jobIn("unknown", "purged");
        jobInEachState();
        final double expected = 4.0 / (SHARE_JOBS - 2 * RESERVE_JOBS);
        member.idle(SWEEP_SECONDS);
        assertEquals(expected, backlogRatio(), 1e-4);

        member.restart();
        assertNull(MetricSamples.text(member.replica, BACKLOG_RATIO), "a new leader has not counted yet");
        member.idle(SWEEP_SECONDS);
        assertEquals(expected, backlogRatio(), 1e-4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"FIELDS", "AT +1h FIELDS"})
    void backlogRatioHasReachedOneWhenSubmissionsAreRefused(final String options) {
        jobsIn("done", RESERVE_JOBS);
        jobsIn("dead", RESERVE_JOBS);
        declare("big");
        assertEquals(0, backlogRatio(), 0.01);
        fill("XJOBADD big k# " + options);
        assertEquals(1, backlogRatio(), 0.01);
    }

    private double backlogRatio() {
        return Double.parseDouble(Objects.requireNonNull(MetricSamples.text(member.replica, BACKLOG_RATIO)));
    }
}
