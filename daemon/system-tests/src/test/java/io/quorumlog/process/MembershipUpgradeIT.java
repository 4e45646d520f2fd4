package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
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
    void memberThatWasAwayFindsThatTheLevelRoseAndAllOthersWereReplaced() {
        final List<Integer> founders = List.of(1, 2, 3);
        founders.forEach(id -> cluster.giveVersion(id, Version.released("b55e79c")));
        cluster.bootstrap(1, 2, 3);
        cluster.awaitLevel(Level.RETENTION);
        cluster.append("before");
        final List<RespClient.Entry> before = cluster.awaitEqualLogs();

        cluster.killAll();
        founders.forEach(id -> cluster.giveVersion(id, Version.TODAY));
        cluster.start(1);
        // As on Kubernetes, where a member may get the future settings before anybody is added.
        cluster.join(2, 1, 2, 3, 4, 5);
        cluster.join(4, 1, 2, 3, 4, 5);
        cluster.join(5, 1, 2, 3, 4, 5);
        ProcessCluster.untilTrue("a refusal that names the level", () -> {
            try (RespClient client = cluster.client(cluster.awaitLeader())) {
                final Object reply = client.call("ADD", 4, cluster.peerAddress(4), cluster.clientAddress(4));
                return assertInstanceOf(RespClient.Failure.class, reply)
                        .message()
                        .contains("ADD needs level 4");
            }
        });

        cluster.change("LEVEL", Level.MEMBERSHIP);
        cluster.change("REPLACE", 1, 4, cluster.peerAddress(4), cluster.clientAddress(4));
        cluster.change("REPLACE", 2, 5, cluster.peerAddress(5), cluster.clientAddress(5));
        cluster.awaitRemoved(1);
        cluster.awaitRemoved(2);

        cluster.start(3);
        cluster.awaitVoters(3, 4, 5);
        cluster.kill(4);
        final long after = cluster.append("after");
        final List<RespClient.Entry> log = cluster.awaitEqualLogs();
        assertEquals(before, log.subList(0, before.size()));
        assertTrue(log.stream().anyMatch(entry -> entry.index() == after), log::toString);
    }
}
