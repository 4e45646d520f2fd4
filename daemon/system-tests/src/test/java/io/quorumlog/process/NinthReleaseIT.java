package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Release 0.9 beside this version. Its data also has the tracked jobs that {@code use_format_11} in {@code scripts/old-version} writes. */
@Tag("slow")
final class NinthReleaseIT extends SkippedRunsReleaseFixture {
    NinthReleaseIT() {
        super("8ac66fa", Level.VERSION_0_9);
    }

    @Test
    @Tag("core")
    void rollingUpgradeKeepsKeysRulesPoliciesAndTrackedJobs() throws IOException {
        upgradeAndDowngradeInRounds();

        // These jobs have failed below level 12, the second one under a current leader.
        final TrackedKeys jobs = new TrackedKeys(cluster, 2, "jobs");
        List.of("failed1", "failed2", "failed3").forEach(key -> assertEquals(List.of(), jobs.failures(key), key));
    }

    /** Also leaves a tracked job that runs and has progress, one that is scheduled, and one that has failed with a reason. */
    @Override
    void beginRound(final int round) {
        super.beginRound(round);
        if (round == 1) {
            run(
                    2,
                    "XGROUP CREATE jobs ledger 0 MKSTREAM",
                    "XGROUP POLICY jobs ledger REDELIVER 600000 MAXDELIVER 3 DEADLETTER jobs:dead",
                    "XCFGSET jobs:scheduled SCHEDULE job-at jobs REPLACEBY job-key",
                    "XCFGSET jobs JOBS ledger jobs:scheduled jobs:outcomes");
        }
        final TrackedKeys jobs = new TrackedKeys(cluster, 2, "jobs");
        assertEquals(1L, element(jobs.call("XJOBADD", "job" + round + " FIELDS f v"), 0));
        assertEquals(1L, element(jobs.call("XJOBADD", "later AT +1h FIELDS f v"), 0));
        assertEquals(
                1L, jobs.call("XJOBPROGRESS", "ledger worker " + jobs.read().get(0) + " half"));

        assertEquals(1L, element(jobs.call("XJOBADD", "failed" + round + " FIELDS f v"), 0));
        final Object failed = jobs.read().get(0);
        assertEquals(1L, jobs.call("XJOBPROGRESS", "ledger worker " + failed + " half"));
        assertEquals(1L, jobs.call("XNACK", "ledger FATAL REASON never IDS 1 " + failed));
    }

    @Override
    void finishRound(final int round) {
        super.finishRound(round);
        final TrackedKeys jobs = new TrackedKeys(cluster, 2, "jobs");
        final String key = "job" + round;
        assertEquals("half", jobs.get("key:" + key, "progress"));
        jobs.assertIsHeld(key);
        assertEquals(1L, jobs.call("XJOBDONE", "ledger " + jobs.messageId(key) + " IFOWNER worker RESULT " + round));
        assertEquals(List.of(1L, "scheduled"), jobs.call("XJOBCANCEL", "key:later"));
        for (int finished = 1; finished <= round; finished++) {
            assertHolds(jobs.get("key:job" + finished, "message"), "job-result, " + finished);
            assertHolds(jobs.get("key:failed" + finished, "message"), "dead-letter-reason, never");
        }
    }

    @Override
    void assertArchivedDataContinues(final ProcessCluster nodes) {
        super.assertArchivedDataContinues(nodes);
        for (final String queue : List.of("orders:jobs", "returns:jobs")) {
            final TrackedKeys jobs = new TrackedKeys(nodes, 1, queue);
            assertStatesAndResultsAreKept(jobs);
            assertUnfinishedJobsHoldTheirKeys(jobs);
            assertHolds(call(nodes, 1, "XPENDING " + queue + ":dead on-dead:ledger - + 9"), jobs.messageId("dead"));
            if (nodes.figure(1, "level") > releasedLevel) {
                assertHistoryBeginsWithTheNextFailure(jobs);
            }
            assertJobsRunToTheirEnd(jobs);
        }
    }

    private static void assertStatesAndResultsAreKept(final TrackedKeys jobs) {
        for (final String state : List.of(
                "scheduled", "ready", "running", "retrying", "done", "dead", "canceled", "unknown", "untracked")) {
            assertEquals(state, jobs.get("key:" + state, "state"));
        }
        assertEquals("40%", jobs.get("key:running", "progress"));
        assertEquals(1L, jobs.get("key:retrying", "attempts"));
        assertEquals(4102444800001L, jobs.get("key:scheduled", "next-run"));
        assertHolds(jobs.get("key:done", "message"), "job-result, gr");
        assertHolds(jobs.get("key:dropped", "message"), "job-result-dropped, 70000");
        assertHolds(jobs.get("key:dead", "message"), "dead-letter-reason, never");

        // These keys name a later job, so only an ID finds the earlier one.
        assertEquals("done", jobs.get(jobs.firstId("reused", "done"), "state"));
        assertEquals("running", jobs.get(jobs.firstId("twice", "running"), "state"));
    }

    private static void assertUnfinishedJobsHoldTheirKeys(final TrackedKeys jobs) {
        List.of("scheduled", "ready", "running", "retrying", "requeued", "reused", "twice")
                .forEach(jobs::assertIsHeld);
        for (final String key : List.of("done", "canceled", "unknown")) {
            assertEquals(1L, element(jobs.call("XJOBADD", key + " AT +1h FIELDS f v"), 0), key);
        }
    }

    private static void assertHistoryBeginsWithTheNextFailure(final TrackedKeys jobs) {
        List.of("retrying", "dead", "done").forEach(key -> assertEquals(List.of(), jobs.failures(key), key));
        final String report = "ledger FAIL DELAY 0 REASON late STACK Late IDS 1 " + jobs.messageId("running");
        assertEquals(1L, jobs.call("XNACK", report));
        assertHolds(jobs.failures("running"), "attempt, 1, worker, ann, ended, ");
        assertHolds(jobs.failures("running"), "error, late, stack, Late");
        assertEquals("40%", jobs.get("key:running", "last-progress"));
    }

    private static void assertJobsRunToTheirEnd(final TrackedKeys jobs) {
        final List<String> keys = List.of("scheduled", "retrying", "dead", "ready", "requeued", "running");
        final List<String> ids = keys.stream().map(jobs::id).toList();
        for (final String state : List.of("scheduled", "retrying", "dead")) {
            assertEquals(List.of(1L, state), jobs.call("XJOBRETRY", "key:" + state));
        }
        untilTrue("all jobs to run", () -> {
            jobs.read();
            return ids.stream().allMatch(id -> jobs.get(id, "state").equals("running"));
        });
        keys.forEach(key -> assertEquals(1L, jobs.call("XJOBDONE", "ledger " + jobs.messageId(key)), key));
        ids.forEach(id -> assertEquals("done", jobs.get(id, "state"), id));
    }

    @Test
    void cliOfTheReleaseManagesTrackedJobsAtTheNewestLevel() throws IOException {
        other.startAll();
        other.awaitLevel(Level.NEWEST);
        manageTrackedJobs(released);
    }

    @Test
    void currentCliManagesTrackedJobsOnANodeOfTheRelease() throws IOException {
        other.giveVersion(1, released);
        other.startAll();
        other.awaitLevel(releasedLevel);
        manageTrackedJobs(Version.TODAY);
    }

    private void manageTrackedJobs(final Version cli) throws IOException {
        final String commands = """
                queue create mail --tracked --keep-results 2h
                xjobadd mail first at +1h fields to ada
                xjobadd mail second at +1h fields to bob
                queue run mail --key first
                queue cancel mail --key second
                queue jobs mail --state canceled --json
                """;
        final List<String> arguments = List.of("--servers", other.servers(), "--timeout", "60");
        ToolRun.run(other, cli.script("client", arguments), commands).expect(0, "\"key\":\"second\"");

        final TrackedKeys jobs = new TrackedKeys(other, 1, "mail");
        untilTrue(
                "the first job to be ready",
                () -> jobs.get("key:first", "state").equals("ready"));
        assertEquals("canceled", jobs.get("key:second", "state"));
    }
}
