package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.values.Replies;
import io.quorumlog.test.QuorumLogCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
@Tag("core")
@Timeout(120)
class TrackedJobsIT {
    @RegisterExtension
    static final QuorumLogCluster cluster = QuorumLogCluster.ofOne();

    @Test
    void aNodePassesTheSharedCases() throws IOException {
        try (Jobs jobs = Jobs.connect(cluster.servers())) {
            assertAll(TrackedCases.byName(jobs, TrackedJobsIT::drain).entrySet().stream()
                    .map(each -> () -> assertDoesNotThrow(each.getValue(), each.getKey())));
        }
    }

    @Test
    void anUpdateKeepsTheLimitsOfAPolicy() {
        final QueueOptions limited = QueueOptions.defaults().maxInFlight(1);
        try (Jobs jobs = Jobs.connect(cluster.servers())) {
            for (final QueueOptions options : List.of(
                    limited.strictOrder(false),
                    limited.orderBy("user"),
                    QueueOptions.defaults().orderBy("user"))) {
                final String queue =
                        jobs.declare(UUID.randomUUID().toString(), options).name();
                final Map<String, String> expected = policy(jobs, queue);
                expected.put("maxdeliver", "8");
                jobs.declare(queue, QueueOptions.defaults().attempts(8).update());
                assertEquals(expected, policy(jobs, queue));
            }
        }
    }

    private static Map<String, String> policy(final Jobs jobs, final String queue) {
        final Map<String, String> values = new HashMap<>();
        Replies.map(jobs.link.call("XINFO", "CONFIG", queue, "workers"))
                .forEach((name, value) -> values.put(name, Replies.text(value)));
        return values;
    }

    @Test
    void aWorkerIsListedInAQueueThatItHasNeverRead() throws InterruptedException {
        final AtomicLong clockNs = new AtomicLong();
        final Link link = new Link(QuorumLogClient.builder().servers(cluster.servers()), Jobs.DEFAULT_TIMEOUT) {
            @Override
            public long nowNs() {
                return clockNs.get();
            }
        };
        try (Jobs jobs = new Jobs(link)) {
            final JobQueue urgent = jobs.declare("urgent");
            final JobQueue bulk = jobs.declare("bulk");
            List.of(urgent, bulk).forEach(queue -> queue.send(Map.of()));
            final CountDownLatch isBusy = new CountDownLatch(1);
            final Worker worker = jobs.worker(urgent, bulk)
                    .gracePeriod(Duration.ZERO)
                    .start(job -> {
                        isBusy.countDown();
                        ScriptedTest.WAIT.handle(job);
                    });
            isBusy.await();
            clockNs.set(TimeUnit.SECONDS.toNanos(10));
            ScriptedLink.until(() -> !bulk.workers().isEmpty());
            final String name = bulk.workers().get(0).name();
            assertEquals(List.of(new WorkerInfo(name, 0)), bulk.workers());
            assertEquals(List.of(new WorkerInfo(name, 1)), urgent.workers());
            assertEquals(1, bulk.counts().ready());
            worker.close();
            ScriptedLink.until(() -> bulk.workers().isEmpty());
        }
    }

    /** A worker that is stopped in its handler takes no further job, and so need not wait for the end of a blocking read. */
    private static void drain(final JobQueue queue, final JobHandler handler) {
        while (queue.counts().ready() > 0 && !queue.isPaused()) {
            final CompletableFuture<Worker> started = new CompletableFuture<>();
            final Worker worker = queue.jobs.worker(queue).start(job -> {
                started.get().stop();
                handler.handle(job);
            });
            started.complete(worker);
            ScriptedLink.until(worker::hasEnded);
        }
    }
}
