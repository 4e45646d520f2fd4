package io.quorumlog.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.fake.FakeNode;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads leave a node that is cut off from the leader. If no node has a leader, only stale reads reach the end of the log. */
@NullMarked
@Tag("slow")
final class CutOffReadTest extends WriterFixture {
    /** It has its own log, and so gets no entry of the others. */
    private final FakeNode lone = new FakeNode().withId(2);

    @BeforeEach
    void nameTheMembers() {
        lone.withMembers(a.address(), lone.address());
        a.withMembers(a.address(), lone.address());
    }

    @AfterEach
    void closeLoneNode() {
        lone.close();
    }

    private QuorumLogClient clientOfLoneNode() {
        return build(builder().servers(lone.address()));
    }

    @ParameterizedTest
    @CsvSource({"true, 100", "false, 100", "false, 0", "false, 60000"})
    void readsMoveToANodeWithALeaderAndStayThere(final boolean wasLeader, final long waitMs) {
        final QuorumLogClient client = clientOfLoneNode();
        if (wasLeader) {
            client.last();
        }
        assertEquals(List.of(), client.read(1, 1));

        lone.knowsNoLeader();
        a.log().add("x");

        assertEquals(1, client.read(1, 1, waitMs).size());
        lone.clearReceived();
        assertEquals(List.of(), client.read(2, 1, Duration.ofMillis(1200)));
        assertEquals(1, client.read(1, 1).size());
        assertEquals(List.of(), lone.received());
    }

    @Test
    void readsStayOnAFollowerThatHasALeader() {
        lone.knowsNoLeader();
        final QuorumLogClient client = clientOfLoneNode();
        client.status();
        await("the refresh of the members to move").atMost(PATIENCE).until(() -> a.openConnections() > 0);
        lone.follows(a);

        assertEquals(List.of(), client.read(1, 1, Duration.ofMillis(600)));
        assertEquals(List.of(), client.read(1, 1));

        assertEquals(List.of(), a.received());
    }

    private QuorumLogClient clientInOutage() {
        lone.knowsNoLeader().log().add("x");
        a.close();
        // Refusals are bytes too, and must not keep an idle timeout from ending.
        return build(builder().servers(lone.address()).idleTimeout(Duration.ofSeconds(1)));
    }

    @Test
    void readInAnOutageReturnsOnlyFullPages() {
        final QuorumLogClient client = clientInOutage();

        assertThrows(UnavailableException.class, () -> client.read(1, 2));
        assertEquals(1, client.read(1, 1).size());
    }

    @Test
    void tailReportsAnOutageAndOutlastsIt() {
        try (LogTail tail = clientInOutage().tail(1)) {
            final String message = assertThrows(UnavailableException.class, () -> tail.next(PATIENCE))
                    .toString();
            assertTrue(message.contains(lone.address() + " reports no leader"), message);

            lone.leads();

            assertEquals(1, tail.next(PATIENCE).index());
        }
    }

    @Test
    void tailSurvivesAnElection() {
        a.close();
        lone.log().add("x");
        try (LogTail tail = clientOfLoneNode().tail(1)) {
            assertEquals(1, tail.next(PATIENCE).index());
            lone.knowsNoLeader().clearReceived();
            await().atMost(PATIENCE).until(() -> {
                assertNull(tail.next(SHORT));
                return lone.received().stream()
                                .filter(request -> request.startsWith("READ"))
                                .count()
                        > 2;
            });

            lone.leads().log().add("y");

            assertEquals(2, tail.next(PATIENCE).index());
            assertNull(tail.next(SHORT));
        }
    }

    @Test
    void followerServesReadsWhileOnlyTheClientCannotReachTheLeader() {
        a.log().add("x");
        a.fallSilent();
        final QuorumLogClient client = build(builder().timeout(Duration.ofSeconds(2)));
        // Failed searches for the leader leave this state.
        final ServerAddress leader = ServerAddress.parse(a.address());
        client.cluster().onHandshake(leader, PATIENCE.toNanos(), false);
        client.cluster().leaderIs(leader);

        await().atMost(PATIENCE)
                .ignoreException(UnavailableException.class)
                .until(() -> client.read(1, 1).size() == 1);
    }

    @Test
    void lastNodeOfAnOutageServesStaleReads() {
        lone.knowsNoLeader().log().add("x");
        a.fallSilent();
        final QuorumLogClient client = clientOfLoneNode();

        assertEquals(List.of(), client.readStale(2, 1, Duration.ofMillis(600)));

        final ServerAddress next = client.cluster().candidates(true).get(0);
        assertEquals(lone.address(), next.toString(), "no read waits for the silent node");
        assertEquals(1, client.readStale(1, 2).size());
        try (LogTail tail = client.tail(1).allowStale()) {
            assertEquals(1, tail.next(PATIENCE).index());
        }
    }
}
