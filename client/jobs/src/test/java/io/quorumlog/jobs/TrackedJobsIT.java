package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.quorumlog.test.QuorumLogCluster;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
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
