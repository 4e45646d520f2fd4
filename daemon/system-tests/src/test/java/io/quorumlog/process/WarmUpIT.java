package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
final class WarmUpIT {
    private static final int WARM = 1;
    private static final int OFF = 2;
    private static final int SMALL = 3;

    @RegisterExtension
    final ProcessCluster cluster =
            new ProcessCluster(3).setting(WARM, "warm-up", "on").setting(SMALL, "warm-up", "on");

    @Test
    void voterWarmsUpWithoutATraceInItsReplica() {
        cluster.start(WARM);
        cluster.start(OFF);
        cluster.start(SMALL, Map.of("JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Xmx80m"));
        cluster.awaitAllCount();
        cluster.lead(OFF);
        // This start comes after the others', so they have had more time to warm up.
        assertEquals(0, cluster.terminate(WARM));
        final int printed = cluster.node(WARM).output().length();
        cluster.start(WARM);
        final long term = cluster.term();

        untilTrue("the warm-up", () -> cluster.node(WARM).output().indexOf("warm-up", printed) > 0);

        final String output = cluster.node(WARM).output().substring(printed);
        assertTrue(output.contains("INFO warm-up finished jobs="), output);
        assertFalse(output.contains("role=leader"), output);
        assertEquals(term, cluster.term());
        try (RespClient client = cluster.client(WARM)) {
            assertEquals(0L, client.call("DBSIZE"));
            final String metrics = (String) client.call("METRICS");
            assertTrue(metrics.contains("\nquorumlog_stream_messages_added_total 0.0\n"), metrics);
        }
        for (final int id : List.of(OFF, SMALL)) {
            assertFalse(cluster.node(id).output().contains("warm-up"), cluster.node(id)::output);
        }
    }
}
