package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A rolling restart relies on readiness to know when it may stop the next member. */
@Tag("slow")
final class ReadinessIT {
    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @Test
    void restartedMemberIsReadyOnlyWhenItHasCaughtUp() throws IOException {
        final int follower = cluster.follower(cluster.startAll());
        assertEquals(0, cluster.terminate(follower));
        new LargeAppends(cluster).append(150);
        final long last = cluster.append("last");
        final int port = FreePorts.nextRun(1);

        cluster.start(follower, Map.of("QUORUMLOG_HTTP", Integer.toString(port)));
        untilTrue("readiness", () -> isReady(port));

        final long committed = cluster.figure(follower, "commit_index");
        assertTrue(committed >= last, "ready with " + committed + " of " + last + " entries");
    }

    private static boolean isReady(final int port) {
        try {
            final HttpURLConnection request =
                    (HttpURLConnection) URI.create("http://127.0.0.1:" + port + "/health/ready")
                            .toURL()
                            .openConnection();
            try {
                return request.getResponseCode() == 200;
            } finally {
                request.disconnect();
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
