package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static io.quorumlog.process.Requests.assertHolds;
import static io.quorumlog.process.Requests.call;
import static io.quorumlog.process.Requests.element;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;

/** Continues the tracked jobs that {@code use_tracked_jobs} in {@code scripts/old-version} has stored on a sole member. */
final class StoredJobs {
    private StoredJobs() {}

    static void assertJobsContinue(ProcessCluster nodes, String queue, boolean hasFailureRecords) {
        TrackedKeys jobs = new TrackedKeys(nodes, 1, queue);
        assertStatesAndResultsAreKept(jobs);
        assertUnfinishedJobsHoldTheirKeys(jobs);
        assertHolds(call(nodes, 1, "XPENDING " + queue + ":dead on-dead:ledger - + 9"), jobs.messageId("dead"));
        if (hasFailureRecords) {
            assertHolds(jobs.failures("retrying"), "error, later");
            assertHolds(jobs.failures("dead"), "error, never");
        } else {
            List.of("retrying", "dead", "done").forEach(key -> assertEquals(List.of(), jobs.failures(key), key));
        }
        assertNextFailureIsRecorded(jobs);
        assertJobsRunToTheirEnd(jobs);
    }

    private static void assertStatesAndResultsAreKept(TrackedKeys jobs) {
        for (String state : List.of(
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

    private static void assertUnfinishedJobsHoldTheirKeys(TrackedKeys jobs) {
        List.of("scheduled", "ready", "running", "retrying", "requeued", "reused", "twice")
                .forEach(jobs::assertIsHeld);
        for (String key : List.of("done", "canceled", "unknown")) {
            assertEquals(1L, element(jobs.call("XJOBADD", key + " AT +1h FIELDS f v"), 0), key);
        }
    }

    private static void assertNextFailureIsRecorded(TrackedKeys jobs) {
        String report = "ledger FAIL DELAY 0 REASON late STACK Late IDS 1 " + jobs.messageId("running");
        assertEquals(1L, jobs.call("XNACK", report));
        assertHolds(jobs.failures("running"), "attempt, 1, worker, ann, ended, ");
        assertHolds(jobs.failures("running"), "error, late, stack, Late");
        assertEquals("40%", jobs.get("key:running", "last-progress"));
    }

    private static void assertJobsRunToTheirEnd(TrackedKeys jobs) {
        List<String> keys = List.of("scheduled", "retrying", "dead", "ready", "requeued", "running");
        List<String> ids = keys.stream().map(jobs::id).toList();
        for (String state : List.of("scheduled", "retrying", "dead")) {
            assertEquals(List.of(1L, state), jobs.call("XJOBRETRY", "key:" + state));
        }
        untilTrue("all jobs to run", () -> {
            jobs.read();
            return ids.stream().allMatch(id -> jobs.get(id, "state").equals("running"));
        });
        keys.forEach(key -> assertEquals(1L, jobs.call("XJOBDONE", "ledger " + jobs.messageId(key)), key));
        ids.forEach(id -> assertEquals("done", jobs.get(id, "state"), id));
    }
}
