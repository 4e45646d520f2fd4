package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The example for Kubernetes, run as it stands. */
@Tag("faults")
final class KubernetesIT {
    private static final Pattern EVICTION = Pattern.compile(
            "create --raw /api/v1/namespaces/default/pods/quorumlog-(\\d)/eviction .*\"quorumlog-\\1\".*");

    private final List<String> events = new ArrayList<>();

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

    /** Member 3 is down when the rollout begins, and the new pod of member 1 refuses to start at first. */
    @Test
    @Timeout(600)
    void aRolloutNeverStopsASecondMember() throws IOException {
        cluster.startAll();
        assertFalse(Files.exists(cluster.secret().resolve("ca.key")));
        cluster.kill(3);
        final AppendLoad load = AppendLoad.paced(cluster, 4);
        try (load) {
            Kubectl.run(cluster.directory(), "/eviction", call -> rollOut(call, load));
        }

        assertEquals(List.of("waits for 3", "evicts 1", "waits for 1", "evicts 2", "evicts 3"), events);
        load.check(cluster.awaitEqualLogs());
    }

    private Optional<String> rollOut(final String call, final AppendLoad load) throws IOException {
        final Matcher eviction = EVICTION.matcher(call);
        if (eviction.matches()) {
            return evict(Integer.parseInt(eviction.group(1)), load);
        }
        if (call.startsWith("wait ")) {
            awaitAllReady();
        } else {
            assertTrue(call.matches("apply -f \\S+|get statefulset/quorumlog .*replicas.*"), call);
        }
        return Optional.of(Integer.toString(cluster.size()));
    }

    /** A member that is down is repaired only after the rollout has waited for it, and the others have kept serving. */
    private Optional<String> evict(final int id, final AppendLoad load) throws IOException {
        if (!cluster.mayEvict(id)) {
            for (int down = 1; down <= cluster.size(); down++) {
                if (!cluster.node(down).isAlive()) {
                    events.add("waits for " + down);
                    load.awaitMore(200);
                    cluster.start(down);
                }
            }
            return Optional.empty();
        }
        events.add("evicts " + id);
        assertEquals(0, cluster.terminate(id));
        load.awaitMore(50);
        if (id == 1) {
            assertEquals(
                    2, cluster.start(id, Map.of("QUORUMLOG_TLS_PEERS", "yes")).awaitExit());
        } else {
            cluster.start(id);
        }
        return Optional.of("");
    }

    private void awaitAllReady() {
        ProcessCluster.untilTrue(
                "all members to be ready",
                () -> IntStream.rangeClosed(1, cluster.size()).allMatch(cluster::isReady));
    }
}
