package io.quorumlog.job;

import static io.quorumlog.transaction.StreamTransactionTest.each;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tracking never stalls a queue, whether its share, the table or the disk is full. */
@Tag("slow")
class JobRoomTest extends SmallTableFixture {
    private static final long ONLY_FOR_FOLLOW_UPS = 236L << 20;
    private static final long ONLY_FOR_ACKNOWLEDGMENTS = 180L << 20;

    private void setFreeDisk(final long bytes) {
        member.disk.free = bytes;
        member.idle(4);
    }

    @Test
    void fullShareRefusesOnlyNewTrackedJobs() {
        final int count = fill("XJOBADD q k# FIELDS");
        assertEquals(SHARE_JOBS, count);
        assertEquals(count, trackedJobs());
        assertEquals(TABLE_BYTES / 4, metric("tracked_jobs_max_bytes"));
        assertEquals(TABLE_BYTES / 4, metric("tracked_jobs_bytes"));
        member.restart();

        assertEquals("0", reply("XJOBADD q k1 FIELDS").at(0).text());
        run("XJOBADD q k1 REPLACE FIELDS", "XADD q IDMP p 1 * f v", "XADD q:later * job-at +1h job-key plain");
        final String id = take();
        assertError("EXECABORT", "OOM", exec("XJOBDONE q g " + id + " IFOWNER c", "XJOBADD q new FIELDS"));
        finish(id, "r");
        assertEquals("r", fields("key:k0").text("job-result"));
        failFinally(take());
        assertEquals("1 dead", ask("XJOBRETRY q key:k2"));
        assertEquals("1 ready", ask("XJOBCANCEL q key:k2"));
    }

    @Test
    void smallQueueHasRoomBesideAFullShare() {
        declare("small");
        fill("XJOBADD q k# FIELDS");
        final int count = fill("XJOBADD small k# FIELDS");
        assertTrue(count > 0 && count <= RESERVE_JOBS, count + " fit");
    }

    @Test
    void progressCountsTowardTheShareAndNeverWaitsForRoom() {
        final String first = messageId(jobIn("running", "first"));
        final String second = messageId(jobIn("running", "second"));
        assertEquals("1", ask("XJOBPROGRESS q g c " + first + " " + "p".repeat(256)));
        assertTrue(fill("XJOBADD q k# FIELDS") <= SHARE_JOBS - 2 - 256 / JOB_BYTES);
        assertProgressIsSkipped(second);

        finish(first, "r");
        assertEquals(trackedJobs() * JOB_BYTES, metric("tracked_jobs_bytes"));
    }

    private void assertProgressIsSkipped(final String id) {
        member.client.send("XJOBPROGRESS q g c " + id + " " + "p".repeat(256));
        member.iterate();
        assertEquals(":0", member.client.replies());
    }

    @Test
    void delayedJobsLeaveAnEighthOfTheScheduleToPlainOnes() {
        final int tracked = fill("XJOBADD q k# AT +1h FIELDS");
        final int plain = fill("XADD q:later * job-at +1h job-key plain#");
        assertEquals(1 / 8.0, (double) plain / (tracked + plain), 0.02);
        run("XJOBADD q k0 REPLACE AT +2h FIELDS");
    }

    @Test
    void oldOutcomesGiveWayBeforeASubmissionIsRefused() {
        final List<String> jobs = jobsIn("done", SHARE_JOBS * 3 / 4);
        member.idle(11);
        assertEquals("done", state(jobs.get(0)));

        declare("other");
        run(each(SHARE_JOBS * 7 / 8, i -> "XJOBADD other k" + i + " FIELDS"));
        fill("XJOBADD other more# FIELDS");
        member.idle(SWEEP_SECONDS);

        assertEquals("unknown", state(jobs.get(0)));
        assertEquals("done", state(jobs.get(jobs.size() - 1)));
        final long kept = member.number("XLEN q:out");
        assertEquals(RESERVE_JOBS, (double) kept, RESERVE_JOBS / 4.0);
        assertEquals(jobs.size() - kept, dropped("old_outcome"));
    }

    @Test
    void oldOutcomesGiveWayToATransaction() {
        jobsIn("canceled", SHARE_JOBS * 3 / 4);
        member.idle(11);
        assertEquals(
                SHARE_JOBS / 2,
                exec(each(SHARE_JOBS / 2, i -> "XJOBADD q k" + i + " FIELDS"))
                        .elements()
                        .size());
        assertEquals(SHARE_JOBS / 2, member.number("XLEN q"));
    }

    /** Each attempt holds the table, which stops the workers and the sweep itself. */
    @ParameterizedTest
    @CsvSource({"XADD q * f v, true", "XTRIM q MAXLEN 8100, true", "XTRIM q MAXLEN 7900, false"})
    void transactionDoesNotRunAgainWhileTheLeaderMakesRoom(final String change, final boolean isRefused) {
        restartWithTable(16 * TABLE_BYTES);
        run(each(16 * SHARE_JOBS - 50, i -> "XJOBADD q k" + i + " FIELDS"));
        run("ERASE CHECK");
        run(change);
        final long before = discards();

        final ParsedReply reply = exec(each(280, i -> "XJOBADD q new" + i + " FIELDS"));

        assertEquals(isRefused, reply.text().startsWith("-EXECABORT"), reply::text);
        assertTrue(discards() - before <= 2, discards() - before + " attempts were discarded");
    }

    private long discards() {
        return member.replica.sessions().node().ports().proposer().staged().discards();
    }

    @Test
    void transactionThatTakesSecondsToFillTheShareIsRefused() {
        run(each(SHARE_JOBS - 100, i -> "XJOBADD q k" + i + " FIELDS"));
        member.limits = member.limits.withStreams(TABLE_BYTES, 16, 1);
        member.restart();
        run("MULTI", "XLEN q");
        run(each(101, i -> "XJOBADD q new" + i + " FIELDS"));
        member.client.send("EXEC");
        // With these limits, an iteration runs one command. A pause of half its duration follows each attempt.
        for (int i = 0; member.client.isBusy(); i++) {
            assertTrue(i < 2000, "it starts over forever");
            member.stall(40);
            member.iterate();
        }
        assertError("EXECABORT", "table-bytes", ParsedReply.await(member.client).get(0));
    }

    @Test
    void idsOfSendOnceLeaveRoomForThoseOfOtherSends() {
        submit("k");
        fill("XJOBADD q k IDMP once:# 1 FIELDS");
        run("XADD q IDMP p 1 * f v", "XJOBADD q k IDMP p 2 FIELDS", "XJOBADD q k IDMP once:0 1 FIELDS");
    }

    @Test
    void longestOutcomeStreamGivesWayFirst() {
        declare("quiet");
        run("XJOBADD quiet k FIELDS", "XJOBCANCEL quiet key:k");
        final List<String> jobs = jobsIn("canceled", SHARE_JOBS * 7 / 8);
        member.idle(15);
        assertEquals("unknown", state(jobs.get(0)));
        assertEquals("1", ask("XLEN quiet:out"));
    }

    @Test
    void outcomesOfTheLastTenSecondsAreSpared() {
        final List<String> jobs = jobsIn("canceled", SHARE_JOBS - 1);
        member.idle(7);
        assertEquals("canceled", state(jobs.get(0)));
        member.idle(7);
        assertEquals("unknown", state(jobs.get(0)));
        assertEquals("canceled", state(jobs.get(SHARE_JOBS / 2)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"dead", "canceled"})
    void shareOfJobsThatHaveJustEndedRefusesWithoutWaitingForThemToAge(final String state) {
        jobsIn(state, SHARE_JOBS + RESERVE_JOBS);
        // As on a real node, several iterations pass between two attempts of the request.
        final ReplicaClient producer =
                new ReplicaClient(member.replica, () -> IntStream.range(0, 20).forEach(i -> member.iterate()));
        producer.send("XJOBADD q new FIELDS");
        producer.offerAndAwait();
        assertError("OOM", "submit more slowly", ParsedReply.await(producer).get(0));
        assertEquals(SHARE_JOBS + RESERVE_JOBS, trackedJobs());
    }

    @Test
    void purgedJobsGiveWayBeforeASubmissionIsRefused() {
        run(each(SHARE_JOBS, i -> "XJOBADD q k" + i + " FIELDS"));
        run("XTRIM q MAXLEN 0");
        submit("new");
    }

    @Test
    void deadJobsBecomePlainExceptForAReserve() {
        final List<String> jobs = jobsIn("dead", SHARE_JOBS / 2);
        member.idle(11);
        run(each(SHARE_JOBS * 7 / 8, i -> "XJOBADD q k" + i + " FIELDS"));
        member.idle(SWEEP_SECONDS);

        final List<ParsedReply> letters = list("100 dead");
        final long tracked =
                letters.stream().filter(letter -> letter.has("serial")).count();
        assertEquals(jobs.size(), letters.size());
        assertEquals(RESERVE_JOBS, (double) tracked, RESERVE_JOBS / 4.0);
        assertEquals(jobs.size() - tracked, dropped("dead_job"));
    }

    @Test
    void outcomesGiveWayBeforeDeadJobs() {
        final List<String> dead = jobsIn("dead", SHARE_JOBS / 4);
        jobsIn("done", SHARE_JOBS / 2);
        member.idle(11);
        run(each(SHARE_JOBS / 2, i -> "XJOBADD q k" + i + " FIELDS"));
        member.idle(SWEEP_SECONDS);
        dead.forEach(job -> assertEquals("dead", state(job)));
    }

    @Test
    void outcomesGiveWayToOtherUsesOfTheTable() {
        final List<String> jobs = jobsIn("done", SHARE_JOBS / 2);
        fill("XADD other# * f v");
        member.idle(15);
        assertEquals("unknown", state(jobs.get(0)));
        run("XADD another * f v");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PING", "DEL q:out"})
    void workersFinishWithAFullTable(final String preparation) {
        run(each(20, i -> "XJOBADD q k" + i + " FIELDS"));
        run(preparation);
        fill("XADD other# * f v");
        restartWithTable(TABLE_BYTES / 2);
        assertRefused("OOM", "table-bytes", "XJOBADD q new FIELDS");

        for (int i = 0; i < 20; i++) {
            final String id = take();
            assertProgressIsSkipped(id);
            finish(id, "r");
        }
        assertEquals(0, pending());
        assertEquals(20, list("100 done").size() + dropped("outcome"));
    }

    @Test
    void diskThatRefusesMessagesKeepsTheTypeAndASmallResult() {
        run(each(3, i -> "XJOBADD q k" + i + " FIELDS job-type t f v"));
        setFreeDisk(ONLY_FOR_FOLLOW_UPS);
        assertRefused("OOM", "disk", "XJOBADD q new FIELDS");

        finish(take(), "r".repeat(1024));
        finish(take(), "r".repeat(1025));
        assertEquals(
                List.of("job-type", "job-result", "job-fields-dropped"),
                fields("key:k1").names().subList(4, 7));
        assertEquals("1025", fields("key:k2").text("job-result-dropped"));
        assertEquals(List.of(1L, 2L), List.of(dropped("result"), dropped("fields")));
        assertEquals(
                "1 1-0",
                exec("XJOBDONE q g " + take() + " IFOWNER c", "XADD next 1 f v").text());
    }

    @Test
    void idempotentRepeatGetsItsAnswerFromAFullDisk() {
        final String job = submit("k", "IDMP p 1 FIELDS");
        setFreeDisk(ONLY_FOR_FOLLOW_UPS);
        assertEquals(job, submit("k", "IDMP p 1 FIELDS"));
    }

    @Test
    void withoutRoomForFollowUpsAJobIsOnlyAcknowledged() {
        final String job = submit("k");
        final String id = take();
        submit("waiting");
        setFreeDisk(ONLY_FOR_ACKNOWLEDGMENTS);
        assertProgressIsSkipped(id);
        finish(id, "r");

        assertEquals("unknown", state(job));
        assertEquals(0, pending());
        assertEquals(1, dropped("outcome"));
        assertEquals("1 ready", ask("XJOBCANCEL q key:waiting"));
    }

    @Test
    void exhaustedJobIsRunningWhileItsDeadLetterHasNoRoom() {
        run("XGROUP POLICY q g REDELIVER 60000 MAXDELIVER 1 DEADLETTER q:dead");
        final String job = jobIn("running", "k");
        setFreeDisk(ONLY_FOR_ACKNOWLEDGMENTS);
        run("XNACK q g FAIL IDS 1 " + messageId(job));
        final String pending = ask("XINFO JOBS q g - 1");
        assertTrue(pending.contains("exhausted"), pending);
        assertEquals("running", state(job));
        setFreeDisk(1L << 30);
        assertEquals("dead", state(job));
    }

    @Test
    void outcomesHaveNoReserveShortlyBeforeTheDiskRefusesMessages() {
        final String dead = jobIn("dead", "k");
        jobsIn("done", 8);
        setFreeDisk(ONLY_FOR_FOLLOW_UPS + (60 << 20));
        submit("accepted");
        member.idle(SWEEP_SECONDS);
        assertEquals("0", ask("XLEN q:out"));
        assertEquals("dead", state(dead));
    }
}
