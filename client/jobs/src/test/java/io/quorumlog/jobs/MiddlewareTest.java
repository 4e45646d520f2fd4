package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class MiddlewareTest extends ScriptedTest {
    private interface Around {
        void run(Middleware.Next next) throws Exception;
    }

    private record OnRun(Around around) implements Middleware {
        @Override
        public void run(final Job job, final Next next) throws Exception {
            around.run(next);
        }
    }

    private record OnSend(BiConsumer<OutgoingJob, Runnable> around) implements Middleware {
        @Override
        public void send(final OutgoingJob job, final Runnable next) {
            around.accept(job, next);
        }
    }

    private final List<String> seen = new CopyOnWriteArrayList<>();

    private Middleware tagging(final String tag) {
        return new OnSend((job, next) -> {
            seen.add(tag);
            job.fields().merge("tags", tag, (earlier, added) -> earlier + "," + added);
            next.run();
        });
    }

    private static void swallow(final Middleware.Next next) {
        try {
            next.run();
        } catch (Exception expected) {
            // This stands for middleware that only logs errors.
        }
        Thread.interrupted();
    }

    private void assertFails(final String reason) {
        final String report = reportsOf(job -> seen.add("ran")).get(0);
        assertTrue(report.matches("XNACK mail workers FAIL .*" + reason + ".*"), report);
    }

    @Test
    void everySendExceptRepeatPassesOnceAndInOrder() {
        use(tagging("a"), tagging("b"));
        link.once("XADD", ScriptedLink.LOST_REPLY);
        mail.send(FIELDS);
        mail.sendOnce("id", FIELDS);
        mail.sendIn(Duration.ofHours(1), FIELDS);
        mail.schedule("key", Instant.now(), FIELDS);
        mail.sendAll(List.of(FIELDS, FIELDS));
        mail.repeat("key", Rule.every(Duration.ofHours(1)), FIELDS);
        assertEquals("ab".repeat(6), String.join("", seen));
        assertEquals(5, link.requests("XADD .* tags a,b").size());
        assertEquals(1, link.requests("MULTI .* tags a,b; .* tags a,b").size());
    }

    @Test
    void aFollowUpPassesInsideItsHandler() {
        use(tagging("send"), new OnRun(next -> {
            seen.add("before");
            next.run();
            seen.add("after");
        }));
        assertTrue(reportsOf(job -> job.followUp("mail", FIELDS)).get(0).endsWith("to ada tags send"));
        assertEquals(List.of("before", "send", "after"), seen);
    }

    @Test
    void addedFieldsAreValidated() {
        use(new OnSend((job, next) -> {
            job.fields().put("job-at", "0");
            next.run();
        }));
        assertThrows(IllegalArgumentException.class, () -> mail.send(FIELDS));
    }

    @Test
    void aSendThatMiddlewarePutsOffFailsAndNeverHappens() {
        final List<Runnable> later = new ArrayList<>();
        use(new OnSend((job, next) -> later.add(next)));
        assertThrows(IllegalStateException.class, () -> mail.send(FIELDS));
        assertThrows(IllegalStateException.class, later.get(0)::run);
        assertEquals(List.of(), link.requests("XADD"));
    }

    @Test
    void theSenderGetsAnErrorThatMiddlewareSwallows() {
        use(new OnSend((job, next) -> swallow(next::run)));
        link.once("XADD", new Reply.Failure("NOPERM no"));
        assertThrows(SendException.class, () -> mail.send(FIELDS));
    }

    @Test
    void skippingTheHandlerFailsTheAttemptEvenIfTheErrorIsCaught() {
        use(new OnRun(MiddlewareTest::swallow), new OnRun(next -> {}));
        assertFails("without calling next");
    }

    @Test
    void aHandlerDoesNotRunInAnotherThread() {
        use(new OnRun(next -> CompletableFuture.runAsync(() -> swallow(next), task -> new Thread(task).start())
                .join()));
        assertFails("in the same thread");
        assertEquals(List.of(), seen);
    }

    @Test
    void aHandlerDoesNotRunTwice() {
        use(new OnRun(next -> {
            next.run();
            swallow(next);
        }));
        assertFails("twice");
        assertEquals(List.of("ran"), seen);
    }

    static List<JobFailure> chosenOutcomes() {
        final Duration delay = Duration.ofSeconds(5);
        return List.of(JobFailure.postpone(delay), JobFailure.retryIn(delay, "later"), JobFailure.reject("never"));
    }

    @ParameterizedTest
    @MethodSource("chosenOutcomes")
    void aChosenOutcomeKeepsItsEffectIfItIsCaught(final JobFailure chosen) {
        use(new OnRun(MiddlewareTest::swallow));
        reportsOf(throwing(chosen));
        assertEquals(List.of(chosen.outcome()), outcomes);
    }

    @Test
    void theOutcomeThatInnerMiddlewareChoosesKeepsItsEffectIfItIsCaught() {
        use(new OnRun(MiddlewareTest::swallow), new OnRun(next -> {
            swallow(next);
            throw JobFailure.postpone(Duration.ZERO);
        }));
        reportsOf(throwing(JobFailure.reject("never")));
        assertEquals(List.of(Outcome.POSTPONED), outcomes);
    }

    @Test
    void aJobWithoutAHandlerFailsEvenIfTheErrorIsCaught() {
        use(new OnRun(MiddlewareTest::swallow));
        reportsOf(new JobRouter());
        assertEquals(List.of(Outcome.FAILED), outcomes);
    }

    @Test
    void anUndecodableJobFailsEvenIfTheErrorIsCaught() {
        final JobType<Integer> type = JobType.of("number", JobCodec.of(Object::toString, Integer::parseInt));
        use(new OnRun(MiddlewareTest::swallow));
        reportsOf(type::payload);
        assertEquals(List.of(Outcome.FAILED), outcomes);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCanceledHandlerThatStopsIsNotAcknowledged(final boolean stopsByThrowing) {
        use(new OnRun(MiddlewareTest::swallow));
        link.deliver("1-0");
        final Worker worker = worker().start(job -> {
            seen.add("started");
            ScriptedLink.until(Thread.currentThread()::isInterrupted);
            if (stopsByThrowing) {
                throw new InterruptedException();
            }
        });
        ScriptedLink.until(() -> !seen.isEmpty());
        worker.close();
        assertEquals(List.of(RELEASED), link.requests(REPORTS));
    }

    static List<JobHandler> failingDecoders() {
        final JobType<Object> unloadable = JobType.of("number", JobCodec.of(Object::toString, text -> {
            throw new NoClassDefFoundError();
        }));
        final JobHandler wrapping = job -> {
            throw new IOException(assertThrows(NumberFormatException.class, () -> job.decode(BigInteger::new)));
        };
        return List.of(unloadable::payload, job -> job.decode(BigInteger::new), wrapping);
    }

    @ParameterizedTest
    @MethodSource("failingDecoders")
    void noErrorOfADecoderCanBeSwallowed(final JobHandler handler) {
        final TestJobs test = new TestJobs(List.of(new OnRun(next -> assertThrows(Throwable.class, next::run))));
        test.jobs().queue("mail").send(Map.of("data", ""));
        assertThrows(Throwable.class, () -> test.drain("mail", handler));
    }
}
