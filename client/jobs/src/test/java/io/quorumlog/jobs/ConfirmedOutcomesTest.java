package io.quorumlog.jobs;

import static io.quorumlog.jobs.ScriptedLink.LOST_REPLY;
import static io.quorumlog.jobs.ScriptedLink.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.internal.connection.Moment;
import io.quorumlog.jobs.internal.worker.HeldJob;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A worker starts only the deliveries that it owns, and announces only what the cluster has confirmed. */
final class ConfirmedOutcomesTest extends RetryingTest {
    private static final Reply OUTAGE = new Reply.Failure("NOLEADER none");
    private static final JobHandler RETURN_WHEN_CANCELED = ScriptedTest::ignoreCancellation;

    private final List<String> started = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeliveryThatMayHaveExpiredStartsOnlyAfterARenewal(final boolean isOwned) {
        link.always("XCLAIM", isOwned ? List.of("1-0") : List.of());
        link.once("XREADGROUP", (Supplier<Object>) () -> {
            link.moment = new Moment(0, 150);
            return ScriptedLink.delivery("mail", "1-0");
        });
        worker().start(job -> started.add("renewed " + !link.requests("XCLAIM").isEmpty()));
        until(() -> link.requests("XREADGROUP").size() > 2);
        assertEquals(isOwned ? List.of("renewed true") : List.of(), started);
    }

    static List<JobHandler> handlers() {
        return List.of(
                job -> {}, FAIL, throwing(JobFailure.postpone(Duration.ZERO)), throwing(JobFailure.reject("never")));
    }

    @ParameterizedTest
    @MethodSource("handlers")
    void aReportWithoutEffectIsLost(final JobHandler handler) {
        link.always("XACK|XNACK", 0);
        reportsOf(handler);
        assertEquals(List.of(Outcome.LOST), outcomes);
        assertEquals(0, logged("attempt 1"));
    }

    @Test
    void aFailureUnderAPolicyIsLostIfTheJobIsNoLongerPending() {
        setAttempt(0);
        link.deliver("1-0");
        worker().retry(after(5)).start(FAIL);
        until(() -> !outcomes.isEmpty());
        assertEquals(List.of(Outcome.LOST), outcomes);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aLostJobsLateSuccessCountsOnlyIfTheClusterSaysSo(final int reply) {
        link.always("XCLAIM", List.of());
        link.always("XACK", reply);
        reportsOf(RETURN_WHEN_CANCELED);
        assertEquals(List.of(reply == 1 ? Outcome.DONE : Outcome.LOST), outcomes);
        assertEquals(List.of((long) reply, 1L - reply), List.of(logged("counts as done"), logged("no longer this")));
    }

    @Test
    void aRepeatWithoutEffectProvesNothing() {
        link.always("XCLAIM", List.of());
        link.always("XACK", 0);
        link.once("XACK", LOST_REPLY);
        reportsOf(RETURN_WHEN_CANCELED);
        assertEquals(List.of(Outcome.UNKNOWN), outcomes);
        assertEquals(List.of(0L, 1L), List.of(logged("counts as done"), logged("has not confirmed its result")));
    }

    @Test
    void eachJobOfABatchGetsItsOwnAnswer() {
        final Map<String, Outcome> byId = new ConcurrentHashMap<>();
        final List<Object> messages = List.of(List.of("1-0", List.of("a", "b")), List.of("2-0", List.of("a", "b")));
        link.once("XREADGROUP", List.of(List.of("mail", messages)));
        link.always("XACK", OUTAGE);
        final Worker worker = worker().concurrency(2)
                .onResult(result -> byId.put(result.job().id(), result.outcome()))
                .start(job -> {});
        until(() -> worker.pool.ledger.select(HeldJob::hasReports).size() == 2);
        link.always("XACK mail workers 1-0", 1);
        link.always("XACK mail workers 2-0", 0);
        until(() -> byId.size() == 2);
        assertEquals(Map.of("1-0", Outcome.DONE, "2-0", Outcome.LOST), byId);
    }

    @Test
    void theNextReadOverlapsTheReportAndAListenerCanStopAfterOneJob() {
        final CompletableFuture<Worker> worker = new CompletableFuture<>();
        final List<Thread> threads = new CopyOnWriteArrayList<>();
        link.deliver("2-0");
        link.deliver("1-0");
        link.always("XACK", (Supplier<Object>) () -> {
            until(() -> worker.join().pool.ledger.has(HeldJob.State.READY));
            return 1;
        });
        worker.complete(worker().gracePeriod(Duration.ofMinutes(1))
                .onResult(result -> {
                    threads.add(Thread.currentThread());
                    worker.join().close();
                })
                .start(job -> threads.add(Thread.currentThread())));
        until(worker.join()::hasEnded);
        assertEquals(2, threads.size());
        assertSame(threads.get(0), threads.get(1));
        assertEquals("XNACK mail workers SILENT IFOWNER c1 IDS 1 2-0", link.await("XNACK"));
    }

    @Test
    void aReportThatAFullClusterRefusesFreesItsSlot() {
        link.always("XACK", new Reply.Failure("OOM the table is full"));
        link.deliver("2-0");
        link.deliver("1-0");
        worker().start(job -> started.add(job.id()));
        until(() -> started.size() == 2);
        assertEquals(List.of(), outcomes);
        link.always("XACK", 1);
        until(() -> outcomes.equals(List.of(Outcome.DONE, Outcome.DONE)));
    }

    @Test
    @Tag("slow")
    void inAnOutageAFailureIsLoggedWithoutItsAttemptAndClosingCallsTheListener() {
        link.always("XNACK|XPENDING", OUTAGE);
        link.deliver("1-0");
        final Worker worker = worker().start(FAIL);
        until(() -> logged("^job 1-0 of 'mail' has failed") == 1);
        assertEquals(List.of(), outcomes);
        worker.close();
        assertEquals(List.of(Outcome.FAILED), outcomes);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailuresLineNamesTheTypeAndTheAttemptWithOneLookup(final boolean hasPolicy) {
        setAttempt(2);
        deliver("mail", "job-serial 7 job-key k " + TYPED);
        (hasPolicy ? worker().retry(after(5)) : worker()).start(FAIL);
        until(() -> !outcomes.isEmpty());
        assertEquals(1, logged("^attempt 2 of the 'import' job 7:k of 'mail' has failed: .*boom$"));
        assertEquals(1, link.requests("XPENDING").size());
    }

    @Test
    void inTheTestClientAJobThatIsCanceledDuringItsRunIsLost() throws Exception {
        final TestJobs test = new TestJobs();
        jobs = test.jobs();
        mail = jobs.declare("mail", QueueOptions.defaults().tracked());
        final JobHandle handle = mail.submit(FIELDS);
        worker().start(job -> handle.cancel(JobState.RUNNING));
        test.runWorker("mail");
        assertEquals(List.of(Outcome.LOST), outcomes);
    }
}
