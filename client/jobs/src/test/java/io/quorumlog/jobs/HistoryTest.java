package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The calls that read failures and workers, and those for a recurring job. */
class HistoryTest extends TrackedScriptedTest {
    private static final String RUN_NOW = "XJOBRETRY mail scheduled:5-0 NOW";

    @BeforeEach
    void addRule() {
        link.always("XJOBGET mail (FULL )?key:r", List.of(List.of("state", "untracked")));
        link.always("XINFO SCHEDULED mail:scheduled KEY r", List.of(List.of("5-0", 9000)));
        final List<Object> message = List.of("5-0", List.of("job-at", "every 1h", "job-key", "r"));
        link.always(
                "XJOBGET mail FULL scheduled:5-0",
                List.of(List.of(
                        "state", "scheduled", "position", "scheduled:5-0", "next-run", 9000, "message", message)));
    }

    @Test
    void failuresAreReadFromTheGroupThatTracksJobs() {
        link.always("XINFO CONFIG mail$", List.of("jobs-group", "main"));
        link.always(
                "XINFO FAILURES mail main 7000:k",
                List.of(
                        List.of("attempt", 1, "worker", "a", "ended", 5, "timed-out", 1),
                        List.of(
                                "attempt",
                                2,
                                "worker",
                                "b",
                                "started",
                                6,
                                "ended",
                                7,
                                "timed-out",
                                0,
                                "error",
                                "no",
                                "stack",
                                "E\nat")));
        assertEquals(
                List.of(
                        new FailedAttempt(
                                1,
                                "a",
                                Optional.empty(),
                                Instant.ofEpochMilli(5),
                                true,
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty()),
                        new FailedAttempt(
                                2,
                                "b",
                                Optional.of(Instant.ofEpochMilli(6)),
                                Instant.ofEpochMilli(7),
                                false,
                                Optional.of("no"),
                                Optional.of("E"),
                                Optional.of("E\nat"))),
                jobs.queue("mail", "audit").failures(ID));
    }

    @Test
    void onlyRecentlySeenConsumersAreWorkers() {
        link.always(
                "XINFO CONSUMERS mail workers",
                List.of(
                        List.of("name", "c", "pending", 0, "idle", 29_999),
                        List.of("name", "b", "pending", 1, "idle", 30_000),
                        List.of("name", "a", "pending", 2, "idle", 0)));
        assertEquals(List.of(new WorkerInfo("a", 2), new WorkerInfo("c", 0)), mail.workers());
    }

    @Test
    void aRuleIsFoundAlthoughItIsRegisteredAgainMeanwhile() {
        link.once("XJOBGET mail FULL scheduled:5-0", List.of(List.of("state", "unknown")));
        assertEquals(
                Optional.of(Instant.ofEpochMilli(9000)), mail.job("r").status().nextRun());
        link.always(RUN_NOW, List.of(1, "scheduled"));
        link.once(RUN_NOW, List.of(0, "unknown"));
        assertEquals(JobHandle.Retrial.RETRIED, mail.job("r").retry());
    }

    @Test
    void aRunWithoutAReplyIsNotRepeated() {
        link.always(RUN_NOW, ScriptedLink.LOST_REPLY);
        assertEquals(JobHandle.Retrial.UNKNOWN, mail.job("r").retry());
        assertEquals(List.of(RUN_NOW), link.requests("XJOBRETRY"));
    }

    @Test
    void aUserWhoMayNotReadTheScheduleGetsTheErrorsOfAnUntrackedKey() {
        link.always("XINFO SCHEDULED", error("NOPERM no"));
        assertEquals(
                JobsException.Kind.OTHER,
                assertFails(JobsException.class, "grant read=mail:scheduled", mail.job("r")::status)
                        .kind());
        assertEquals(
                "untracked",
                assertThrows(JobRefusedException.class, mail.job("r")::retry).reason());
    }
}
