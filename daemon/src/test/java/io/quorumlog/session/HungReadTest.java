package io.quorumlog.session;

import static io.quorumlog.replica.GroupReplies.adds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.replica.SlowDisk;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A request ends in time even if its read of the disk never does. */
class HungReadTest {
    private static final int TIMEOUT_MS = ScriptedCluster.ELECTION_TIMEOUT_MS;

    private final ScriptedCluster cluster = new ScriptedCluster(3);
    private final Map<Member, SlowDisk> disks = new HashMap<>();
    private Member leader;
    private Member follower;

    @BeforeEach
    void restartWithColdMessages() {
        leader = cluster.awaitAllFollow();
        leader.ask("APPEND first");
        leader.ask(adds("s", 1, 300));
        leader.ask("XGROUP CREATE s g 0");
        cluster.awaitAllFollow();
        for (final Member member : cluster.members) {
            cluster.cutOff(member);
            disks.put(member, new SlowDisk(member.stream));
            member.files = disks.get(member);
            member.restart();
        }
        cluster.forwarding().heal();
        leader = cluster.awaitAllFollow();
        follower = cluster.except(leader).get(0);
        follower.ask("XADD new 1 f v");
        cluster.run(10 * TIMEOUT_MS);
        disks.values().forEach(SlowDisk::dropCache);
        leader.ask("APPEND " + "x".repeat(4000), "APPEND " + "x".repeat(4000));
        cluster.awaitAllFollow();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XRANGE s - +",
                "XDEL s 7",
                "XREADGROUP GROUP g c COUNT 5 STREAMS s >",
                "MULTI;XDEL s 7;EXEC",
                "READ 1"
            })
    void connectionClosesAfterTenElectionTimeoutsAndOthersGoOn(final String requests) {
        disks.get(leader).delay = Integer.MAX_VALUE;
        final ReplicaClient client = leader.connect();
        final ReplicaClient blocked = leader.connect();
        client.send(requests.split(";", -1));
        blocked.send("XREAD BLOCK 0 STREAMS other 0");

        cluster.run(9 * TIMEOUT_MS);
        assertFalse(client.session.isFinished());
        cluster.run(3 * TIMEOUT_MS);
        assertTrue(client.session.isFinished());

        assertFalse(blocked.session.isFinished());
        assertEquals(":300", leader.ask("XLEN s"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void requestEndsIfTheLeaderCannotLoadItsTable(final boolean isForwarded) {
        final SlowDisk disk = new SlowDisk(follower.stream);
        disk.dropCache();
        disk.delay = Integer.MAX_VALUE;
        follower.files = disk;
        cluster.cutOff(follower);
        follower.restart();
        cluster.heal();
        cluster.run(TIMEOUT_MS);
        assertEquals("+OK", leader.ask("TRANSFER " + follower.id));

        final ReplicaClient client = (isForwarded ? leader : follower).connect();
        client.send("XADD other 1 f v");
        cluster.run(12 * TIMEOUT_MS);
        assertTrue(follower.replica.isLeader());
        assertTrue(isForwarded ? client.replies().startsWith("-NOLEADER") : client.session.isFinished());

        disk.delay = 0;
        cluster.run(TIMEOUT_MS);
        assertEquals("$3 1-0", leader.connect().ask("XADD other 1 f v"));
    }

    @Test
    void interruptedTailLeavesNoWaitToTheNextReply() {
        disks.get(leader).delay = Integer.MAX_VALUE;
        final ReplicaClient client = leader.connect();
        client.send("TAIL 1");
        cluster.run(TIMEOUT_MS);
        client.send("XRANGE new - +");
        cluster.run(TIMEOUT_MS);

        final String replies = client.replies();
        assertTrue(replies.endsWith("$3 1-0 *2 $1 f $1 v"), replies);
    }

    @ParameterizedTest
    @ValueSource(strings = {"XDEL s 7", "XREADGROUP GROUP g c COUNT 5 STREAMS s >", "MULTI;XDEL s 7;EXEC"})
    void forwardedRequestGetsAnErrorAndItsConnectionGoesOn(final String requests) {
        disks.get(leader).delay = Integer.MAX_VALUE;
        final ReplicaClient client = follower.connect();
        client.send(requests.split(";", -1));
        client.send("XADD other 1 f v");

        cluster.run(12 * TIMEOUT_MS);

        final String replies = client.replies();
        assertTrue(replies.matches("(\\+OK \\+QUEUED )?-UNCERTAIN the leader's disk .* \\$3 1-0"), replies);
        assertEquals(":300", client.ask("XLEN s"));
    }
}
