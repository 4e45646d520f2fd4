package io.quorumlog.jobs;

import static io.quorumlog.jobs.ScriptedLink.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.internal.worker.HeldJob;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Closing ends while the cluster has yet to confirm a run's follow-ups. */
@Tag("slow")
final class UnconfirmedFollowUpsTest extends RetryingTest {
    private static final String WARNING = "closes without an answer";
    private static final Reply FULL = new Reply.Failure("OOM no room");
    private static final List<Object> STORED = List.of(1, "2-0");
    private static final JobHandler FOLLOW_UP = job -> job.followUp("mail", FIELDS);

    /** Whatever waits for it is stuck until the test completes it. */
    private final CompletableFuture<Object> reply = new CompletableFuture<>();

    @AfterEach
    void answer() {
        reply.complete(STORED);
    }

    private void assertAnnouncedOnceByClosing(final Worker worker, final Outcome outcome) {
        worker.close();
        assertEquals(List.of(outcome), outcomes);
        assertEquals(1, logged(WARNING));
        answer();
        until(() -> !worker.pool.ledger.any(job -> job.isActive() || job.state == HeldJob.State.DEFERRED));
        assertEquals(List.of(outcome), outcomes);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTransactionInFlightHasAnUnknownOutcome(final boolean isDeferred) {
        link.always("MULTI", (Supplier<Object>) reply::join);
        if (isDeferred) {
            link.once("MULTI", FULL);
        }
        link.deliver("1-0");
        final Worker worker = worker().start(FOLLOW_UP);
        until(() -> link.requests("MULTI").size() == (isDeferred ? 2 : 1));
        assertAnnouncedOnceByClosing(worker, Outcome.UNKNOWN);
    }

    @Test
    void aRunThatHasSentNothingIsLostAndSendsNothingLater() {
        jobs.declare("other", QueueOptions.defaults().lazy().group("new"));
        link.always("MULTI XQUEUE", (Supplier<Object>) reply::join);
        link.deliver("1-0");
        final Worker worker = worker().start(job -> job.followUp("other", FIELDS));
        link.await("MULTI XQUEUE");
        assertAnnouncedOnceByClosing(worker, Outcome.LOST);
        assertEquals(List.of(), link.requests("MULTI XACK"));
        assertEquals(0, logged("could not process|has failed"));
    }

    @Test
    void aRunWhoseFollowUpsWereRefusedIsNotDoneWhileItWaitsForItsProgress() {
        final CompletableFuture<Void> isWaiting = new CompletableFuture<>();
        final CompletableFuture<Worker> started = new CompletableFuture<>();
        link.always("MULTI", new Reply.Failure("NOPERM no"));
        link.deliver("1-0");
        final Worker worker = worker().timeLimit(Duration.ofMillis(10)).start(job -> {
            // After closing, the worker still reports a run that was canceled.
            ignoreCancellation(job);
            started.join().pool.ledger.select(HeldJob::isActive).get(0).awaitProgress = () -> {
                isWaiting.complete(null);
                reply.join();
            };
            FOLLOW_UP.handle(job);
        });
        started.complete(worker);
        until(isWaiting::isDone);
        worker.close();
        answer();
        until(() -> !outcomes.isEmpty());
        assertEquals(List.of(Outcome.FAILED), outcomes);
    }

    @Test
    void aBlockedListenerOfAConfirmedRunCausesNoWarning() {
        link.deliver("1-0");
        final Worker worker = worker().onResult(result -> {
                    outcomes.add(result.outcome());
                    reply.join();
                })
                .start(FOLLOW_UP);
        until(() -> !outcomes.isEmpty());
        worker.close();
        assertEquals(List.of(Outcome.DONE), outcomes);
        assertEquals(0, logged(WARNING));
    }
}
