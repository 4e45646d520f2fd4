package io.quorumlog.jobs;

import static io.quorumlog.jobs.ScriptedLink.LOST_REPLY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.tracked.JobPoller;
import io.quorumlog.jobs.internal.tracked.JobRecord;
import io.quorumlog.jobs.internal.tracked.JobWait;
import io.quorumlog.jobs.internal.tracked.WaitOrder;
import io.quorumlog.jobs.internal.values.JobReference;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WaitingTest extends TrackedScriptedTest {
    private static final List<Object> DONE = full("done", "job-result", "7");

    private final Semaphore answers = new Semaphore(0);
    private final JobHandle handle = mail.jobById(ID);

    @AfterEach
    void releasePoller() {
        answers.release();
    }

    private void holdNextPoll(final Object job) {
        link.once("XJOBGET", (Supplier<Object>) () -> {
            answers.acquireUninterruptibly();
            return List.of(job);
        });
    }

    @ParameterizedTest
    @CsvSource({"0,10", "2000,2200", "30000,31000", "59900,60000"})
    void aPollIsDueAfterATenthOfTheWaitOrAtTheDeadline(final long sentMs, final long dueMs) {
        final JobWait wait = new JobWait(mail.tracked, JobReference.ofId(ID), Duration.ofMinutes(1), 0);
        assertEquals(0, wait.dueNs);
        wait.onAnswer(new JobRecord(wait.reference(), JobState.READY), TimeUnit.MILLISECONDS.toNanos(sentMs));
        assertEquals(TimeUnit.MILLISECONDS.toNanos(dueMs), wait.dueNs);
    }

    @Test
    void aWaitKeepsToItsFirstJobThroughAnOutageAndARequeuing() throws InterruptedException {
        link.once("XJOBGET mail key:k", List.of(brief("dead")));
        link.once("XJOBGET mail FULL 7000:k", List.of(DONE));
        link.once("XJOBGET mail FULL 7000:k", List.of(full("ready")));
        link.once("XJOBGET mail 7000:k", List.of(brief("done")));
        link.once("XJOBGET mail 7000:k", LOST_REPLY);
        assertEquals("7", mail.job("k").await(ChronoUnit.FOREVER.getDuration()).result());
        assertEquals(5, link.requests("").size());
    }

    @Test
    void aTimeoutNamesTheLastError() {
        link.always("XJOBGET", error("NOLEADER none"));
        assertFails(WaitTimeoutException.class, "NOLEADER none", () -> handle.await(Duration.ZERO));
        assertEquals(1, link.requests("").size());
    }

    @Test
    void aSilentLeaderHoldsUpNeitherATimeoutNorASendNorClosing() {
        holdNextPoll(DONE);
        final CompletableFuture<JobStatus> polled = handle.awaitAsync();
        link.await("XJOBGET");
        final CompletableFuture<JobStatus> queued = handle.awaitAsync();
        final WaitTimeoutException timeout =
                assertFails(WaitTimeoutException.class, "silent, or", () -> handle.await(Duration.ZERO));
        assertEquals(Optional.empty(), timeout.status());
        assertEquals(JobsException.Kind.UNAVAILABLE, timeout.kind());
        mail.send(FIELDS);
        jobs.close();
        for (final CompletableFuture<JobStatus> wait : List.of(polled, queued, handle.awaitAsync())) {
            final Throwable cause =
                    assertThrows(ExecutionException.class, wait::get).getCause();
            assertEquals(
                    JobsException.Kind.CLOSED,
                    assertInstanceOf(JobsException.class, cause).kind());
        }
        assertEquals(1, link.requests("XJOBGET").size());
    }

    @Test
    void waitsShareBoundedRequestsAndAnErrorEndsOnlyItsOwn() throws Exception {
        link.always("XJOBGET mail( 7000:k){1,100}$", Collections.nCopies(100, brief("done")));
        link.always("XJOBGET mail FULL( 7000:k){1,16}$", Collections.nCopies(16, DONE));
        link.always("XJOBGET audit 7000:k$", error("NOPERM no"));
        holdNextPoll(brief("ready"));
        final CompletableFuture<JobStatus> forbidden =
                jobs.queue("audit").jobById(ID).awaitAsync();
        link.await("XJOBGET");
        final List<CompletableFuture<JobStatus>> waits =
                Stream.generate(handle::awaitAsync).limit(300).toList();

        answers.release();
        for (final CompletableFuture<JobStatus> wait : waits) {
            assertEquals("7", wait.get().result());
        }

        assertEquals(3, link.requests("XJOBGET mail 7000").size());
        assertFails(ExecutionException.class, "NOPERM", forbidden::get);
    }

    @Test
    void canceledAndInterruptedWaitsAreNotPolledAndACallbackMayWait() throws Exception {
        link.always("XJOBGET", List.of(DONE));
        holdNextPoll(DONE);
        final CompletableFuture<JobStatus> nested =
                handle.awaitAsync().thenApply(status -> handle.awaitAsync().join());
        link.await("XJOBGET");
        mail.job("canceled").awaitAsync().cancel(false);
        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class, mail.job("interrupted")::await);
        answers.release();
        assertEquals("7", nested.get().result());
        assertEquals(List.of(), link.requests(".*key:"));
    }

    @Test
    void lookupsKeepToTheRate() throws InterruptedException {
        link.once("XJOBGET mail 7000", List.of(brief("done")));
        link.once("XJOBGET mail 7000", List.of(brief("ready")));
        link.once("XJOBGET mail FULL", List.of(DONE));
        final long startNs = System.nanoTime();
        final JobWait wait = new JobWait(mail.tracked, JobReference.ofId(ID), JobWait.FOREVER, startNs);
        new JobPoller(5).add(wait);
        assertEquals(JobState.DONE, wait.get(WaitingTest::lastState));
        assertTrue(Link.since(startNs).toMillis() >= 200);
    }

    @Test
    void aFullRecordIsReadBeforeAnyOtherPoll() throws Exception {
        link.always("XJOBGET", List.of(DONE));
        holdNextPoll(brief("done"));
        final CompletableFuture<JobStatus> first = handle.awaitAsync();
        link.await("XJOBGET");
        final JobWait overdue = addPolledWait(Duration.ofMinutes(1), JobWait.FOREVER, "overdue");
        answers.release();
        first.get();
        assertEquals(JobState.DONE, overdue.get(WaitingTest::lastState));
        assertEquals("XJOBGET mail FULL " + ID, link.requests("").get(1));
    }

    @Test
    void firstAndLastPollsAndYoungWaitsOvertakeABacklog() throws Exception {
        link.always("XJOBGET", List.of(DONE));
        holdNextPoll(DONE);
        final CompletableFuture<JobStatus> held = handle.awaitAsync();
        link.await("XJOBGET");
        final JobWait old = addPolledWait(Duration.ofMinutes(1), JobWait.FOREVER, "old");
        addPolledWait(Duration.ofMinutes(1), Duration.ofSeconds(90), "last");
        addPolledWait(Duration.ZERO, JobWait.FOREVER, "young");
        final CompletableFuture<JobStatus> first =
                jobs.queue("first").jobById(ID).awaitAsync();
        answers.release();
        CompletableFuture.allOf(held, first, old.ended).get();
        final Stream<String> queues = link.requests("").stream().map(request -> request.split(" ", -1)[1]);
        assertEquals(List.of("mail", "last", "first", "young", "old"), queues.toList());
    }

    private static JobState lastState(final JobWait wait) {
        return Objects.requireNonNull(wait.lastAnswer()).state;
    }

    /** Adds a wait that had lasted this long at its latest poll. The older it is, the longer it has been overdue. */
    private JobWait addPolledWait(final Duration waited, final Duration timeout, final String queue) {
        final long polledNs = System.nanoTime() - waited.plusMinutes(1).toNanos();
        final JobWait wait =
                new JobWait(jobs.queue(queue).tracked, JobReference.ofId(ID), timeout, polledNs - waited.toNanos());
        wait.onAnswer(new JobRecord(wait.reference(), JobState.READY), polledNs);
        jobs.poller.add(wait);
        return wait;
    }

    @Test
    void aFutureDoesNotDependOnTheCommonPool() throws Exception {
        holdNextPoll(DONE);
        final CompletableFuture<String> thread =
                handle.awaitAsync().thenApply(status -> Thread.currentThread().getName());
        answers.release();
        assertEquals("quorumlog-callback", thread.get());
    }

    @Test
    void choosingAPollComparesOnlyAFewOfTheWaits() {
        final WaitOrder order = new WaitOrder();
        final long startNs = System.nanoTime();
        for (int waitedMs = 10_000; waitedMs >= 0; waitedMs--) {
            final JobWait wait = new JobWait(mail.tracked, JobReference.ofId(ID), JobWait.FOREVER, startNs);
            final long polledNs = startNs + TimeUnit.MILLISECONDS.toNanos(waitedMs);
            wait.onAnswer(new JobRecord(wait.reference(), JobState.READY), polledNs);
            wait.ended.complete(true);
            order.add(wait);
        }
        assertEquals(8, order.candidates().size());
        assertEquals(Optional.empty(), order.mostUrgentDue(startNs));
        final long laterNs = startNs + TimeUnit.MINUTES.toNanos(1);
        assertEquals(
                startNs + TimeUnit.MILLISECONDS.toNanos(10),
                order.mostUrgentDue(laterNs).orElseThrow().dueNs);
    }
}
