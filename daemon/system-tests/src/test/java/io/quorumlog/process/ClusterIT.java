package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three nodes as a client sees them. */
final class ClusterIT {
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster(3);

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @Test
    void aFollowerNamesTheLeadersClientAddress() {
        final ProcessCluster shared = SHARED.get();
        final int leader = shared.awaitAllFollow();
        final int follower = shared.follower(leader);
        try (RespClient client = shared.client(follower)) {
            final RespClient.Failure failure = assertInstanceOf(RespClient.Failure.class, client.call("APPEND", "x"));

            assertEquals("NOTLEADER " + leader + " " + shared.clientAddress(leader), failure.message());
            assertEquals(List.of((long) leader, shared.clientAddress(leader)), client.call("LEADER"));
        }
    }

    @Test
    void leadershipIsTransferredToTheMemberAskedFor() {
        final ProcessCluster shared = SHARED.get();
        final int leader = shared.awaitAllFollow();
        final int target = shared.follower(leader);
        // Until the target's disk has caught up, the leader takes it for blank.
        final String matched = ",match_index=" + shared.append("before") + ",";
        ProcessCluster.untilTrue(
                "the target to acknowledge the entry",
                () -> shared.status(leader).getOrDefault("member_" + target, "").contains(matched));
        try (RespClient client = shared.client(leader)) {
            assertInstanceOf(RespClient.Failure.class, client.call("TRANSFER", 9));
            assertEquals("OK", client.call("TRANSFER", target));
        }

        assertEquals(target, shared.awaitLeader());
    }

    @Test
    @Tag("slow")
    void aTransferToADeadMemberFailsAndTheLeaderStays() {
        final int leader = cluster.startAll();
        final int target = cluster.follower(leader);
        cluster.kill(target);
        try (RespClient client = cluster.client(leader)) {
            assertInstanceOf(RespClient.Failure.class, client.call("TRANSFER", target));
            ProcessCluster.untilTrue("appends to go on", () -> client.call("APPEND", "x") instanceof Long);
        }
    }

    @Test
    @Tag("slow")
    void aLeaderThatWakesAnswersNothingStale() {
        cluster.withShortElectionTimeout();
        final int leader = cluster.startAll();
        try (RespClient client = cluster.client(leader)) {
            client.call("APPEND", "before");
            cluster.pause(leader);
            final long index = cluster.append("after");
            for (int i = 0; i < 50; i++) {
                client.send("LAST");
            }
            cluster.resume(leader);
            for (int i = 0; i < 50; i++) {
                final Object reply = client.receive();
                assertTrue(
                        reply instanceof RespClient.Failure || (Long) reply >= index,
                        () -> reply + " after " + index + " was acknowledged");
            }
        }
    }
}
