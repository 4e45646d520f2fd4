package io.quorumlog.transaction;

import static io.quorumlog.transaction.StreamTransactionTest.exec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions and idempotent IDs when the leader is lost. */
class TransactionFailoverTest {
    /** More member iterations than a request takes from its arrival to its reply. */
    private static final int STEPS = 8;

    private ScriptedCluster cluster;
    private Member leader;

    TransactionFailoverTest() {
        begin();
    }

    private void begin() {
        cluster = new ScriptedCluster(3);
        leader = cluster.leader(cluster.members);
        leader.ask("XADD in 1 f v");
    }

    /** Sends requests, and replaces the leader after some iterations. Returns the replies. */
    private String failAfter(final int steps, final boolean crashes, final String... requests) {
        final Member old = leader;
        old.client.send(requests);
        old.client.offer();
        final int[] left = {steps};
        cluster.stepUntil(() -> left[0]-- == 0);
        final String early = old.client.replies();
        cluster.cutOff(old);
        if (crashes) {
            old.restart();
        }
        old.isPaused = true;
        leader = cluster.leader(cluster.except(old));
        leader.ask("APPEND committed");
        old.isPaused = false;
        cluster.connect(cluster.members);
        return (early + " " + old.ask()).strip();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transactionIsWholeAndItsReplyTrueWheneverTheLeaderIsLost(final boolean crashes) {
        final Set<String> outcomes = new TreeSet<>();
        for (int steps = 0; steps <= STEPS; steps++) {
            begin();
            final String reply = failAfter(
                            steps,
                            crashes,
                            "MULTI",
                            "XDEL in 1",
                            "XADD out 1 f v",
                            "XRANGE out - +",
                            "XDEL in 7",
                            "EXEC")
                    .replaceFirst("^\\+OK( \\+QUEUED)+ ?", "");
            final String state = leader.ask("XLEN in", "XLEN out");
            cluster.members.forEach(each -> assertEquals(state, each.ask("XLEN in", "XLEN out")));
            outcomes.add(state + " " + reply.replaceFirst("^-NOT?LEADER .*", "refused"));
        }
        final String done = ":0 :1 *4 :1 $3 1-0 *1 *2 $3 1-0 *2 $1 f $1 v :0";
        assertEquals(crashes ? Set.of(":1 :0 ", ":0 :1 ", done) : Set.of(":1 :0 refused", done), outcomes);
    }

    @Test
    void cutOffLeaderIsUncertain() {
        cluster.cutOff(leader);
        assertTrue(exec(leader.client, "XADD out 1 f v", "XRANGE out - +").matches("-UNCERTAIN [^*]*"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"MULTI;XLEN in;EXEC", "MULTI;XADD in IFLAST 2 3 f v;EXEC", "XADD in IDMP p 1 * f v"})
    void deposedLeaderDoesNotAnswerFromItsOldState(final String requests) {
        leader.ask("XADD in IDMP p 1 * f v");
        cluster.run(100);
        leader.isPaused = true;
        cluster.cutOff(leader);
        cluster.leader(cluster.except(leader)).ask("DEL in", "XADD in 2 f v");

        leader.isPaused = false;
        leader.client.send(requests.split(";", -1));
        cluster.run(1);
        assertTrue(leader.replica.isLeader());
        leader.client.session.onProgress();
        final String replies = leader.ask();
        assertTrue(replies.matches("(\\+OK \\+QUEUED )?-NOT?LEADER .*"), replies);
    }

    @Test
    void changeOfTermFailsAWatch() {
        final Member follower = cluster.except(leader).get(0);
        assertTrue(follower.ask("WATCH in").startsWith("-NOTLEADER "));
        assertEquals("+OK +OK", leader.ask("WATCH in", "TRANSFER " + follower.id));
        assertEquals("*-1", exec(follower.client, "XLEN in"));
        assertEquals("+OK", follower.ask("TRANSFER " + leader.id));
        assertEquals("*-1", exec(leader.client, "XLEN in"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retryWithAnIdempotentIdAddsOneMessageWheneverTheLeaderIsLost(final boolean crashes) {
        final String add = "XADD out IDMP p 1 * f v";
        for (int steps = 0; steps <= STEPS; steps++) {
            begin();
            final String first = failAfter(steps, crashes, add);
            final String id = leader.ask(add);
            assertTrue(first.matches("|-NOT?LEADER .*") || first.equals(id), first + ", then " + id);
            assertEquals("*1 *2 " + id + " *2 $1 f $1 v", leader.ask("XRANGE out - +"));
        }
    }

    @Test
    void duplicateWaitsForTheCommitOfTheOriginal() {
        cluster.cutOff(leader);
        final ReplicaClient first = new ReplicaClient(leader.replica, () -> cluster.run(1));
        first.send("XADD out IDMP p 1 * f v");
        first.offer();
        assertTrue(leader.ask("XADD out IDMP p 1 * f v").matches("-NOT?LEADER .*"));
    }
}
