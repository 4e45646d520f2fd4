package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** On a node with little memory, one job can be larger than a transaction. */
@Tag("slow")
final class TrackedQueueSmallNodeIT {
    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    @Test
    void largeJobIsRunAndRequeuedWithItsIdentity() throws IOException {
        cluster.start(1, Map.of("JAVA_OPTS", "-Xmx80m -XX:TieredStopAtLevel=1"));
        cluster.awaitLevel(Level.OLDEST);
        try (TrackedQueue queue = new TrackedQueue(cluster)) {
            queue.create();
            queue.call("XJOBADD q large AT +1h FIELDS data " + "x".repeat(900_000));
            final String id = queue.get("key:large").serial() + ":large";

            ToolRun.client(cluster, "queue run q --key large\n").expect(0, "-");
            queue.failNext();
            assertEquals("dead", queue.state(id));
            ToolRun.client(cluster, "queue requeue q --key large\n").expect(0, "requeued 1 of 1 job");

            assertEquals("ready", queue.state(id));
            assertEquals(2, queue.length("q"));
            assertEquals(0, queue.length("q:dead") + queue.length("q:scheduled"));
        }
    }
}
