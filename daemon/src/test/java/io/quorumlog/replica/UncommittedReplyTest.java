package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ScriptedCluster.Member;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader's table includes uncommitted entries, which may still be lost. */
class UncommittedReplyTest {
    private final ScriptedCluster cluster = new ScriptedCluster(3);

    /** Number 1 would be answered with SKIPPED, and number 2 with its index. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void replyIsNotDerivedFromAnUncommittedEntry(final int seq) {
        final Member leader = cluster.leader(cluster.members);
        final String once = leader.register();
        // This entry commits while the request waits, which makes the leader look at its pending replies.
        final long earlier = leader.log.lastIndex() + 1;
        submit(leader, "APPEND earlier");
        cluster.run(1);
        leader.isPaused = true;
        cluster.await("the replication", () -> cluster.except(leader).get(0).log.lastIndex() == earlier);
        cluster.run(1); // The followers acknowledge it.
        cluster.members.forEach(each -> each.isPaused = each != leader);
        submit(leader, once + "2 x");
        assertTrue(leader.replica.commitIndex() < earlier && leader.log.lastIndex() > earlier);

        final String reply = leader.ask(once + seq + " x");

        assertEquals(earlier, leader.replica.commitIndex());
        assertTrue(reply.startsWith("-NOLEADER "), reply);
    }

    /** Passes a request to a member through another connection, without an iteration. */
    private void submit(final Member member, final String request) {
        final ReplicaClient other = new ReplicaClient(member.replica, () -> cluster.run(1));
        other.send(request);
        other.offer();
    }
}
