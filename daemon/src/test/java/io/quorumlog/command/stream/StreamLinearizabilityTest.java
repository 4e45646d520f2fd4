package io.quorumlog.command.stream;

import static io.quorumlog.command.stream.StreamModel.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables include uncommitted entries and may be stale, but no reply shows either. */
class StreamLinearizabilityTest {
    private final ScriptedCluster cluster = new ScriptedCluster(3);
    private final Member leader = cluster.leader(cluster.members);
    private final Member follower = cluster.except(leader).get(0);

    /** Passes a request to a member through another connection, without an iteration. */
    private ReplicaClient submit(final Member member, final String request) {
        final ReplicaClient other = new ReplicaClient(member.replica, () -> cluster.run(1));
        other.send(request);
        other.offer();
        return other;
    }

    private static void assertRefused(final String reply) {
        assertTrue(reply.matches("-NOT?LEADER .*"), reply);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XLEN a",
                "XRANGE a - +",
                "XREAD STREAMS a 1",
                "EXISTS b",
                "XADD a IFLAST 2 3 f v",
                "XDEL a 2",
                "XADD b NOMKSTREAM * f v"
            })
    void deposedLeaderDoesNotAnswerFromItsOldState(final String request) {
        leader.ask("XADD a 1 f v");
        cluster.run(100);
        leader.isPaused = true;
        cluster.cutOff(leader);
        assertEquals("$3 2-0 $3 1-0", cluster.leader(cluster.except(leader)).ask("XADD a 2 f v", "XADD b 1 f v"));
        leader.isPaused = false;

        leader.client.send(request);
        cluster.run(1);
        assertTrue(leader.replica.isLeader());
        leader.client.session.onProgress(); // Makes it look at its pending replies, as any event would.
        assertRefused(leader.ask());
    }

    @Test
    void followerReadsWhatWasAcknowledgedBefore() {
        for (int i = 1; i <= 5; i++) {
            follower.isPaused = true;
            leader.ask("XADD a " + i + " f v");
            follower.client.send("XLEN a");
            follower.client.offer();
            follower.isPaused = false;
            follower.client.await();
            assertEquals(":" + i, follower.client.replies());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"XLEN a", "XRANGE a - +", "XREAD STREAMS a 0", "TYPE a"})
    void readDoesNotShowAnUncommittedMessage(final String request) {
        leader.client.send(request);
        cluster.run(1);
        // The followers confirm the read. The message arrives before their replies, and never leaves the leader.
        leader.isPaused = true;
        cluster.run(2);
        cluster.members.forEach(each -> each.isPaused = each != leader);
        submit(leader, "XADD a 1 f v");

        assertRefused(leader.ask());
    }

    @ParameterizedTest
    @ValueSource(strings = {"XADD a 1 f v", "XADD a IFLAST 0 2 f v", "XTRIM a MAXLEN 5"})
    void refusalDoesNotRestOnAnUncommittedMessage(final String request) {
        cluster.members.forEach(each -> each.isPaused = each != leader);
        submit(leader, "XADD a 1 f v");
        assertRefused(leader.ask(request));
    }

    @Test
    void blockedReadSurvivesAFailoverAndSkipsTheLostMessage() {
        leader.ask("XADD a 1 f v");
        leader.client.send("XREAD BLOCK 0 STREAMS a $");
        follower.client.send("XREAD BLOCK 0 STREAMS a $");
        cluster.run(200);
        cluster.cutOff(leader);
        submit(leader, "XADD a 2 f lost");
        cluster.run(1);
        leader.isPaused = true;
        assertEquals("$3 2-0", submitAndAwait(cluster.leader(cluster.except(leader)), "XADD a 2 f kept"));
        leader.isPaused = false;
        cluster.connect(cluster.members);

        for (final Member each : List.of(leader, follower)) {
            assertEquals("*1 *2 $1 a *1 " + message("2-0", "kept"), each.ask());
        }
    }

    private String submitAndAwait(final Member member, final String request) {
        final ReplicaClient other = submit(member, request);
        other.await();
        return other.replies();
    }

    @Test
    void blockedReadEndsOnAMemberThatIsCutOff() {
        follower.client.send("XREAD BLOCK 0 STREAMS a $");
        cluster.run(3000);
        assertEquals("", follower.client.replies());
        cluster.cutOff(follower);
        assertRefused(follower.ask());
    }

    @Test
    void cachedNodeOfAReplacedEntryIsNotUsed() {
        leader.ask("XADD a 1 f v", "XADD a 2 f v");
        cluster.run(100);
        cluster.cutOff(leader);
        // The new leader's first entry takes the index of this one, so both nodes get the same index.
        submit(leader, "APPEND lost");
        submit(leader, "XADD a 5 f lost");
        submit(leader, "XDEL a 4");
        cluster.leader(cluster.except(leader)).ask("XADD a 3 f kept");
        cluster.connect(cluster.members);
        cluster.run(200);

        assertEquals("*1 " + message("3-0", "kept"), leader.ask("XRANGE a 3 +"));
    }

    @Test
    void splitDeletionThatLosesItsLeaderIsUncertain() {
        IntStream.range(0, 200).forEach(i -> leader.ask("XADD s" + i + " 1 f v"));
        leader.client.send(
                "DEL" + IntStream.range(0, 200).mapToObj(i -> " s" + i).collect(Collectors.joining()));
        cluster.run(1);
        leader.isPaused = true;
        final Member successor = cluster.leader(cluster.except(leader));
        assertEquals(":72", successor.ask("DBSIZE"));
        leader.isPaused = false;

        assertTrue(leader.ask().startsWith("-UNCERTAIN "));
    }
}
