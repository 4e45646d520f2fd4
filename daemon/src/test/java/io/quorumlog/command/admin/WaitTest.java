package io.quorumlog.command.admin;

import static io.quorumlog.transaction.StreamTransactionTest.exec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import org.junit.jupiter.api.Test;

/** WAIT and WAITAOF count only members that have the connection's writes. */
class WaitTest {
    private final ScriptedCluster cluster = new ScriptedCluster(3);
    private final Member leader = cluster.leader(cluster.members);
    private final Member follower = cluster.except(leader).get(0);

    @Test
    void waitsForMoreThanAMajorityUntilItsTimeout() {
        follower.isPaused = true;
        assertEquals("$3 1-0 :1 :1 *2 :1 :1", leader.ask("XADD a 1 f v", "WAIT 1 0", "WAIT 2 30", "WAITAOF 1 2 30"));

        leader.client.send("WAIT 2 0", "WAITAOF 1 2 0");
        cluster.run(1000);
        assertEquals("", leader.client.replies());
        follower.isPaused = false;
        assertEquals(":2 *2 :1 :2 :2", leader.ask("WAIT 3 30"));
    }

    @Test
    void learnerDoesNotCount() {
        final Member learner = cluster.newNode();
        leader.ask("ADD 4 peer:4 client:4");
        cluster.connect(cluster.members);
        final long index = leader.replica.commitIndex();
        leader.client.send("WAIT 3 0");
        cluster.stepUntil(() -> leader.log.membership().isVoter(learner.id)
                || !leader.client.replies().isEmpty());

        assertTrue(leader.log.membership().isVoter(learner.id));
        assertEquals(":3", leader.ask());
        assertTrue(learner.log.lastIndex() >= index);
    }

    @Test
    void onlyALeaderAnswers() {
        assertTrue(follower.ask("WAIT 0 0").startsWith("-NOTLEADER "));
        cluster.cutOff(leader);
        assertTrue(leader.ask("WAIT 3 0").startsWith("-NOLEADER "));
    }

    @Test
    void transactionDoesNotWaitAndHasNoCopiesOfItsOwnWrites() {
        assertEquals(":2", leader.ask("XADD a 1 f v", "WAIT 2 0").replaceAll(".* ", ""));
        assertEquals(
                "*4 :2 $3 2-0 :0 *2 :0 :0",
                exec(leader.client, "WAIT 3 0", "XADD a 2 f v", "WAIT 1 0", "WAITAOF 1 1 0"));
    }

    @Test
    void invalidArgumentsAreRefused() {
        assertEquals(
                "-ERR value is not an integer or out of range -ERR timeout is negative"
                        + " -ERR value is out of range, value must between 0 and 1"
                        + " -ERR value is out of range, must be positive",
                leader.ask("WAIT x 0", "WAIT 1 -1", "WAITAOF 2 0 0", "WAITAOF 0 -1 0"));
    }
}
