package io.quorumlog.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.codec.resp.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leader {@code a} stops answering, and {@code b} is elected. No call needs a timeout to notice that. */
@NullMarked
final class SilentLeaderTest extends WriterFixture {
    private static final String DEPOSED = "is no longer the leader";
    private static final List<byte[][]> DELETE = List.<byte[][]>of(new byte[][] {bytes("DEL"), bytes("s")});

    @BeforeEach
    void nameTheTerm() {
        a.ofCluster("c").withStatus("term:1", "leader_id:1", "election_timeout_ms:60000");
        b.ofCluster("c").withId(2).withStatus("term:1", "leader_id:1");
    }

    private void electB() {
        b.leads().withStatus("term:2", "leader_id:2");
    }

    private void fallSilentAt(final String word) {
        once(word, (words, session) -> {
            a.fallSilent();
            electB();
        });
    }

    /** Gives the address so much time that a stall of this test cannot cause a timeout there. */
    private QuorumLogClient patientClient() {
        final QuorumLogClient client = client();
        client.cluster().onHandshake(ServerAddress.parse(a.address()), PATIENCE.toNanos(), false);
        return client;
    }

    private void assertLost(final Reply reply) {
        final String text = assertInstanceOf(Reply.Failure.class, reply).text();
        assertEquals("UNCERTAIN no reply from " + a.address() + ": " + DEPOSED, text);
        assertEquals(List.of(), b.received());
    }

    @Test
    void lostReplyOfAPipelineIsUncertain() {
        fallSilentAt("DEL");
        final QuorumLogClient client = client();

        assertLost(client.commandsOnce(DELETE).getFirst());
        assertEquals(1, client.append(bytes("x")));
    }

    @Test
    void lostReplyOfATransactionIsUncertain() {
        a.script((words, session) -> {
            if (words.contains("DBSIZE")) {
                session.reply(":0\r\n");
            } else if (words.contains("EXEC")) {
                electB();
            }
            return words.contains("DBSIZE") || words.contains("EXEC");
        });
        b.script((words, session) -> {
            if (words.contains("DBSIZE")) {
                session.reset(); // A stall may send this harmless request here.
            }
            return words.contains("DBSIZE");
        });

        final Reply reply = client().transaction(DELETE);

        assertTrue(assertInstanceOf(Reply.Failure.class, reply).text().endsWith(DEPOSED), reply.toString());
        assertFalse(b.received().contains("EXEC"));
    }

    @Test
    void lostReplyOfAChangeIsThrown() {
        fallSilentAt("TRIM");

        final Exception e = assertThrows(UncertainException.class, () -> client().trim(1));

        assertTrue(e.toString().contains(DEPOSED), e.toString());
        assertEquals(List.of(), b.received());
    }

    @Test
    void transferWaitsForTheReplyOfTheFormerLeader() {
        final QuorumLogClient client = client();
        once("TRANSFER", (words, session) -> {
            electB();
            Thread.sleep(Duration.ofNanos(2 * LeaderWatch.OVERDUE_NS)); // A stall can only hide a fault.
            session.reply("+OK\r\n");
        });

        client.transfer(2);
    }

    @Test
    void changeWaitsForAFormerLeaderThatIsStillInTouch() {
        final QuorumLogClient client = client();
        a.script((words, session) -> {
            if (!words.contains("TRIM")) {
                return false;
            }
            // The client learns this first, so that a stall can only hide a fault.
            a.follows(b).withStatus("term:2", "leader_id:0");
            client.cluster()
                    .learn(ServerAddress.parse(a.address()), Map.of("cluster_id", "c", "node_id", "1", "term", "2"));
            electB();
            Thread.sleep(Duration.ofNanos(3 * LeaderWatch.OVERDUE_NS));
            session.reply(":7\r\n");
            return true;
        });

        assertEquals(7, client.trim(1));
    }

    @Test
    void handshakeEndsWhenAnotherNodeLeads() {
        a.fallSilent();
        electB();
        final QuorumLogClient client = patientClient();

        assertEquals(0, client.last());
        assertEquals(
                ": " + a.address() + " does not answer, and another node leads",
                client.cluster().because());
    }

    @Test
    void leaderThatIsOnlySlowIsUsed() {
        a.script((words, session) -> {
            if (words.contains("STATUS")) {
                Thread.sleep(Duration.ofNanos(AddressHistory.USUAL_PATIENCE_NS).plusMillis(100));
            }
            return false;
        });

        assertEquals(0, client().last());
    }

    @Test
    void readAndTailMoveToTheNewLeader() {
        a.log().add("x");
        // A stall may end the wait by a timeout instead, so try again.
        await().atMost(PATIENCE)
                .until(() -> leavesDeposedLeader(client -> client.read(1, 1).getFirst()));
        await().atMost(PATIENCE)
                .until(() -> leavesDeposedLeader(client -> {
                    try (LogTail tail = client.tail(1)) {
                        return tail.next(PATIENCE);
                    }
                }));
    }

    private boolean leavesDeposedLeader(final Function<QuorumLogClient, Entry> read) {
        b.follows(a).withStatus("term:1", "leader_id:1");
        a.script((words, session) -> {
            if (words.contains("READ")) {
                electB();
            }
            return !words.contains("STATUS");
        });
        try (QuorumLogClient client = client()) {
            assertEquals(1, read.apply(client).index());
            return client.cluster().because().contains(a.address() + " " + DEPOSED);
        }
    }

    @Test
    void plainAppendThatTheFormerLeaderRefusesIsRepeatedAndDelaysNoOther() {
        final CountDownLatch mayRefuse = new CountDownLatch(1);
        once("first", (words, session) -> {
            electB();
            // These bytes keep the link from counting as silent.
            session.reply("-NOLEADER ");
            while (!mayRefuse.await(2 * LeaderWatch.OVERDUE_NS, TimeUnit.NANOSECONDS)) {
                session.reply("x");
            }
            session.reply("\r\n");
        });
        final QuorumLogClient client = build(builder().plain());
        final CompletableFuture<Long> first = client.appendAsync(bytes("first"));
        await().atMost(PATIENCE).until(() -> client.cluster().because().contains(DEPOSED));

        assertEquals(1, client.append(bytes("second")));
        mayRefuse.countDown();

        assertEquals(2, first.join());
        assertEquals(List.of("second", "first"), b.log());
    }
}
