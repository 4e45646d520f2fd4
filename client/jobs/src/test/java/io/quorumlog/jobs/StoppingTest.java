package io.quorumlog.jobs;

import static io.quorumlog.jobs.ScriptedLink.delivery;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoppingTest extends ScriptedTest {
    private static final Reply OUTAGE = new Reply.Failure("NOLEADER none");

    private static void returnWithTheFlagSet() {
        try {
            Thread.sleep(Long.MAX_VALUE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void atClosingAHandlerThatReturnsInterruptedHasStopped(final boolean hasFollowUp) {
        link.deliver("1-0");
        worker().start(job -> {
            if (hasFollowUp) {
                job.followUp("mail", FIELDS);
            }
            returnWithTheFlagSet();
        });
        link.await("XCLAIM");
        jobs.close();
        assertEquals(List.of(RELEASED), link.requests(REPORTS));
    }

    @Test
    void aLostJobWhoseHandlerReturnsInterruptedIsNotAcknowledged() {
        link.always("XCLAIM", List.of());
        assertEquals(List.of(), reportsOf(job -> returnWithTheFlagSet()));
    }

    @Test
    void aHandlersOwnInterruptIsNoCancellation() {
        assertEquals(
                List.of("XACK mail workers 1-0"),
                reportsOf(job -> Thread.currentThread().interrupt()));
    }

    @Test
    void underALimitAJobThatCannotBeRenewedIsGivenBack() {
        link.policy(List.of("maxpending", 5));
        link.always("XCLAIM", OUTAGE);
        assertEquals(List.of(RELEASED), reportsOf(WAIT));
    }

    @Test
    void theExpiryIsTheTimeoutOfTheAttempt() {
        final QueueSetup.Policy limited = new QueueSetup.Policy("mail", "workers", 100, 500, true, 5, "mail:dead");
        assertEquals(
                List.of(100L, 100L, 200L, 400L, 500L),
                IntStream.of(0, 1, 2, 3, 5000)
                        .mapToObj(attempt -> limited.expiry(attempt).toMillis())
                        .toList());
    }

    @Test
    void withoutALimitAnOutageCancelsNothing() {
        link.always("XQUEUE OPEN other", ScriptedLink.queueReply(List.of("redeliver", 300, "maxpending", 5)));
        link.always("XCLAIM", OUTAGE);
        link.once("XREADGROUP", delivery("other", "2-0"));
        link.deliver("1-0");
        jobs.worker(mail, jobs.queue("other"))
                .concurrency(2)
                .gracePeriod(Duration.ZERO)
                .start(WAIT);
        link.await("XNACK other");
        assertEquals(List.of(), link.requests("XNACK mail"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"XADD", "XCANCEL"})
    void closingWaitsForACallInFlight(final String command) throws InterruptedException {
        link.always(command, OUTAGE);
        final CompletableFuture<Object> call =
                CompletableFuture.supplyAsync(() -> command.equals("XADD") ? mail.send(FIELDS) : mail.cancel("k"));
        link.await(command);
        final Thread closer = new Thread(jobs::close);
        closer.start();
        link.awaitMore(command, 4);
        assertTrue(closer.isAlive());
        link.always(command, 1);
        call.join();
        closer.join();
    }

    @Test
    void failWhenHungNeedsATimeLimit() {
        final Worker.Builder worker = worker().failWhenHung();
        assertThrows(IllegalArgumentException.class, () -> worker.start(WAIT));
    }

    @Test
    void theErrorOfAFailedWorkerNamesACauseThatHasNoMessage() {
        link.once("XREADGROUP", (Supplier<Object>) () -> {
            throw new StackOverflowError();
        });
        final Worker.Builder worker = worker();
        assertEquals(
                "the worker of [mail] has failed: java.lang.StackOverflowError",
                assertThrows(JobsException.class, () -> worker.run(WAIT)).getMessage());
    }
}
