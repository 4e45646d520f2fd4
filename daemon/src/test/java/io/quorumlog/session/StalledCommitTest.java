package io.quorumlog.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.table.TableLimits;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader whose majority answers heartbeats, but does not store its entries. */
class StalledCommitTest {
    private static final int TIMEOUT_MS = ScriptedCluster.ELECTION_TIMEOUT_MS;

    private final ScriptedCluster cluster = new ScriptedCluster(3, 2 << 20, id -> TableLimits.DEFAULT).forwarding();
    private final Member leader = cluster.awaitAllFollow();
    private final Member lagging = cluster.except(leader).get(0);
    private final Member other = cluster.except(leader).get(1);

    @ParameterizedTest
    @ValueSource(strings = {"killed", "silent"})
    void writesEndWhileAFollowerCatchesUpAndRetriesAddNoCopies(final String otherFollower) {
        lagging.losesEntries = true;
        leader.ask("XADD s * f old");
        if (otherFollower.equals("killed")) {
            cluster.kill(other);
        } else {
            cluster.cutOff(other);
        }

        for (int attempt = 0; attempt < 3; attempt++) {
            final ReplicaClient client = leader.connect();
            client.send("XADD s * f new");
            run(cluster, leader, 9);
            assertFalse(client.session.isFinished(), "attempt " + attempt);
            run(cluster, leader, 3);
            assertTrue(client.session.isFinished(), "attempt " + attempt);
        }

        final ReplicaClient last = leader.connect();
        last.send("XADD s 9999999999999 f last", "XLEN s");
        run(cluster, leader, 1);
        lagging.losesEntries = false;
        last.await();
        assertEquals("$15 9999999999999-0 :3", last.replies());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XREADGROUP GROUP g c STREAMS s >",
                "XREADGROUP GROUP g c BLOCK 0 STREAMS s >",
                "XREADGROUP GROUP g c STREAMS s 0",
                "XCLAIM s g d 0 1",
                "XAUTOCLAIM s g d 0 0",
                "XACK s g 1",
                "MULTI;XADD s * f v;EXEC",
                "APPEND a",
                "XREAD STREAMS s 0",
                "XRANGE s - +"
            })
    void requestsThatArriveDuringTheStallEndToo(final String requests) {
        lagging.losesEntries = true;
        leader.ask("XADD s 1 f v", "XADD s 2 f v", "XGROUP CREATE s g 0", "XREADGROUP GROUP g c COUNT 1 STREAMS s >");
        cluster.kill(other);
        leader.client.send("XADD s 3 f v");
        run(cluster, leader, 12);

        final ReplicaClient client = leader.connect();
        client.send(requests.split(";", -1));
        run(cluster, leader, 12);

        assertTrue(client.session.isFinished() || !client.isBusy());
    }

    @Test
    void forwardedWriteIsUncertainAndItsRetryDoesNotRun() {
        final ScriptedCluster five = new ScriptedCluster(5).forwarding();
        final Member head = five.awaitAllFollow();
        final Member origin = five.except(head).get(0);
        five.except(head).get(1).losesEntries = true;
        origin.ask("XADD s * f old");
        five.kill(five.except(head).get(2));
        five.kill(five.except(head).get(3));

        origin.client.send("XADD s * f new");
        run(five, head, 12);

        final String reply = origin.client.replies();
        assertTrue(reply.startsWith("-UNCERTAIN the leader can't commit"), "reply: " + reply);
        origin.client.send("XADD s * f new");
        run(five, head, 2);
        assertTrue(origin.client.replies().startsWith("-NOLEADER"));
        five.except(head).get(1).losesEntries = false;
        five.run(TIMEOUT_MS);
        assertEquals("$15 9999999999999-0 :3", origin.ask("XADD s 9999999999999 f last", "XLEN s"));
    }

    /** The watchdog does not know this cause: the leader can't send an entry that exceeds its new limit. */
    @Test
    void writesEndIfAnUncommittedEntryExceedsALoweredLimit() {
        restart(1 << 20, leader, lagging, other);
        cluster.awaitAllFollow();
        assertTrue(leader.replica.isLeader());
        cluster.kill(lagging);
        cluster.kill(other);
        leader.client.send("XADD s * f " + "v".repeat(900_000));
        cluster.run(2);
        restart(65_536, leader, lagging);
        cluster.leader(List.of(leader));

        leader.client.send("XADD s * f small");
        run(cluster, leader, 12);

        assertTrue(
                leader.client.replies().startsWith("-UNCERTAIN replication stalled before the change was committed"));
        assertTrue(leader.client.session.isFinished());
        assertEquals(1, leader.replica.figures().stalledConnectionsTotal());
        assertTrue(leader.environment
                .notices()
                .toString()
                .contains("ended, because nothing has been committed for 10 election timeouts"));
    }

    private void restart(final int maxEntryBytes, final Member... members) {
        for (final Member member : members) {
            cluster.cutOff(member);
            member.maxEntryBytes = maxEntryBytes;
            member.restart();
        }
        cluster.connect(List.of(members));
    }

    @Test
    void eachRequestThatHasRunGetsItsErrorWithTheCause() {
        lagging.losesEntries = true;
        leader.ask("XADD s * f old");
        cluster.kill(other);
        final long next = leader.log.lastIndex() + 1;

        leader.client.send("APPEND a", "APPEND b", "PING");
        run(cluster, leader, 12);

        final List<String> replies = leader.client.replyLines();
        assertEquals(2, replies.size(), replies::toString);
        assertTrue(
                replies.get(1)
                        .matches("-UNCERTAIN replication stalled before entry " + (next + 1)
                                + " .*; a follower must catch up.*"),
                replies::toString);
        assertTrue(leader.client.session.isFinished());
    }

    /** Such a follower has all committed entries, and looks as if a large entry were still on its way. */
    @ParameterizedTest
    @ValueSource(strings = {"APPEND a", "LAST"})
    void requestEndsIfTheOnlyFollowerSendsNothingButKeepAlives(final String request) {
        cluster.kill(other);
        lagging.losesEntries = true;
        lagging.isStalled = true;

        leader.client.send(request);
        run(cluster, leader, 14);

        assertTrue(leader.client.replies().startsWith(request.equals("LAST") ? "-NOLEADER" : "-UNCERTAIN"));
    }

    /** The followers that get no entries send keep-alives, as while large messages cross a slow link. */
    private static void run(final ScriptedCluster cluster, final Member leader, final int timeouts) {
        for (int ms = 0; ms < timeouts * TIMEOUT_MS; ms++) {
            for (final Member member : cluster.members) {
                if (member.losesEntries) {
                    leader.replica.onPeerAlive(member.id);
                }
            }
            cluster.run(1);
        }
        assertTrue(leader.replica.isLeader());
    }
}
