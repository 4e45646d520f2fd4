package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.jobs.internal.testing.Recorder;
import io.quorumlog.jobs.internal.values.RunState;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class TestWorkerTest extends RetryingTest {
    private final TestJobs test = new TestJobs();

    @BeforeEach
    void useTestClient() {
        jobs.close();
        jobs = test.jobs();
        mail = jobs.queue("mail");
    }

    private List<RecordedAttempt> assertAttempts(final String... expected) throws Exception {
        final List<RecordedAttempt> attempts = test.runWorker("mail");
        assertEquals(
                List.of(expected),
                attempts.stream().map(TestWorkerTest::summary).toList());
        return attempts;
    }

    private static String summary(final RecordedAttempt attempt) {
        final String delay = attempt.delay().map(wait -> " " + wait.toMillis()).orElse("");
        return attempt.attempt() + " " + attempt.outcome() + delay
                + (attempt.job().isLastAttempt() ? " last" : "");
    }

    @Test
    void itShowsTheDelaysTheLastAttemptAndTheDeath() throws Exception {
        final JobHandle handle =
                jobs.declare("mail", QueueOptions.defaults().tracked()).submit(FIELDS);
        final AtomicInteger choices = new AtomicInteger();
        final HandlerOptions options = HandlerOptions.retryFrom(job -> {
            choices.incrementAndGet();
            return RetryPolicy.attempts(3).delay(Duration.ofSeconds(5));
        });
        final JobHandler onDead = job -> {
            assertEquals(handle.id(), job.id());
            assertFinds("attempts=3.*boom", job.death());
            assertEquals(Duration.ofMinutes(5), RunState.of(job).timeLimit);
            job.followUp("alerts", FIELDS);
        };
        worker().onDead(onDead)
                .timeLimit(Duration.ofMillis(1))
                .start(new JobRouter().otherwise(options.timeLimit(Duration.ofMinutes(1)), FAIL));
        final List<RecordedAttempt> attempts = assertAttempts("1 FAILED 5000", "2 FAILED 10000", "3 FAILED last");
        assertEquals(Optional.of(Duration.ofMinutes(1)), attempts.get(0).timeLimit());
        assertEquals(
                List.of(3, 3, 3),
                List.of(choices.get(), outcomes.size(), handle.status().attempts()));
        assertEquals(JobState.DEAD, handle.status().state());
        assertEquals(1, test.recorded("alerts").size());
    }

    @Test
    void theQueuesOptionsApplyWithoutAPolicyAndAnErrorOfOnDeadReachesTheTest() throws Exception {
        final QueueOptions options = QueueOptions.defaults().attempts(3).timeout(Duration.ofSeconds(1));
        jobs.declare("mail", options.backoff(Duration.ofMillis(1500))).send(FIELDS);
        worker().start(FAIL);
        assertAttempts("1 FAILED 1000", "2 FAILED 1500", "3 FAILED last");
        assertEquals(1, mail.counts().dead());
        worker().onDead(throwing(new IOException())).start(FAIL);
        mail.send(FIELDS);
        assertThrows(IOException.class, () -> test.runWorker("mail"));
    }

    @Test
    void theQueuesAttemptsLimitAFunctionsWithOneWarning() throws Exception {
        jobs.declare("mail", QueueOptions.defaults().attempts(2)).send(FIELDS);
        worker().retryFrom(job -> RetryPolicy.attempts(9).delay(Duration.ZERO)).start(FAIL);
        assertAttempts("1 FAILED 0", "2 FAILED last");
        assertEquals(1, logged("--attempts 9"));
    }

    @Test
    void aConstantPolicyRaisesTheQueuesAttemptsUnlessTheyAreDeclared() throws Exception {
        final RetryPolicy ten = RetryPolicy.attempts(10).delay(Duration.ZERO);
        jobs.declare("mail").send(FIELDS);
        worker().retry(ten).start(FAIL);
        assertEquals(10, test.runWorker("mail").size());
        assertEquals(0, logged("retry policy"));
        jobs.declare("files");
        final JobQueue files = jobs.declare("files", QueueOptions.defaults().attempts(5));
        files.send(FIELDS);
        jobs.worker(files).retry(ten).start(FAIL);
        assertEquals(5, test.runWorker("files").size());
    }

    @Test
    void aLaterDeclarationAddsAnOrderOrFails() {
        final QueueOptions defaults = QueueOptions.defaults();
        final Recorder recorder = (Recorder) jobs.backend;
        jobs.declare("mail", defaults.maxInFlight(3));
        assertFalse(recorder.isOrdered("mail"));
        jobs.declare("mail", defaults.orderBy("a"));
        assertTrue(recorder.isOrdered("mail"));
        assertFinds(
                "ordered by 'a', but is declared with 'b'",
                assertThrows(JobsException.class, () -> jobs.declare("mail", defaults.orderBy("b"))));
        assertFinds(
                "without strict order",
                assertThrows(JobsException.class, () -> jobs.declare("mail", defaults.maxInFlight(1))));
        jobs.declare("files", defaults.maxInFlight(1).strictOrder(false));
        assertFinds(
                "excludes orderBy",
                assertThrows(JobsException.class, () -> jobs.declare("files", defaults.orderBy("a"))));
        jobs.declare("audit", defaults.orderBy("a"));
        assertFinds(
                "excludes orderBy",
                assertThrows(
                        JobsException.class,
                        () -> jobs.declare("audit", defaults.maxInFlight(1).strictOrder(false))));
    }

    @Test
    void aTimeoutUsesAnAttemptPostponingUsesNoneAndOnlyASuccessKeepsItsFollowUps() throws Exception {
        final JobHandler postpone = throwing(JobFailure.postpone(Duration.ofMillis(7)));
        final Iterator<JobHandler> steps =
                List.of(WAIT, postpone, job -> Thread.sleep(0)).iterator();
        worker().timeLimit(Duration.ofHours(1)).retry(after(5)).start(job -> {
            job.followUp("alerts", FIELDS);
            steps.next().handle(job);
        });
        mail.send(FIELDS);
        test.timeOutNextAttempt();
        test.timeOutNextAttempt();
        assertAttempts("1 FAILED 5", "2 POSTPONED 7", "2 DONE");
        assertEquals(1, test.recorded("alerts").size());
    }

    @Test
    void aJobThatIsCanceledDuringItsRunNeitherRunsAgainNorDies() throws Exception {
        final JobHandle handle = jobs.declare(
                        "mail", QueueOptions.defaults().tracked().attempts(1))
                .submit(FIELDS);
        worker().onDead(FAIL).start(job -> {
            handle.cancel(JobState.RUNNING);
            FAIL.handle(job);
        });
        assertAttempts("1 LOST last");
    }

    @Test
    void drainIgnoresPoliciesAndOnDeadAndRunWorkerNeedsARunningWorker() {
        final JobRouter router = new JobRouter().otherwise(HandlerOptions.retry(after(1)), throwing(new IOException()));
        final Worker worker = worker().onDead(FAIL).start(router);
        mail.send(FIELDS);
        assertThrows(IOException.class, () -> test.drain("mail", router));
        assertEquals(new JobCounts(0, 0, 0, 0, 0), mail.counts());
        worker.close();
        assertFinds("no worker", assertThrows(IllegalStateException.class, () -> test.runWorker("mail")));
    }

    @Test
    void aTestCanMakeALastAttemptAndADeadJobWhichARouterWithoutItsTypeSkips() throws Exception {
        assertFalse(Job.of(FIELDS, 9).isLastAttempt());
        assertTrue(Job.of(FIELDS, 1, true).isLastAttempt());
        final Death death = new Death("mail", "7-0", 5, Optional.empty());
        assertEquals(Optional.of(death), Job.dead(FIELDS, death).death());
        new JobRouter().handle(Job.dead(FIELDS, death));
    }

    @Test
    void declareRefusesABackoffBelowTheTimeout() {
        final QueueOptions options = QueueOptions.defaults().backoff(Duration.ofSeconds(5));
        jobs.declare("files", options.timeout(Duration.ofSeconds(5)));
        jobs.declare("files", options.update());
        final Exception error = assertThrows(JobsException.class, () -> jobs.declare("mail", options.lazy()));
        assertTrue(
                error.toString().matches(".*'mail'.*backoff of 5000 ms.* 30000 ms.*retry policy.*"), error::getMessage);
    }

    @Test
    void declareRefusesADeadLetterStream() {
        final Exception error = assertThrows(JobsException.class, () -> jobs.declare("files:dead"));
        assertTrue(error.toString().matches(".*'files:dead'.*onDead.*"), error::getMessage);
    }
}
