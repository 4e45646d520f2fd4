package io.quorumlog.jobs;

import static io.quorumlog.jobs.ScriptedLink.LOST_REPLY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.values.RunState;
import io.quorumlog.jobs.internal.worker.HeldJob;
import io.quorumlog.jobs.internal.worker.ProgressReporter;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrackedWorkerTest extends TrackedScriptedTest {
    private static final String DONE = "XJOBDONE mail workers 1-0";
    private static final String PROGRESS = "XJOBPROGRESS mail workers c1 1-0 ";

    @BeforeEach
    void deliverTrackedJob() {
        link.always("XJOB", 1);
        link.once("XREADGROUP", List.of(List.of("mail", List.of(message("job-serial", "forwarded")))));
    }

    private List<String> finish(final JobHandler handler) {
        return finish(Outcome.DONE, handler);
    }

    private List<String> finish(final Outcome outcome, final JobHandler handler) {
        final Worker worker = worker().start(handler);
        ScriptedLink.until(() -> !outcomes.isEmpty() && !worker.pool.ledger.any(job -> true));
        assertEquals(List.of(outcome), outcomes);
        assertNotEquals(Worker.State.FAILED, worker.state());
        return link.requests("XJOBDONE|" + REPORTS);
    }

    @Test
    void aLostReportIsRepeatedWithItsResultAndZeroEndsIt() {
        link.policy(List.of("maxpending", 1, "redeliver", 60_000));
        link.once(DONE, 0);
        link.once(DONE, LOST_REPLY);
        final List<String> reports =
                finish(Outcome.UNKNOWN, job -> job.setResult(job.id() + " " + job.text("job-serial")));
        assertEquals(Collections.nCopies(2, DONE + " IFOWNER c1 RESULT 7000:k forwarded"), reports);
    }

    @ParameterizedTest
    @CsvSource({"XJOBDONE .* DROPPED 2,false", "MULTI XJOBDONE .* IFOWNER c1 DROPPED 2; XADD .*,true"})
    void aRefusedReportStillFinishesTheJob(final String repeat, final boolean hasFollowUp) {
        link.always(".* RESULT", error("TOOBIG no"));
        final List<String> reports = finish(job -> {
            job.setResult("ä");
            if (hasFollowUp) {
                job.followUp("mail", FIELDS);
            }
        });
        assertLinesMatch(List.of(".* RESULT ä.*", repeat), reports);
    }

    @Test
    void copiesOfAJobAreReportedSeparatelyInBoundedPipelines() {
        final List<Object> copies = IntStream.rangeClosed(2, 10)
                .<Object>mapToObj(i -> List.of(i + "-0", MESSAGE))
                .toList();
        link.once("XREADGROUP", List.of(List.of("mail", copies)));
        link.always(
                "XCLAIM", IntStream.rangeClosed(1, 10).mapToObj(i -> i + "-0").toList());
        final List<Integer> sizes = new CopyOnWriteArrayList<>();
        final AtomicBoolean haveAllEnded = new AtomicBoolean();
        link.onPipeline = requests -> {
            if (requests.get(0).startsWith("XJOBDONE")) {
                ScriptedLink.until(haveAllEnded::get);
                sizes.add(requests.size());
            }
        };
        final Worker worker = worker().concurrency(10).start(job -> job.setResult("x".repeat(64 * 1024)));
        ScriptedLink.until(() -> worker.pool.ledger.select(HeldJob::hasReports).size() == 10);
        haveAllEnded.set(true);
        ScriptedLink.until(() -> link.requests("XJOBDONE .* RESULT").size() == 10);
        assertTrue(Collections.max(sizes) <= 4, sizes::toString);
    }

    @Test
    void theLatestProgressIsSentOncePerSecondUntilItIsStored() {
        link.once(PROGRESS + 3, LOST_REPLY);
        final long startNs = System.nanoTime();
        finish(job -> {
            link.once(PROGRESS + 1, (Supplier<Object>) () -> {
                List.of("2", "3", "ä".repeat(129)).forEach(job::setProgress);
                return 1;
            });
            job.setProgress("1");
            ScriptedLink.until(() -> link.requests(PROGRESS).size() == 3);
        });
        assertEquals(List.of(PROGRESS + 1, PROGRESS + 3, PROGRESS + 3), link.requests(PROGRESS));
        assertTrue(Link.since(startNs).toSeconds() >= 2);
    }

    @Test
    void progressThatFoundNoRoomIsSentAgain() {
        link.once(PROGRESS, 0);
        finish(job -> {
            job.setProgress("1");
            ScriptedLink.until(() -> link.requests(PROGRESS + 1).size() == 2);
        });
    }

    @Test
    void unansweredProgressDelaysNoRenewalOrReport() {
        link.once(PROGRESS, (Supplier<Object>) () -> link.await(DONE));
        assertEquals(List.of(DONE), finish(job -> {
            job.setProgress("1");
            link.await(PROGRESS);
            link.awaitMore("XCLAIM mail workers c1 0 1-0", 1);
        }));
    }

    @Test
    void progressIsSentAgainAfterARedelivery() {
        link.policy(List.of("redeliver", 60_000));
        worker().concurrency(2).start(job -> {
            job.setProgress("1");
            WAIT.handle(job);
        });
        link.await(PROGRESS);
        link.once("XREADGROUP", List.of(List.of("mail", List.of(message()))));
        ScriptedLink.until(() -> link.requests(PROGRESS + 1).size() == 2);
    }

    @ParameterizedTest
    @CsvSource({"LOST", "REDELIVERED"})
    void aRunThatHasLostItsJobSendsNoProgress(final HeldJob.Ownership ownership) {
        final ProgressReporter reporter = new ProgressReporter(link, worker().start(WAIT).policies);
        for (final HeldJob.Ownership each : List.of(ownership, HeldJob.Ownership.OWNED)) {
            final HeldJob held = new HeldJob(new HeldJob.Id("mail", "1-0"), ID, Map.of(), "c1");
            final Job job = new RunState("mail", ID, Map.of(), () -> 1).job;
            reporter.watch(held, job);
            job.setProgress(each.name());
            held.ownership = each;
        }
        reporter.step();
        assertEquals(List.of(PROGRESS + "OWNED"), link.requests(PROGRESS));
    }
}
