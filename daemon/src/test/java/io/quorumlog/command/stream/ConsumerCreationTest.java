package io.quorumlog.command.stream;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.log.ForwardingRecordStream;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.table.TableLimits;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The first XREADGROUP of a consumer, while backpressure keeps the leader from recording that consumer. */
final class ConsumerCreationTest {
    private static final String MESSAGE = "*2 $1 s *1 *2 $3 1-0 *2 $1 f $1 v";

    private final ScriptedCluster cluster = new ScriptedCluster(3, 1 << 20, id -> TableLimits.DEFAULT);
    private final Member leader;
    private final Member follower;
    private long fullAtIndex = Long.MAX_VALUE;

    ConsumerCreationTest() {
        cluster.members.forEach(this::restartWithBackpressure);
        cluster.connect(cluster.members);
        leader = cluster.forwarding().awaitAllFollow();
        follower = cluster.except(leader).get(0);
        assertEquals("+OK", follower.ask("XGROUP CREATE s g 0 MKSTREAM"));
    }

    @ParameterizedTest
    @CsvSource({">, OFF, *-1", ">, REDELIVER 1000, *-1", "0, OFF, *1 *2 $1 s *0"})
    void emptyReadWaitsToCreateItsConsumer(final String id, final String policy, final String reply) {
        assertEquals("+OK", leader.ask("XGROUP POLICY s g " + policy));
        fillLog();
        final ReplicaClient reader = send(leader, "XREADGROUP GROUP g new STREAMS s " + id);
        assertEquals("", reader.replies());

        makeRoom();

        assertEquals(reply, reader.replies());
        assertEquals(":0", leader.ask("XGROUP CREATECONSUMER s g new"));
    }

    @ParameterizedTest
    @CsvSource({"true, OFF", "false, OFF", "true, REDELIVER 60000"})
    void blockedReadTakesNoMessageAfterItsClientHasLeft(final boolean isAtLeader, final String policy) {
        assertEquals("+OK", leader.ask("XGROUP POLICY s g " + policy));
        fillLog();
        send(leader, "XADD s 1 f v");
        final ReplicaClient reader =
                send(isAtLeader ? leader : follower, "XREADGROUP GROUP g new NOACK BLOCK 0 STREAMS s >");

        reader.session.onEndOfInput();
        cluster.run(20);
        makeRoom();

        assertEquals("*1 " + MESSAGE, leader.ask("XREADGROUP GROUP g other STREAMS s >"));
    }

    @Test
    void blockedReadCanBeUnblocked() {
        fillLog();
        final ReplicaClient reader = send(leader, "XREADGROUP GROUP g new BLOCK 0 STREAMS s >");

        assertTrue(reader.session.context().unblock(false));
        cluster.run(20);

        assertEquals("*-1", reader.replies());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void blockedReadEndsOnTime(final boolean isAtLeader) {
        fillLog();
        final ReplicaClient reader =
                send(isAtLeader ? leader : follower, "XREADGROUP GROUP g new BLOCK 50 STREAMS s >");

        cluster.run(50);

        assertEquals("*-1", reader.replies());
    }

    @Test
    void blockedReadCreatesItsConsumerIfRoomReturnsInTime() {
        fillLog();
        final ReplicaClient reader = send(leader, "XREADGROUP GROUP g new BLOCK 50 STREAMS s >");

        makeRoom();

        assertEquals("*-1", reader.replies());
        assertEquals(":0", leader.ask("XGROUP CREATECONSUMER s g new"));
    }

    @Test
    void pendingMessageOfAPausedGroupDoesNotWait() {
        leader.ask("XADD s 1 f v", "XREADGROUP GROUP g a STREAMS s >");
        assertEquals(":1 +OK", leader.ask("XGROUP PAUSE s g", "XGROUP CREATE e g 0 MKSTREAM"));
        fillLog();

        final ReplicaClient reader = send(leader, "XREADGROUP GROUP g a STREAMS s e 0 0");

        assertEquals("*2 " + MESSAGE + " *2 $1 e *0", reader.replies());
    }

    @Test
    void messageThatAnEarlierLeaderDeliveredDoesNotWait() {
        final int empty = 2000;
        leader.ask(IntStream.range(0, empty)
                .mapToObj(name -> "XGROUP CREATE " + name + " g 0 MKSTREAM")
                .toArray(String[]::new));
        leader.ask("XADD s 1 f v");
        cluster.run(500);
        final long before = leader.log.lastIndex();
        final String names = IntStream.range(0, empty).mapToObj(String::valueOf).collect(joining(" "));
        follower.client.send("XREADGROUP GROUP g a NOACK STREAMS s " + names + " >".repeat(1 + empty));
        cluster.await("the first slice", () -> follower.log.lastIndex() > before);

        cluster.kill(leader);
        // This leaves room for the new leader's first entry and the barrier, but not for all consumers.
        fullAtIndex = follower.log.lastIndex() + 4;
        final Member successor = cluster.leader(cluster.except(leader));
        cluster.run(200);

        assertEquals("*1 " + MESSAGE, follower.client.replies());
        makeRoom();
        assertEquals(":1", successor.ask("XGROUP CREATECONSUMER " + (empty - 1) + " g a"));
    }

    private void restartWithBackpressure(final Member member) {
        member.files = new ForwardingRecordStream() {
            @Override
            protected RecordStream stream() {
                return member.stream;
            }

            @Override
            public boolean isSpaceReserved() {
                return !member.replica.isLeader() || member.log.lastIndex() < fullAtIndex;
            }
        };
        cluster.cutOff(member);
        member.restart();
    }

    private void fillLog() {
        cluster.run(100);
        fullAtIndex = leader.log.lastIndex();
    }

    private void makeRoom() {
        fullAtIndex = Long.MAX_VALUE;
        cluster.run(100);
    }

    private ReplicaClient send(final Member member, final String request) {
        final ReplicaClient client = member.connect();
        client.send(request);
        cluster.run(20);
        return client;
    }
}
