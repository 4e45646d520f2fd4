package io.quorumlog.bench;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class CompareRunTest {
    /** Fails its second append, which is the first of the load before the kill. */
    private record UnsteadyCluster(Process leader) implements ComparedCluster {
        @Override
        public List<String> logs() {
            return List.of("log");
        }

        @Override
        public int awaitLeader(final String log) {
            return 1;
        }

        @Override
        public Client connect(final String log) {
            return new Client() {
                private long appends;

                @Override
                public CompletableFuture<?> append(final byte[] payload) {
                    return ++appends == 2
                            ? CompletableFuture.failedFuture(new IOException("disconnected"))
                            : CompletableFuture.completedFuture(appends);
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public ProcessHandle process(final int id) {
            return leader.toHandle();
        }

        @Override
        public void restart(final int id) {}

        @Override
        public void close() {}
    }

    @Test
    void aFalseFailoverBeforeTheKillDoesNotEndTheComparison() throws IOException, InterruptedException {
        final Process leader = new ProcessBuilder("cat").start();
        try {
            new CompareRun(List.of(shortTimeouts -> new UnsteadyCluster(leader)), new CompareTable())
                    .measureFailover(1);

            assertTrue(leader.waitFor(1, TimeUnit.MINUTES), "the leader was not killed");
        } finally {
            leader.destroyForcibly();
        }
    }
}
