package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The example for Kubernetes, run as it stands. */
@Tag("faults")
final class KubernetesIT {
    @RegisterExtension
    final PodCluster cluster = new PodCluster();

    /** All machines of a cluster are drained for an upgrade; the disruption budget has each wait for the one before. */
    @Test
    void machinesAreDrainedOneAfterTheOtherUnderLoadAndNoAppendIsLost() throws IOException {
        final int leader = cluster.startAll();
        final AppendLoad load = AppendLoad.paced(cluster, 4);
        try (load) {
            for (int i = 0; i < cluster.size(); i++) {
                final int id = (leader - 1 + i) % cluster.size() + 1;
                awaitAllReady();
                load.awaitMore(200);
                final long beganNs = System.nanoTime();
                assertEquals(0, cluster.drain(id));
                final Duration took = Duration.ofNanos(System.nanoTime() - beganNs);
                assertTrue(took.compareTo(cluster.gracePeriod()) < 0, () -> "node " + id + " ended after " + took);
            }
            awaitAllReady();
            load.awaitMore(200);
        }
        load.check(cluster.awaitEqualLogs());
    }

    private void awaitAllReady() {
        ProcessCluster.untilTrue(
                "all members to be ready",
                () -> IntStream.rangeClosed(1, cluster.size()).allMatch(cluster::isReady));
    }
}
