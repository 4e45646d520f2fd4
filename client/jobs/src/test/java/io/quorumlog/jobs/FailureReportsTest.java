package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.quorumlog.jobs.internal.worker.ProgressReporter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a worker sends about a failed attempt, and how it shows that it is alive. */
class FailureReportsTest extends TrackedScriptedTest {
    private static final String PROGRESS = "XJOBPROGRESS mail workers c1 1-0 ";
    private static final String SIGN_OF_LIFE = "XREADGROUP GROUP workers c1 STREAMS";
    private static final JobHandler FAIL = throwing(new IOException());

    private static String detailed(final String start, final int attempts) {
        return "(?s)XNACK mail workers " + start + " STACK [\\w.]+\n\tat .* ATTEMPTS " + attempts
                + " IFOWNER c1 IDS 1 1-0";
    }

    @BeforeEach
    void acceptJobCommands() {
        link.always("XJOB", 1);
    }

    private void deliverTrackedJob() {
        link.once("XREADGROUP .*BLOCK", List.of(List.of("mail", List.of(message()))));
    }

    private List<String> requestsOf(final Worker.Builder builder, final JobHandler handler) {
        final Worker worker = builder.start(handler);
        ScriptedLink.until(() -> !outcomes.isEmpty());
        assertEquals(Worker.State.RUNNING, worker.state());
        worker.close();
        return link.fullRequests("XJOBPROGRESS|XJOBDONE|" + REPORTS);
    }

    @Test
    void aFailureHasItsStackAndTheQueuesAttempts() {
        link.deliver("1-0");
        assertLinesMatch(List.of(detailed("FAIL REASON java.io.IOException", 5)), requestsOf(worker(), FAIL));
    }

    @ParameterizedTest
    @CsvSource({"1,FATAL,1", "3,FAIL DELAY \\d+,3", "8,FAIL DELAY \\d+,5"})
    void aPolicyCanOnlyLowerTheReportedLimit(final int attempts, final String mode, final int reported) {
        jobs.declare("mail", QueueOptions.defaults().attempts(5).lazy());
        link.always("XPENDING mail workers 1-0", List.of(List.of("1-0", "c1", 0, 1)));
        link.deliver("1-0");
        final RetryPolicy policy = RetryPolicy.attempts(attempts).delay(Duration.ofSeconds(1));
        assertLinesMatch(List.of(detailed(mode + " REASON \\S+", reported)), requestsOf(worker().retry(policy), FAIL));
    }

    @Test
    void aPostponementHasNoStack() {
        link.deliver("1-0");
        assertEquals(
                List.of("XNACK mail workers SILENT DELAY 0 IFOWNER c1 IDS 1 1-0"),
                requestsOf(worker(), throwing(JobFailure.postpone(Duration.ZERO))));
    }

    @Test
    void aRefusedReportStopsTheWorkerWithTheNodesError() {
        final String refusal = "ERR the cluster is at feature level 11, but XNACK needs level 12";
        link.always("XNACK", error(refusal));
        link.deliver("1-0");
        assertFails(JobsException.class, refusal, () -> worker().run(FAIL));
        assertEquals(1, link.requests("XNACK").size());
    }

    @Test
    void theLastProgressFollowsTheRequestInFlightAndPrecedesEachRepeatOfTheReport() {
        link.clock = () -> 0;
        final CountDownLatch isInFlight = new CountDownLatch(1);
        final List<Thread> handlers = new CopyOnWriteArrayList<>();
        link.onPipeline = requests -> {
            if (requests.equals(List.of(PROGRESS + 1))) {
                isInFlight.countDown();
                ScriptedLink.until(() -> !link.requests("XNACK").isEmpty()
                        || handlers.stream().anyMatch(FailureReportsTest::awaitsProgress));
            }
        };
        link.once("XNACK", error("TRYAGAIN later"));
        link.always(PROGRESS + 2, error("ERR no"));
        deliverTrackedJob();
        final List<String> requests = requestsOf(worker(), job -> {
            handlers.add(Thread.currentThread());
            job.setProgress("1");
            isInFlight.await();
            job.setProgress("2");
            throw JobFailure.postpone(Duration.ZERO);
        });
        assertLinesMatch(List.of(PROGRESS + 1, PROGRESS + 2, "XNACK .*", PROGRESS + 2, "XNACK .*"), requests);
        assertEquals(List.of(Outcome.POSTPONED), outcomes);
    }

    private static boolean awaitsProgress(final Thread thread) {
        return Stream.of(thread.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("awaitAnswer")
                        && frame.getClassName().equals(ProgressReporter.class.getName()));
    }

    @Test
    void unansweredProgressDoesNotHoldUpAFailureForever() {
        link.once(PROGRESS, (Supplier<Object>) () -> link.await("XNACK"));
        deliverTrackedJob();
        requestsOf(worker(), job -> {
            job.setProgress("1");
            link.await(PROGRESS);
            FAIL.handle(job);
        });
        assertEquals(List.of(Outcome.FAILED), outcomes);
    }

    @Test
    void aPlainJobHasNoLastProgressAndAsksNothing() {
        link.deliver("1-0");
        assertLinesMatch(List.of("(?s)XNACK .* REASON Optional.empty .*"), requestsOf(worker(), job -> {
            job.setProgress("1");
            throw JobFailure.reject(job.lastProgress().toString());
        }));
    }

    @Test
    void aWorkerWithoutAFreeSlotShowsItselfInAllItsQueuesUntilItCloses() {
        link.clock = () -> 0;
        link.always(SIGN_OF_LIFE, error("ERR no"));
        link.deliver("1-0");
        final Worker worker =
                jobs.worker(mail, jobs.queue("bulk")).gracePeriod(Duration.ZERO).start(WAIT);
        link.await("XCLAIM");
        assertEquals(List.of(), link.requests(SIGN_OF_LIFE));
        link.skip(Duration.ofSeconds(10));
        link.await(SIGN_OF_LIFE);
        assertEquals(Worker.State.RUNNING, worker.state());
        worker.close();
        assertEquals(
                List.of(SIGN_OF_LIFE + " mail bulk" + " 18446744073709551615-0".repeat(2)),
                link.requests(SIGN_OF_LIFE));
        assertEquals(Optional.empty(), worker.pool.ledger.nameUnlessClosing());
    }
}
