package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ScriptedCluster.Member;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member that is elected between two requests of a writer must not append the second without the first. */
class BurstOrderTest {
    private final ScriptedCluster cluster = new ScriptedCluster(3);
    private final Member leader = cluster.leader(cluster.members);
    private final String once = leader.register();

    @Test
    void numberAfterARefusedOneIsRefusedUntilThatIsResent() {
        final Member follower = cluster.except(leader).get(0);
        final String refusal = follower.ask(once + "1 a");
        assertTrue(refusal.startsWith("-NOTLEADER "), refusal);
        assertTrue(leader.replica.handOver(id -> id == follower.id));
        cluster.leader(List.of(follower));

        final String reply = follower.ask(once + "2 b");

        assertTrue(reply.matches("-NOLEADER .* from number 1"), reply);
        assertResentBurstIsAppended(follower);
    }

    @Test
    void numberAfterALostOneIsRefusedUntilThatIsResent() {
        cluster.cutOff(leader);
        leader.client.send(once + "1 a");
        final long lostIndex = leader.log.lastIndex() + 1;
        cluster.await("the append", () -> leader.log.lastIndex() >= lostIndex);

        // The successor replaces the entry, but commits nothing. So the first request stays unanswered.
        final Member successor = cluster.leader(cluster.except(leader));
        cluster.cutOff(successor);
        cluster.connect(List.of(leader, successor));
        cluster.await("the replacement", () -> leader.log.lastTerm() == successor.replica.term());
        cluster.cutOff(successor);
        cluster.connect(cluster.except(successor));
        cluster.leader(List.of(leader));
        assertEquals("", leader.client.replies());

        final String replies = leader.ask(once + "2 b");

        assertTrue(replies.matches("-NOLEADER .* nothing was appended.* -NOLEADER .* from number 1"), replies);
        assertResentBurstIsAppended(leader);
    }

    private void assertResentBurstIsAppended(final Member member) {
        final String indexes = member.ask(once + "1 a", once + "2 b");
        assertTrue(indexes.matches(":\\d+ :\\d+"), indexes);
        final String entries = member.ask("READ 1");
        assertTrue(entries.matches("\\*2 .* a .* b"), entries);
    }
}
