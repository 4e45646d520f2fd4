package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster that version 0.2 created changes its members. */
@Tag("slow")
final class MembershipUpgradeIT {
    @RegisterExtension
    final ChangingCluster cluster = new ChangingCluster(5);

    @Test
    void memberThatWasAwayFindsThatTheLevelRoseAndAllOthersWereReplaced() throws IOException {
        StoredRelease.V0_2.data("killed").unpackInto(cluster);
        for (int id = 1; id <= 3; id++) {
            ToolRun.offline(cluster, id, "--trust-copy").expect(0, "trusted");
            cluster.setting(id, "cluster", cluster.clusterSetting(1, 2, 3));
        }
        cluster.start(1);
        // As on Kubernetes, where a member may get the future settings before anybody is added.
        cluster.join(2, 1, 2, 3, 4, 5);
        cluster.join(4, 1, 2, 3, 4, 5);
        cluster.join(5, 1, 2, 3, 4, 5);
        cluster.awaitLeader();

        cluster.change("REPLACE", 1, 4, cluster.peerAddress(4), cluster.clientAddress(4));
        cluster.change("REPLACE", 2, 5, cluster.peerAddress(5), cluster.clientAddress(5));
        cluster.awaitRemoved(1);
        cluster.awaitRemoved(2);

        cluster.start(3);
        cluster.awaitVoters(3, 4, 5);
        cluster.kill(4);
        final long after = cluster.append("after");
        final List<RespClient.Entry> log = cluster.awaitEqualLogs();
        assertEquals(Level.OLDEST, cluster.figure(3, "level"));
        assertEquals(
                100,
                log.stream()
                        .filter(entry -> entry.payload().startsWith("quiet "))
                        .count());
        assertTrue(log.stream().anyMatch(entry -> entry.index() == after), log::toString);
    }
}
