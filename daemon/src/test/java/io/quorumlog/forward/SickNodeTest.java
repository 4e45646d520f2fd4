package io.quorumlog.forward;

import static io.quorumlog.replica.ScriptedCluster.ELECTION_TIMEOUT_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.GroupReplies;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.session.DrainStage;
import io.quorumlog.table.TableLimits;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients see while their own node hangs, lags, is cut off or shuts down. */
final class SickNodeTest {
    private static final String BLOCK = "XREADGROUP GROUP g c BLOCK 0 STREAMS s >";

    private final ScriptedCluster cluster = new ScriptedCluster(3, 1 << 20, id -> TableLimits.DEFAULT).forwarding();
    private final Member leader = cluster.awaitAllFollow();
    private final Member follower = cluster.except(leader).get(0);
    private final Member third = cluster.except(leader).get(1);

    @BeforeEach
    void createGroup() {
        assertEquals("+OK", follower.ask("XGROUP CREATE s g 0 MKSTREAM"));
    }

    private ReplicaClient sendAt(final Member member, final String... requests) {
        final ReplicaClient client = member.connect();
        client.send(requests);
        cluster.run(30);
        return client;
    }

    private static long errors(final ReplicaClient client) {
        return client.replyLines().stream()
                .filter(line -> line.matches("-(NOT?LEADER|UNCERTAIN) .*"))
                .count();
    }

    @ParameterizedTest
    @ValueSource(strings = {"XREADGROUP GROUP g c BLOCK 500 STREAMS s >", "XADD s IFLAST 7 * f v", "XACK s g 1"})
    void requestOnANodeWhoseDiskHangsEndsInTimeWhileOthersSucceed(final String request) {
        follower.isDiskHung = true;
        leader.ask("XADD other * f v");
        final ReplicaClient client = sendAt(follower, request);
        for (int i = 0; i < 11; i++) {
            assertTrue(follower.ask("XADD other * f v").startsWith("$"));
            cluster.run(ELECTION_TIMEOUT_MS);
        }
        assertEquals(1, errors(client));
        follower.client.session.close();
        cluster.run(8 * ELECTION_TIMEOUT_MS);
        assertFalse(follower.replica.figures().isCaughtUp());
        assertEquals(0, leader.replica.sessions().remoteCount());

        follower.isDiskHung = false;
        cluster.await("readiness", () -> follower.replica.figures().isCaughtUp());
        assertEquals(":0", client.ask("XACK s g 1"));
    }

    @ParameterizedTest
    @CsvSource({
        "XLEN s, false",
        "XLEN s, true",
        "XREAD BLOCK 0 STREAMS s $, false",
        "XREADGROUP GROUP g c STREAMS s >, true"
    })
    void pipelineSharesOneWaitEvenIfItsRestIsReadLater(final String request, final boolean hearsLeader) {
        follower.losesEntries = true;
        leader.ask("XADD other * f v");
        if (!hearsLeader) {
            cluster.cutOff(follower);
            cluster.closeBrokenConnections();
        }
        final ReplicaClient client = sendAt(follower, request);
        cluster.await("the first error", () -> errors(client) == 1);
        for (int i = 0; i < 19; i++) {
            client.send(request);
        }
        cluster.run(2 * ELECTION_TIMEOUT_MS);
        assertEquals(19, errors(client));

        client.send(request);
        cluster.run(9 * ELECTION_TIMEOUT_MS);
        assertEquals("", client.replies());
    }

    /** Like a socket, the connection gets the second part only once its session wants input. */
    @ParameterizedTest
    @ValueSource(strings = {"XLEN s", "XADD s * f v", "XREAD STREAMS s 0"})
    void pipelineThatArrivesInTwoPartsFailsAsAWhole(final String request) {
        cluster.members.forEach(cluster::cutOff);
        cluster.closeBrokenConnections();
        final long startMs = cluster.wallMs();
        final ReplicaClient client = sendAt(follower, "XLEN s", request, "XLEN s");
        cluster.run(100);
        cluster.await("the session to read", client.session::wantsInput);

        client.ask(request, "XLEN s", "XLEN s");

        assertTrue(cluster.wallMs() - startMs <= 12 * ELECTION_TIMEOUT_MS, () -> cluster.wallMs() - startMs + " ms");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void requestsEndIfAHungDiskIsNeededForTheMajority(final boolean isThirdDown) {
        follower.isDiskHung = true;
        third.isDiskHung = !isThirdDown;
        if (isThirdDown) {
            cluster.cutOff(third);
        }
        final List<ReplicaClient> clients = List.of(sendAt(leader, "XADD s * f v"), sendAt(follower, "XADD s * f v"));
        cluster.run(23 * ELECTION_TIMEOUT_MS);
        assertEquals(List.of(1L, 1L), clients.stream().map(SickNodeTest::errors).toList());
        assertFalse(leader.replica.isLeader() || follower.replica.figures().isCaughtUp());

        follower.isDiskHung = false;
        cluster.leader(List.of(leader, follower));
        assertTrue(follower.connect().ask("XADD s * f v").startsWith("$"));
    }

    @Test
    @Tag("slow")
    void waitForMemoryEndsDuringAnOutage() {
        cluster.cutOff(follower);
        final List<ReplicaClient> clients = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            clients.add(follower.connect());
            clients.get(i).send("DEL" + (" " + "k".repeat(250)).repeat(2000));
        }
        cluster.run(22 * ELECTION_TIMEOUT_MS);
        assertEquals(150, clients.stream().mapToLong(SickNodeTest::errors).sum());
    }

    @Test
    void eachConnectionWaitsItsOwnTime() {
        sendAt(follower, BLOCK);
        cluster.members.forEach(cluster::cutOff);
        for (int i = 0; i < 6; i++) {
            cluster.run(ELECTION_TIMEOUT_MS);
            final ReplicaClient producer = sendAt(follower, "XADD s * f v");
            cluster.run(9 * ELECTION_TIMEOUT_MS);
            assertEquals("", producer.replies());
            sendAt(follower, BLOCK);
            cluster.run(2 * ELECTION_TIMEOUT_MS);
            assertEquals(1, errors(producer));
        }
    }

    @Test
    void readThatBlocksRightAfterAnOutageIsNotCutShort() {
        cluster.cutOff(follower);
        assertTrue(follower.ask("XACK s g 1").startsWith("-"));
        cluster.heal();
        cluster.run(100);
        follower.client.send(BLOCK);
        cluster.run(12 * ELECTION_TIMEOUT_MS);
        assertEquals("", follower.client.replies());
    }

    @ParameterizedTest
    @CsvSource({
        "XREAD BLOCK %d STREAMS s $, 0",
        "XREADGROUP GROUP g c BLOCK %d STREAMS s >, 0",
        "XREADGROUP GROUP g c BLOCK %d STREAMS s >, 9000",
        "XREAD BLOCK %d STREAMS s $, 9000"
    })
    void shutdownGivesNoNullToAReadWithoutATimeout(final String read, final int blockMs) {
        for (final Member member : List.of(follower, leader)) {
            final String[] pipeline = {
                "CLIENT SETNAME app", read.formatted(blockMs), "MULTI", "XADD behind * f v", "EXEC"
            };
            final ReplicaClient blocked = sendAt(member, pipeline);
            member.replica.drain(DrainStage.WHEN_IDLE);
            cluster.run(100);
            final String replies = blocked.replies();
            assertTrue(blockMs == 0 ? replies.equals("+OK") : replies.startsWith("+OK *-1 +OK"), replies);
            assertTrue(blocked.session.isFinished());
        }
        assertEquals(blockMs == 0 ? ":0" : ":2", third.ask("XLEN behind"));
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false", "false, true"})
    void libraryThatReadsWithoutATimeoutIsDisconnectedInPlaceOfAnError(final boolean isBlocked, final boolean leads) {
        final Member member = leads ? leader : follower;
        final ReplicaClient reader = sendAt(member, "CLIENT SETNAME app");
        if (!isBlocked) {
            cluster.cutOff(member);
        }
        reader.send("XREAD BLOCK 0 STREAMS s 0", "PING");
        cluster.run(30);
        cluster.cutOff(member);
        cluster.await("the disconnect", reader.session::isFinished);
        assertEquals("+OK", reader.replies());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 40})
    void dollarOnALaggingFollowerIsTheLeadersLastId(final int before) {
        follower.losesEntries = true;
        leader.ask(GroupReplies.adds("s", 1, before));
        leader.ask("XADD other * f v");
        sendAt(follower, "XLEN s"); // Its fresh read must not hold up the next one.
        final ReplicaClient reader = sendAt(follower, "XREAD BLOCK 0 STREAMS s $");
        cluster.run(300);
        leader.ask(GroupReplies.adds("s", 101, 150));
        sendAt(follower, "XLEN s");
        follower.losesEntries = false;
        cluster.await("the follower", () -> follower.replica.commitIndex() == leader.log.lastIndex());
        assertEquals(GroupReplies.range(101, 150), GroupReplies.ids(reader.ask()));
    }

    @Test
    void dollarInAPipelineFollowsTheRequestsBeforeIt() {
        assertEquals(":0 $3 1-0 *-1", follower.ask("XLEN s", "XADD s 1 f v", "XREAD BLOCK 50 STREAMS s $"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readThatIsCanceledDuringAFailoverIsNotSentToTheNextLeader(final boolean followsAnotherRequest) {
        ReplicaClient consumer = sendAt(follower, BLOCK);
        if (followsAnotherRequest) {
            consumer.session.close();
            cluster.run(5);
        }
        cluster.drop(follower, leader);
        consumer = followsAnotherRequest ? sendAt(follower, "XACK s g 9", BLOCK) : consumer;
        consumer.session.onEndOfInput();
        cluster.run(1);
        cluster.closeBrokenConnections();
        leader.ask("XADD s 1 f v");
        cluster.heal();
        assertEquals(followsAnotherRequest ? ":0 *-1" : "*-1", consumer.ask());
        assertEquals("*0", leader.ask("XPENDING s g - + 9"));
    }

    @Test
    void connectionIdsDifferBetweenNodes() {
        assertNotEquals(leader.ask("CLIENT ID"), follower.ask("CLIENT ID"));
        final ReplicaClient other = sendAt(follower, BLOCK);
        assertEquals(
                ":0",
                follower.ask(
                        "CLIENT UNBLOCK " + leader.connect().ask("CLIENT ID").substring(1)));
        assertEquals("", other.replies());
    }
}
