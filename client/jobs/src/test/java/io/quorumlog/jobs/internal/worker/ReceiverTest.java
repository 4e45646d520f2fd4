package io.quorumlog.jobs.internal.worker;

import static io.quorumlog.jobs.ScriptedLink.LOST_REPLY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.JobFailure;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.Outcome;
import io.quorumlog.jobs.ScriptedLink;
import io.quorumlog.jobs.ScriptedTest;
import io.quorumlog.jobs.Worker;
import io.quorumlog.jobs.internal.connection.Link;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A worker's reads, reports and renewals. */
class ReceiverTest extends ScriptedTest {
    @Test
    void aSuccessIsAcknowledged() {
        assertEquals(List.of("XACK mail workers 1-0"), reportsOf(job -> {}));
        assertEquals(List.of("XGROUP DELCONSUMER mail workers c1"), link.requests("XGROUP"));
    }

    @Test
    void underALimitOnlyTheOwnerAcknowledges() {
        link.policy(List.of("maxpending", 5, "redeliver", 60_000));
        assertEquals(List.of("XACK mail workers IFOWNER c1 1-0"), reportsOf(job -> {}));
    }

    static List<Arguments> failures() {
        return List.of(
                arguments(new Exception("boom"), "FAIL REASON java.lang.Exception: boom"),
                arguments(JobFailure.retryIn(Duration.ofMillis(1500), "busy"), "FAIL DELAY 1500 REASON busy"),
                arguments(JobFailure.retryIn(Duration.ofMillis(-1), "busy"), "FAIL DELAY 0 REASON busy"),
                arguments(JobFailure.postpone(Duration.ofMillis(2250)), "SILENT DELAY 2250"),
                arguments(JobFailure.reject("never"), "FATAL REASON never"));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void aFailureIsNotAcknowledged(final Exception error, final String words) {
        assertEquals(List.of("XNACK mail workers " + words + " IFOWNER c1 IDS 1 1-0"), reportsOf(throwing(error)));
    }

    @Test
    void followUpsShareATransactionWithTheAcknowledgment() {
        link.always("MULTI", new Reply.Failure("CONFLICT not the owner"));
        link.once("MULTI", LOST_REPLY);
        final String transaction =
                "MULTI XACK mail workers IFOWNER c1 1-0; XADD mail:scheduled NOMKSTREAM NOKEY * to ada job-at +1s500ms";
        assertEquals(
                List.of(transaction, transaction),
                reportsOf(job -> job.followUpIn("mail", Duration.ofMillis(1500), FIELDS)));
        assertEquals(List.of(Outcome.UNKNOWN), outcomes);
    }

    @Test
    void aLostJobIsCanceledAndNotReported() {
        link.always("XCLAIM", List.of());
        assertEquals(List.of(), reportsOf(WAIT));
        assertEquals(List.of("XCLAIM mail workers c1 0 1-0 JUSTID IFOWNER c1"), link.requests("XCLAIM"));
        assertEquals(List.of(Outcome.LOST), outcomes);
    }

    @Test
    void aReportWithoutAReplyIsRepeatedAndRetiresTheName() {
        link.once("XNACK", LOST_REPLY);
        link.deliver("1-0");
        worker().start(throwing(JobFailure.reject("never")));
        link.await("XREADGROUP GROUP workers c2");
        jobs.close();
        final String report = "XNACK mail workers FATAL REASON never IFOWNER c1 IDS 1 1-0";
        assertEquals(List.of(report, report), link.requests(REPORTS));
    }

    @Test
    void afterALostReadOnlyUnknownJobsAreReleased() {
        link.once("XPENDING", List.of(List.of("1-0"), List.of("2-0")));
        link.once("XREADGROUP .*BLOCK", LOST_REPLY);
        link.deliver("1-0");
        worker().concurrency(2).start(WAIT);
        assertEquals(
                "XREADGROUP GROUP workers c2 MAXCOUNT 1 BLOCK 200 SKIPISOLATED STREAMS mail >",
                link.await("XREADGROUP GROUP workers c2 MAXCOUNT"));
        assertEquals(List.of("XNACK mail workers SILENT IFOWNER c1 IDS 1 2-0"), link.requests(REPORTS));
        assertEquals(List.of(), link.requests("XGROUP"));
    }

    @Test
    void aFullClusterDelaysAReportButNotTheReads() {
        link.always("XACK", new Reply.Failure("OOM the table is full"));
        link.deliver("1-0");
        final Worker worker = worker().start(job -> {});
        ScriptedLink.until(() -> worker.state() == Worker.State.WAITING);
        link.awaitMore("XREADGROUP", 3);
        link.always("XACK", 1);
        worker.close();
        assertEquals(Worker.State.STOPPED, worker.state());
    }

    @Test
    void closingReleasesAJobThatStops() {
        link.deliver("1-0");
        worker().start(WAIT);
        link.await("XCLAIM");
        jobs.close();
        assertEquals(List.of("XNACK mail workers SILENT IFOWNER c1 IDS 1 1-0"), link.requests(REPORTS));
    }

    @Test
    void runEndsWithTheKindOfItsCause() {
        link.always("XREADGROUP", new Reply.Failure("NOGROUP no such group"));
        final Worker.Builder worker = worker();
        assertEquals(
                JobsException.Kind.MISSING,
                assertThrows(JobsException.class, () -> worker.run(WAIT)).kind());
    }

    @Test
    void aProcessRunsOneIsolatedJobAtATime() {
        link.once("XREADGROUP .* ISOLATED", ScriptedLink.delivery("mail", "1-0"));
        final Worker first = worker().concurrency(2).start(WAIT);
        link.await("XREADGROUP .* MAXCOUNT 1 BLOCK 100 ");
        worker().start(WAIT);
        link.await("XREADGROUP GROUP workers c2 MAXCOUNT 1 BLOCK 200 SKIPISOLATED STREAMS mail >");
        assertEquals(List.of("XREADGROUP GROUP workers c1 ISOLATED STREAMS mail >"), link.requests(".* ISOLATED"));
        first.close();
        link.await("XREADGROUP GROUP workers c2 ISOLATED");
    }

    @Test
    void anIdleWorkerAsksForAnIsolatedJobOncePerSecond() {
        final long startNs = System.nanoTime();
        worker().start(WAIT);
        link.awaitMore("XREADGROUP", 20);
        assertTrue(
                link.requests(".* ISOLATED").size() <= 2 + Link.since(startNs).toSeconds());
    }
}
