package io.quorumlog.net;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.metrics.Figures;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.Test;

class StatsRequestsTest {
    private static final long PATIENCE_NS = TestNode.PATIENCE.toNanos();

    /** Whoever asks waits. The common pool may have but one thread for all. */
    private static final Executor THREADS = work -> new Thread(work).start();

    @Test
    void loopThatWaitsForNothingAnswersAtOnce() throws IOException {
        try (TestNode node = new TestNode(1)) {
            final long startedNs = System.nanoTime();

            final Figures figures = node.loop.requestStats(PATIENCE_NS);

            assertNotNull(figures);
            assertTrue(System.nanoTime() - startedNs < PATIENCE_NS / 2);
            assertEquals(0, node.loop.stalledNs());
        }
    }

    @Test
    void whoAsksWhileFiguresAreMadeGetsLaterOnes() {
        final AtomicInteger asked = new AtomicInteger();
        final StatsRequests questions = new StatsRequests(SystemNanoClock.INSTANCE, asked::incrementAndGet);
        final Figures older = new Figures(null, null, 1);
        final Figures later = new Figures(null, null, 2);
        final CompletableFuture<Figures> first =
                CompletableFuture.supplyAsync(() -> questions.request(PATIENCE_NS, true), THREADS);
        await().atMost(TestNode.PATIENCE).until(() -> asked.get() == 1);
        final AtomicReference<CompletableFuture<Figures>> second = new AtomicReference<>();

        questions.answer(() -> {
            second.set(CompletableFuture.supplyAsync(() -> questions.request(PATIENCE_NS, true), THREADS));
            await().atMost(TestNode.PATIENCE).until(() -> asked.get() == 2);
            return older;
        });
        assertTrue(questions.hasRequest());
        questions.answer(() -> later);

        assertSame(older, first.join());
        assertSame(later, second.get().join());
        assertFalse(questions.hasRequest());
    }

    @Test
    void loopThatStandsStillIsFoundOutAndSinceWhen() throws Exception {
        try (TestNode node = new TestNode(1)) {
            final long aliveNs = System.nanoTime();
            node.call(() -> null);
            node.call(() -> null); // behind a turn that began after the first one
            node.pause();
            final long pausedNs = System.nanoTime();
            TimeUnit.MILLISECONDS.sleep(200); // the time that is measured

            assertNull(node.loop.requestStats(TimeUnit.MILLISECONDS.toNanos(50)));
            assertTrue(node.loop.stalledNs() >= System.nanoTime() - pausedNs - TimeUnit.MILLISECONDS.toNanos(1));

            final long stalledNs = node.loop.stalledNs();
            assertTrue(stalledNs <= System.nanoTime() - aliveNs, stalledNs + " ns");

            node.resume();
            assertNotNull(node.loop.requestStats(PATIENCE_NS));
            assertEquals(0, node.loop.stalledNs());
        }
    }
}
