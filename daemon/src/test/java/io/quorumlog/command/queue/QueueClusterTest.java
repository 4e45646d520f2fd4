package io.quorumlog.command.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.command.queue.QueueClient.Answer;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.table.TableLimits;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** XQUEUE works through any node, in a failover and on a full disk. */
@NullMarked
final class QueueClusterTest {
    private static final String WHOLE = "DECLARE q ORDERBY k RATE 2 RATE-MS 1000 TRACKED 1 KEEPLAST 9 ONDEAD $";
    private static final String[] TRANSACTION = {"MULTI", "XQUEUE " + WHOLE, "EXEC"};
    private static final Answer UNCHANGED = new Answer("", "", "workers", "");

    private static ScriptedCluster newCluster() {
        return new ScriptedCluster(3, 1 << 20, id -> TableLimits.DEFAULT).forwarding();
    }

    private static Member choose(final ScriptedCluster cluster, final boolean isLeader) {
        final Member leader = cluster.awaitAllFollow();
        return isLeader ? leader : cluster.except(leader).get(0);
    }

    @Test
    void concurrentDeclarationsThroughAllNodesLoseNoGuarantee() {
        final ScriptedCluster cluster = newCluster();
        cluster.awaitAllFollow();
        final String[] options = {"SCHEDULED 1", "ORDERBY k", "RATE 2 RATE-MS 1000"};

        cluster.members.forEach(each -> each.client.send("MULTI", "XQUEUE DECLARE q " + options[each.id - 1], "EXEC"));

        for (final Member each : cluster.members) {
            each.client.await();
            final String reply = each.client.replies();
            assertTrue(reply.startsWith("+OK +QUEUED *1 *8 "), reply);
        }
        for (final Member each : cluster.members) {
            assertEquals(UNCHANGED, new QueueClient(each.client).read("DECLARE q " + String.join(" ", options)));
        }
    }

    /** The reply lists the commands, so it also shows that they have run once. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void clientDoesNotNoticeAFailoverAtAnyMoment(final boolean isAtLeader) {
        final String expected = newCluster().awaitAllFollow().ask(TRANSACTION);
        for (int ms = 0; ms < 8; ms++) {
            final ScriptedCluster cluster = newCluster();
            final Member leader = cluster.awaitAllFollow();
            final Member origin = choose(cluster, isAtLeader);
            origin.ask("DEL none");

            origin.client.send(TRANSACTION);
            cluster.run(ms);
            cluster.cutOff(leader);
            cluster.closeBrokenConnections();
            cluster.leader(cluster.except(leader));
            cluster.heal();

            origin.client.await();
            assertEquals(expected, origin.client.replies(), "after " + ms + " ms");
            assertEquals(UNCHANGED, new QueueClient(origin.client).read(WHOLE));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void fullDiskRefusesOnlyAChange(final boolean isAtLeader) {
        final ScriptedCluster cluster = newCluster();
        final QueueClient client = new QueueClient(choose(cluster, isAtLeader).client);
        new QueueClient(cluster.awaitAllFollow().client).given("XQUEUE " + WHOLE);
        for (final Member each : cluster.members) {
            each.disk.free = 0;
            each.disk.isUsingReserve = true;
        }
        cluster.run(2000);

        // A follower's first request also opens its channel, which takes log entries.
        assertEquals(UNCHANGED, client.exec(WHOLE));
        final long lastIndex = cluster.awaitAllFollow().log.lastIndex();
        assertEquals(UNCHANGED, client.exec(WHOLE));
        assertEquals(UNCHANGED, client.exec("OPEN q MINDELIVER 5 ONDEAD $"));
        assertEquals(lastIndex, cluster.awaitAllFollow().log.lastIndex());
        final String error = client.exec("DECLARE other").error();
        assertTrue(error.startsWith("OOM"), error);
        assertEquals(":0", client.client().ask("EXISTS other"));
    }

    @Test
    void expiredQueueIsCreatedAgainThroughAFollower() {
        final ScriptedCluster cluster = newCluster();
        final QueueClient client = new QueueClient(choose(cluster, false).client);
        final Answer created = client.exec("DECLARE q");
        client.given("PEXPIRE q 50");
        cluster.members.forEach(each -> each.clockOffsetMs = 100);

        assertEquals(created, client.exec("DECLARE q"));
    }
}
