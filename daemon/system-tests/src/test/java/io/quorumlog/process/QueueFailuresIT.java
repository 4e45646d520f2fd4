package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code queue failures}. */
@Tag("slow")
final class QueueFailuresIT {
    private static final String TIME = "\\d{4}-[-\\dT:.]+Z";

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    private ToolRun run(final int node, final String... lines) throws IOException {
        final ProcessBuilder client = Version.TODAY.script("client", List.of("--servers", cluster.clientAddress(node)));
        return ToolRun.run(cluster, client, String.join("\n", lines) + "\n");
    }

    @Test
    void cliFindsTheLeaderAndPrintsTheNextAttemptOfAWaitingJob() throws IOException {
        final int leader = cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        final int follower = cluster.follower(leader);
        run(
                        follower,
                        "queue create q",
                        "xadd q 1 f v",
                        "xadd q 2 f v",
                        "xreadgroup group workers w streams q >",
                        "xnack q workers fail ids 1 1 delay 0 reason timeout",
                        "xreadgroup group workers w streams q >",
                        "xnack q workers fail ids 1 1 delay 1h reason \"two\\nlines\"",
                        "xnack q workers fatal ids 1 2 reason poison")
                .expect(0, "XGROUP CREATE");

        final String lines = run(follower, "queue failures q").output();

        assertTrue(
                lines.matches(TIME + "\t2-0\t1\t-\tpoison\n" + TIME + "\t1-0\t2\t" + TIME + "\ttwo\\\\nlines\n" + TIME
                        + "\t1-0\t1\t-\ttimeout\n"),
                lines);
        run(follower, "queue failures q --json")
                .expect(0, "\"id\":\"2-0\",\"attempt\":1,\"next_ms\":null,\"reason\":\"poison\"}");
        final String grouped = run(follower, "queue failures q --by-reason").output();
        assertTrue(grouped.matches("(?s)1\t" + TIME + "\t2-0\t1\t-\tpoison\n.*"), grouped);
        run(follower, "queue jobs q --state retrying").expect(0, "\tw\ttwo\\nlines\t");
        run(follower, "queue failures missing").expect(1, "there is no queue 'missing'");
    }
}
