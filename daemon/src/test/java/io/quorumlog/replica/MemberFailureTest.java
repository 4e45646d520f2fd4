package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.raft.RoleKind;
import io.quorumlog.replica.ScriptedCluster.Member;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What clients see when members die, stall, lose their disks or are cut off. */
final class MemberFailureTest {
    private static final int PIPELINED = 50;

    private final ScriptedCluster cluster = new ScriptedCluster(3);
    private final Member leader = cluster.awaitAllFollow();
    private final List<Member> followers = cluster.except(leader);

    @Test
    void withoutAMajorityAppendsAreRefusedAndReadsContinue() {
        append(leader, "kept");

        followers.forEach(cluster::kill);
        cluster.await("the leader to step down", () -> !leader.replica.isLeader());

        final String status = leader.ask("STATUS");
        assertTrue(status.contains("leader_id:0"), status);
        final String reply = leader.ask("APPEND x");
        assertTrue(reply.startsWith("-NOLEADER"), reply);
        assertEquals(List.of("kept"), ReadEntry.payloads(ReadEntry.readAll(leader.client)));
        assertEquals("+PONG", leader.ask("PING"));
    }

    @Test
    void leaderThatIsCutOffPromisesNothing() {
        append(leader, "before");

        cluster.cutOff(leader);
        for (int i = 0; i < PIPELINED; i++) {
            leader.client.send("LAST", "APPEND lost-" + i);
        }
        append(cluster.leader(followers), "after");

        leader.client.await();
        final List<String> replies = leader.client.replyLines();
        assertEquals(2 * PIPELINED, replies.size());
        replies.forEach(MemberFailureTest::assertNoPromise);
        assertNoPromise(leader.ask("LAST"));
        assertNoPromise(leader.ask("APPEND refused"));
        assertEquals(List.of("before"), ReadEntry.payloads(ReadEntry.readAll(leader.client)));
        final RoleKind role = leader.replica.role();
        assertTrue(role == RoleKind.FOLLOWER || role == RoleKind.PRE_CANDIDATE, role::toString);

        cluster.heal();
        assertEquals(List.of("before", "after"), payloads());
    }

    @Test
    void uncommittedEntriesOfADeadLeaderAreReplaced() {
        append(leader, "before");
        cluster.cutOff(leader);
        final long last = leader.log.lastIndex() + PIPELINED;
        for (int i = 0; i < PIPELINED; i++) {
            leader.client.send("APPEND lost-" + i);
        }
        cluster.await("the leader to store the entries", () -> leader.log.lastIndex() == last);

        cluster.kill(leader);
        append(cluster.leader(followers), "after");
        leader.restart();
        assertEquals(last, leader.log.lastIndex());
        cluster.heal();

        assertEquals(List.of("before", "after"), payloads());
    }

    @Test
    void stalledLeaderIsReplacedAndReturnsAsAFollower() {
        append(leader, "before");
        final ScriptedLoad load = new ScriptedLoad(cluster);
        load.awaitMore(20);
        load.await("appends in flight", () -> leader.log.lastIndex() > leader.replica.commitIndex());

        leader.isStalled = true;
        load.awaitMore(50);
        leader.isStalled = false;
        load.awaitMore(50);

        assertEquals(RoleKind.FOLLOWER, leader.replica.role());
        load.assertLogsMatchReplies();
        assertEquals("before", payloads().get(0));
    }

    @Test
    void everyEntrySurvivesARestartOfAllMembers() {
        final List<String> appended =
                IntStream.range(0, 50).mapToObj(i -> "entry-" + i).toList();
        appended.forEach(payload -> append(leader, payload));

        cluster.members.forEach(cluster::kill);
        cluster.members.forEach(Member::restart);
        cluster.heal();

        assertEquals(appended, payloads());
    }

    private static void append(final Member member, final String payload) {
        final String reply = member.ask("APPEND " + payload);
        assertTrue(reply.matches(":\\d+"), reply);
    }

    private static void assertNoPromise(final String reply) {
        assertTrue(reply.matches("-(NOLEADER|NOTLEADER|UNCERTAIN) .*"), reply);
    }

    private List<String> payloads() {
        return ReadEntry.payloads(cluster.awaitEqualLogs());
    }
}
