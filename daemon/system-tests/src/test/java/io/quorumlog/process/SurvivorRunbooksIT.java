package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The runbooks of {@code docs/operate/recovery.md} that use {@code --survivor}, with their own commands. */
@Tag("slow")
final class SurvivorRunbooksIT {
    private static final String EXPLANATION = "the cluster was re-created from a survivor";

    @RegisterExtension
    final ChangingCluster cluster = new ChangingCluster(6);

    @Test
    void clusterLosesItsMajorityAndLaterAllItsDisks() throws IOException {
        cluster.withShortElectionTimeout();
        cluster.bootstrap(1, 2, 3);
        cluster.awaitLevel(Level.NEWEST);
        final List<RespClient.Entry> before = loseMajorityAndRecover();
        assertOldMemberIsRefused();

        for (final int id : List.of(4, 5)) {
            cluster.join(id, 1, 4, 5);
            cluster.change("ADD", id, cluster.peerAddress(id), cluster.clientAddress(id));
        }
        cluster.awaitVoters(1, 4, 5);
        assertEquals(before, cluster.awaitEqualLogs());

        restoreChangedCluster();
    }

    /** Returns the entries that the survivor had. */
    private List<RespClient.Entry> loseMajorityAndRecover() throws IOException {
        try (ClientProcess writer = cli("writer", "--writer", "billing");
                ClientProcess tail = cli("tail", "tail", "0")) {
            writer.type("append kept");
            writer.awaitLine(1);
            tail.awaitLine(1);
            final List<RespClient.Entry> before = cluster.awaitEqualLogs();
            final String clusterId = cluster.status(1).get("cluster_id");
            // A member can commit and serve an entry before it has stored it.
            final long kept = before.get(before.size() - 1).index();
            ProcessCluster.untilTrue("member 1 to store the entry", () -> cluster.figure(1, "durable_index") >= kept);
            cluster.kill(1);
            writer.type("append lost");
            writer.awaitLine(2);
            tail.awaitLine(2);
            cluster.kill(2);
            cluster.kill(3);

            recoverFromMemberOne(clusterId);

            writer.type("append refused");
            for (final ClientProcess client : List.of(writer, tail)) {
                final String errors = client.awaitFailure();
                assertTrue(errors.contains(EXPLANATION), errors);
            }
            return before;
        }
    }

    private void recoverFromMemberOne(final String clusterId) throws IOException {
        final Runbook runbook = new Runbook(cluster, "recovery.md", "Recover from one survivor");
        final String summary = runbook.runOn(1, "");
        assertTrue(summary.matches("(?s).*\nentries +[0-9]+ to [0-9]+@[0-9]+.*"), summary);
        runbook.runOn(1, clusterId + "\n");
        runbook.start(1).assertFinished();
        cluster.awaitVoters(1);
        assertEquals(1, cluster.awaitLeader());
        assertNotEquals(clusterId, cluster.status(1).get("cluster_id"));
    }

    private void assertOldMemberIsRefused() {
        final long term = cluster.figure(1, "term");
        cluster.node(2).forgetOutput();
        cluster.start(2);
        cluster.awaitOutput(2, "--survivor");
        cluster.kill(2);
        assertEquals(term, cluster.figure(1, "term"));
    }

    private void restoreChangedCluster() throws IOException {
        cluster.append("in the backup");
        final List<RespClient.Entry> before = cluster.awaitEqualLogs();
        final String clusterId = cluster.status(1).get("cluster_id");
        assertEquals(0, cluster.terminate(1));
        new Runbook(cluster, "recovery.md", "Back up a data directory").runOn(1, "");
        cluster.append("after the backup");
        cluster.kill(4);
        cluster.kill(5);
        cluster.wipe(1);

        final Runbook restore = new Runbook(cluster, "recovery.md", "Restore a cluster from one copy");
        restore.runOn(1, "");
        restore.assertFinished();
        cluster.node(1).forgetOutput();
        cluster.start(1);
        cluster.awaitOutput(1, "--survivor");
        assertEquals(0, cluster.terminate(1));
        recoverFromMemberOne(clusterId);

        cluster.join(6, 1, 6);
        cluster.change("ADD", 6, cluster.peerAddress(6), cluster.clientAddress(6));
        cluster.awaitVoters(1, 6);
        assertEquals(before, cluster.awaitEqualLogs());
    }

    private ClientProcess cli(final String name, final String... arguments) {
        final List<String> all = new ArrayList<>(
                List.of("--servers", cluster.servers(1, 2, 3), "--timeout", "" + ProcessCluster.PATIENCE.toSeconds()));
        all.addAll(List.of(arguments));
        return new ClientProcess(
                name, Version.TODAY.script("client", all), cluster.directory().resolve(name));
    }
}
