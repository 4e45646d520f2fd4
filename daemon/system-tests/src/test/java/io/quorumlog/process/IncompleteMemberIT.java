package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The offline tools on a member that stopped while it was catching up on a trimmed log. */
@Tag("slow")
final class IncompleteMemberIT {
    private static final int MIB = 1024 * 1024;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(2);

    private String member(final int id) {
        return id + "=127.0.0.1:" + cluster.peerPort(id) + ":" + cluster.clientPort(id);
    }

    @Test
    void toolsSayWhatALearnerLacksBeforeAnyConfirmation() throws IOException {
        cluster.setting(1, "cluster", member(1)).setting(2, "join", true).start(1);
        cluster.awaitLeader();
        try (RespClient client = cluster.client(1)) {
            for (int i = 1; i <= 20; i++) {
                assertEquals(i + "-0", client.call("XADD", "s", i + "-0", "f", "v"));
            }
            long last = 0;
            for (int i = 0; i < 66; i++) {
                last = cluster.append("x".repeat(MIB));
            }
            assertEquals(last, client.call("TRIM", last));
        }
        ProcessCluster.untilTrue(
                "the first file to be deleted",
                () -> Files.notExists(cluster.dataDir(1).resolve("19700101-000001R.cq4")));
        assertEquals(0, cluster.terminate(1));

        // With a lower limit, replication stalls at the first large entry, which precedes the moved messages.
        cluster.setting("max-entry-bytes", 1024).start(1);
        cluster.awaitLeader();
        cluster.start(2);
        try (RespClient client = cluster.client(1)) {
            assertInstanceOf(
                    Long.class, client.call("ADD", 2, "127.0.0.1:" + cluster.peerPort(2), cluster.clientAddress(2)));
        }
        ProcessCluster.untilTrue("the learner to start its log", () -> cluster.figure(2, "last_index") > 0);
        assertEquals(0, cluster.terminate(2));
        assertEquals(0, cluster.terminate(1));

        ToolRun.offline(cluster, 2, "--verify").expect(1, "missing           all streams");
        final ToolRun unconfirmed = ToolRun.offline(cluster, 2, "--survivor");
        unconfirmed.expect(1, "missing           all streams");
        unconfirmed.expect(1, "nothing was changed");
        ToolRun.offline(cluster, 1, "--verify").expect(0, "20 live messages, all found");
    }
}
