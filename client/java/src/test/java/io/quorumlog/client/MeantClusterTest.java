package io.quorumlog.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.fake.FakeNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Addresses at which another cluster answers, and members whose addresses the client was not given. */
@Timeout(20)
class MeantClusterTest {
    private static final Duration LONG = Duration.ofSeconds(15);
    private static final ServerAddress A = new ServerAddress("a", 1);
    private static final ServerAddress B = new ServerAddress("b", 1);
    private static final ServerAddress LEARNED = new ServerAddress("c", 1);

    private final MeantCluster meant = new MeantCluster(List.of(A, B), MeantCluster.Switch.WHEN_ALL_AGREE);
    private final FakeNode node = new FakeNode();
    private final FakeNode other = new FakeNode();

    @AfterEach
    void closeNodes() {
        node.close();
        other.close();
    }

    @Test
    void learnedAddressCountsOnlyWithTheSameId() {
        assertTrue(includes(A, "x"));

        assertFalse(includes(LEARNED, "y"));
        assertTrue(includes(LEARNED, "x"));
        assertFalse(includes(LEARNED, ""), "a node without data may join any cluster");
        assertTrue(includes(B, ""), "unless its address was given");
        assertEquals("x", meant.id());
    }

    @Test
    void learnedAddressDecidesNothing() {
        assertFalse(includes(LEARNED, "y"));

        assertTrue(includes(A, "x"));
        assertFalse(includes(LEARNED, "y"));
    }

    @Test
    void newClusterIsMeantWhenAllGivenAddressesNameIt() {
        includes(A, "x");
        includes(B, "x");

        assertFalse(includes(A, "y"));
        assertFalse(includes(LEARNED, "y"));
        assertFalse(meant.isReplaced());
        assertTrue(includes(B, "y"));
        assertTrue(includes(A, "y"));
        assertTrue(meant.isReplaced());
        assertFalse(includes(LEARNED, "x"));
    }

    @Test
    void newClusterIsNotMeantWhileAGivenAddressIsSilent() {
        includes(A, "x");

        assertFalse(includes(A, "y"), "b may still be of x");
        meant.onNoAnswer(B);
        assertFalse(includes(A, "y"), "even if it is down");
    }

    private boolean includes(ServerAddress address, String clusterId) {
        return meant.includes(address, clusterId, true);
    }

    private static QuorumLogClient client(FakeNode given, Duration timeout) {
        return QuorumLogClient.builder()
                .servers(given.address())
                .timeout(timeout)
                .build();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    @Tag("slow")
    void appendDoesNotFollowAMemberIntoAnotherCluster() {
        node.ofCluster("x").follows(other);
        other.ofCluster("y");
        try (QuorumLogClient client = client(node, Duration.ofSeconds(2))) {
            UnavailableException e = assertThrows(UnavailableException.class, () -> client.append(bytes("a")));

            assertTrue(e.getMessage().contains("belongs to another cluster, with id y instead of x"), e.getMessage());
            assertEquals(List.of(), other.log());
        }
    }

    @Test
    @Tag("slow")
    void clientStaysWithItsClusterWhileAGivenNodeIsDown() {
        node.ofCluster("x").log().add("old");
        try (QuorumLogClient client = QuorumLogClient.builder()
                .servers(node.address() + "," + other.address())
                .timeout(Duration.ofSeconds(1))
                .build()) {
            other.close();
            await().ignoreException(UnavailableException.class).until(() -> client.last() == 1);

            node.ofCluster("y").breakConnections();

            assertThrows(UnavailableException.class, () -> client.append(bytes("a")));
            assertThrows(UnavailableException.class, () -> client.command("DEL", "s"));
            try (LogTail tail = client.tail(1)) {
                assertThrows(UnavailableException.class, () -> tail.next(LONG));
            }
            assertEquals(List.of("LAST"), node.received().stream().distinct().toList());
        }
    }

    @Test
    void otherMembersAreFoundWhenTheOnlyGivenOneDies() {
        FakeNode follower = node.peer().follows(node);
        follower.withMembers(node.address(), follower.address());
        try (follower;
                QuorumLogClient client = client(follower, LONG)) {
            client.append(bytes("a"));
            client.read(1, 1);

            follower.close();

            assertEquals(2, client.append(bytes("b")));
            assertEquals(2, client.read(1, 10).size());
        }
    }

    @Test
    void readerWhosePlaceLiesBeyondANewLogIsTold() {
        node.ofCluster("x");
        node.log().addAll(List.of("1", "2", "3"));
        try (QuorumLogClient client = client(node, LONG);
                LogTail tail = client.tail(3);
                LogTail first = client.tail(1)) {
            assertEquals(3, tail.next(LONG).index());
            assertEquals(1, first.next(LONG).index());
            client.read(4, 1);

            node.ofCluster("y");
            node.log().clear();
            node.breakConnections();

            assertTold(() -> tail.next(LONG));
            assertTold(() -> client.read(4, 1));
            assertEquals(List.of(), client.read(1, 1), "that is the place of the next entry");
        }
    }

    private static void assertTold(Runnable read) {
        UnavailableException e = assertThrows(UnavailableException.class, read::run);
        assertTrue(
                e.getMessage().startsWith("the cluster was re-created, and its log ends at entry 0"), e.getMessage());
    }
}
