package io.quorumlog.jobs;

import static io.quorumlog.jobs.ScriptedLink.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.worker.DeadLetterGroups;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Handlers that ignore their time limit, or outlast closing. */
final class StuckHandlersTest extends RetryingTest {
    private static final Duration LIMIT = Duration.ofHours(1);
    private static final String HUNG = "REASON the time limit is over: the handler has not stopped IFOWNER";

    /** Its value is what the stuck handler does next. */
    private final CompletableFuture<JobHandler> rest = new CompletableFuture<>();

    private final AtomicInteger starts = new AtomicInteger();

    @AfterEach
    void endHandler() {
        rest.complete(job -> {});
    }

    private void stick(final Job job) throws Exception {
        starts.incrementAndGet();
        rest.join().handle(job);
    }

    private Worker startStuck(final Worker.Builder builder) {
        link.deliver("1-0");
        final Worker worker = builder.timeLimit(LIMIT).start(this::stick);
        until(() -> starts.get() == 1);
        return worker;
    }

    private void hang() {
        link.skip(LIMIT.plusSeconds(6));
        until(() -> logged("ignores its time limit") == 1);
    }

    private void useLongTimeouts() {
        link.policy(List.of("deadletter", "mail:dead", "redeliver", 600_000, "backoff", 6_000_000));
    }

    @ParameterizedTest
    @CsvSource({"1,FATAL", "2,FAIL DELAY 7"})
    void aHungJobFailsThroughItsPolicy(final int attempts, final String report) {
        final RetryPolicy policy =
                RetryPolicy.attempts(attempts).delay(Duration.ofMillis(7)).jitter(0);
        final Worker worker = startStuck(worker().retry(policy));
        hang();
        assertReport(report + " " + HUNG);
        until(() -> !outcomes.isEmpty());
        assertEquals(List.of(Outcome.FAILED), outcomes);
        assertEquals(Worker.State.UNHEALTHY, worker.state());
        assertEquals(1, logged("attempt 1 of job 1-0 of 'mail' has failed: .*has not stopped"));
        assertFinds(
                "stick",
                List.of(assertInstanceOf(TimeoutException.class, traces.get(0)).getStackTrace()));
    }

    @Tag("slow")
    @Test
    void aHungJobIsRenewedForTheTimeoutOfItsAttemptAndMayStillSucceed() {
        useLongTimeouts();
        setAttempt(2);
        startStuck(worker());
        hang();
        link.await("XPENDING");
        link.awaitMore("XCLAIM", 1);
        link.skip(Duration.ofMinutes(15));
        link.awaitMore("XCLAIM", 2);
        rest.complete(job -> {});
        until(() -> !outcomes.isEmpty());
        assertEquals(List.of(Outcome.DONE), outcomes);
        assertEquals(List.of("XACK mail workers 1-0"), link.requests(REPORTS));
    }

    @ParameterizedTest
    @CsvSource({"true,1", "false,0"})
    void afterTheFailureOnlyASuccessIsReportedAndTheListenerIsNotCalledAgain(
            final boolean returns, final int acknowledgments) {
        final Worker worker = startStuck(worker());
        hang();
        until(() -> !outcomes.isEmpty());
        rest.complete(returns ? job -> {} : FAIL);
        worker.close();
        assertEquals(acknowledgments, link.requests("XACK").size());
        assertEquals(1, link.requests("XNACK").size());
        assertEquals(List.of(Outcome.FAILED), outcomes);
    }

    @Test
    void anotherDeliveryFailsWithoutASecondRun() {
        startStuck(worker().concurrency(2));
        hang();
        until(() -> !outcomes.isEmpty());
        link.deliver("1-0");
        until(() -> link.requests("XNACK .*" + HUNG).size() == 2 && logged("delivered again") == 1);
        assertEquals(1, starts.get());
        assertEquals(List.of(Outcome.FAILED), outcomes);
    }

    @Test
    void aHungOnDeadIsGivenUpAtItsLastCall() {
        setAttempt(DeadLetterGroups.MAX_CALLS);
        deliverLetter("to ada");
        worker().onDead(this::stick).start(FAIL);
        until(() -> starts.get() == 1);
        hang();
        assertReport("XACK mail:dead on-dead:workers 1-0");
    }

    @Test
    void failWhenHungReportsItsJobsBeforeRunThrows() {
        useLongTimeouts();
        link.deliver("1-0");
        final Worker.Builder worker = worker().timeLimit(LIMIT).failWhenHung();
        assertThrows(
                JobsException.class,
                () -> worker.run(job -> {
                    link.skip(LIMIT.plusSeconds(6));
                    stick(job);
                }));
        assertFinds(HUNG, link.requests(REPORTS));
        assertEquals(List.of(Outcome.FAILED), outcomes);
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"true,XACK mail workers 1-0,DONE", "false," + RELEASED + ",POSTPONED"})
    void aJobIsRenewedAndReportedAfterItsClientHasClosed(
            final boolean returns, final String report, final Outcome outcome) {
        link.onPipeline = requests -> link.requireUsable();
        final Worker worker = startStuck(worker());
        jobs.close();
        assertThrows(JobsException.class, jobs::ping);
        link.awaitMore("XCLAIM", 3);
        assertEquals(List.of(), link.requests("XGROUP"));
        // The handler's own thread is interrupted, which would end its request.
        rest.complete(returns ? job -> CompletableFuture.runAsync(job::attempt).join() : FAIL);
        link.await("XGROUP DELCONSUMER");
        until(() -> !outcomes.isEmpty() && !mayWorkerSend());
        assertEquals(List.of(report), link.requests(REPORTS));
        assertEquals(List.of(outcome), outcomes);
        assertEquals(Worker.State.STOPPED, worker.state());
    }

    @Tag("slow")
    @Test
    void afterClosingTheTimeLimitStillAppliesAndEndsTheWorker() {
        startStuck(worker());
        jobs.close();
        assertTrue(mayWorkerSend());
        hang();
        assertReport("FAIL " + HUNG);
        until(() -> !outcomes.isEmpty() && !mayWorkerSend());
        assertEquals(1, link.requests("XGROUP DELCONSUMER").size());
    }

    @Tag("slow")
    @Test
    void awaitLastReportsWaitsForAReportButNotForAHandler() {
        link.always("XACK", (Supplier<Object>) () -> {
            LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
            return 1;
        });
        startStuck(worker());
        jobs.close();
        Jobs.awaitLastReports();
        assertEquals(List.of(), outcomes);
        rest.complete(job -> {});
        link.await("XACK");
        Jobs.awaitLastReports();
        assertEquals(List.of(Outcome.DONE), outcomes);
    }

    @Tag("slow")
    @Test
    void inAnOutageAllWorkersShareTheTimeOfAwaitLastReports() {
        link.always("XACK", ScriptedLink.LOST_REPLY);
        for (int count = 1; count <= 4; count++) {
            final int started = count;
            link.deliver("1-0");
            worker().start(this::stick);
            until(() -> starts.get() == started);
        }
        jobs.close();
        rest.complete(job -> {});
        link.await("XACK");
        final long startNs = System.nanoTime();
        Jobs.awaitLastReports();
        final Duration waited = Link.since(startNs);
        link.always("XACK", 1);
        until(() -> !mayWorkerSend());
        assertTrue(waited.toSeconds() >= 2 && waited.toSeconds() < 8, waited::toString);
    }

    private boolean mayWorkerSend() {
        try {
            link.runForWorker(link::requireUsable);
            return true;
        } catch (JobsException e) {
            return false;
        }
    }
}
