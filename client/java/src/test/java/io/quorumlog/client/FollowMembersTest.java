package io.quorumlog.client;

import static io.quorumlog.client.WriterFixture.PATIENCE;
import static io.quorumlog.client.WriterFixture.bytes;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.Deadlines;
import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.fake.FakeNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients of a cluster whose members change. */
@Timeout(90)
class FollowMembersTest {
    private static final String LEARNER = ",role=learner";

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final FakeNode a = closedLater(new FakeNode().ofCluster("x"));
    private final FakeNode b = follower(2);
    private final FakeNode c = follower(3);

    @AfterEach
    void closeAll() throws Exception {
        for (int i = opened.size() - 1; i >= 0; i--) {
            opened.get(i).close();
        }
    }

    private <T extends AutoCloseable> T closedLater(T closeable) {
        opened.add(closeable);
        return closeable;
    }

    private FakeNode follower(int id) {
        return closedLater(a.peer().ofCluster("x").withId(id).follows(a));
    }

    private static String servers(FakeNode... nodes) {
        return Arrays.stream(nodes).map(FakeNode::address).collect(Collectors.joining(","));
    }

    private static List<ServerAddress> addresses(FakeNode... nodes) {
        return ServerAddress.parseList(servers(nodes));
    }

    private QuorumLogClient client(FakeNode... seeds) {
        return closedLater(QuorumLogClient.builder()
                .servers(servers(seeds))
                .timeout(PATIENCE)
                .build());
    }

    private static void setVoters(long index, FakeNode... voters) {
        String[] lines = Stream.concat(
                        Stream.of("membership_index:" + index),
                        Arrays.stream(voters).map(voter -> voter.memberLine("")))
                .toArray(String[]::new);
        Arrays.stream(voters).forEach(voter -> voter.withStatus(lines));
    }

    private void setLearner(FakeNode learner) {
        String[] lines = {"membership_index:100", a.memberLine(""), learner.memberLine(LEARNER)};
        a.withStatus(lines);
        learner.withStatus(lines);
    }

    private static LeaderFinder finder(FakeNode seed) {
        return new LeaderFinder(new Cluster(addresses(seed), MeantCluster.Switch.WHEN_ALL_AGREE), Access.ANONYMOUS);
    }

    private static void visit(LeaderFinder finder, FakeNode node) throws IOException {
        finder.connect(addresses(node).get(0), Deadlines.after(PATIENCE)).close();
    }

    private static void awaitKnown(Cluster cluster, FakeNode node) {
        await().atMost(PATIENCE).until(() -> cluster.candidates(false).containsAll(addresses(node)));
    }

    private static boolean wasRead(FakeNode node) {
        return node.received().stream().anyMatch(request -> request.startsWith("READ"));
    }

    /** The clients' node is removed last, so no broken connection makes them ask earlier. */
    @Test
    void idleClientsAndTailsOutliveAllTheirAddresses() {
        setVoters(0, a, b, c);
        QuorumLogClient writer = client(a, b, c);
        QuorumLogClient reader = client(a, b, c);
        QuorumLogClient closed = client(a, b, c);
        LogTail tail = closedLater(closed.tail(0));
        closed.close();
        assertEquals(1, writer.append(bytes("1")));
        assertEquals(1, reader.read(1, 10).size());
        assertEquals(1, tail.next(PATIENCE).index());

        FakeNode d = follower(4);
        FakeNode e = follower(5);
        FakeNode f = follower(6);
        setVoters(100, a, d, e);
        b.close();
        c.close();
        Stream.of(writer, reader, closed).forEach(client -> awaitKnown(client.cluster(), d));
        setVoters(200, d, e, f);
        d.follows(f);
        e.follows(f);
        f.leads();
        a.close();

        assertEquals(2, writer.append(bytes("2")));
        assertEquals(2, reader.read(1, 10).size());
        assertEquals(2, tail.next(PATIENCE).index());

        tail.close();
        writer.close();
        reader.close();
        await().atMost(PATIENCE).until(() -> d.openConnections() + e.openConnections() + f.openConnections() == 0);
    }

    @Test
    @Tag("slow")
    void unusedClientLearnsTheMembersFromANodeThatHasALeader() {
        setVoters(0, a, b);
        b.knowsNoLeader();
        setVoters(100, a, c);
        LeaderFinder finder = finder(b);
        MemberRefresh refresh = new MemberRefresh(finder, Duration.ZERO);
        refresh.retain();
        closedLater(refresh::release);

        awaitKnown(finder.cluster(), c);
    }

    @Test
    void removedMembersAreForgottenAndSeedsComeLast() throws IOException {
        LeaderFinder finder = finder(a);
        setVoters(100, a, b);
        visit(finder, a);
        setVoters(200, c);
        visit(finder, c);
        assertEquals(addresses(c, a), finder.cluster().candidates(false));

        visit(finder, a);
        assertEquals(addresses(c, a), finder.cluster().candidates(false), "a has missed its removal");

        a.ofCluster("y");
        assertThrows(IOException.class, () -> visit(finder, a), "another cluster has got the address");
    }

    @Test
    void uncommittedMembershipIsDroppedWhenItsIndexIsCommitted() throws IOException {
        LeaderFinder finder = finder(a);
        setVoters(100, a, b);
        visit(finder, a);
        a.withStatus("membership_index:0", "commit_index:100", a.memberLine(""));
        visit(finder, a);

        assertEquals(addresses(a), finder.cluster().candidates(false));
    }

    @Test
    void readsAndTailsAvoidALearner() throws IOException {
        a.log().add("1");
        setLearner(b);
        LeaderFinder finder = finder(b);
        visit(finder, b);
        assertTrue(finder.cluster().hasBetterThan(addresses(b).get(0)));
        assertEquals(addresses(a, b), finder.cluster().candidates(true));
        assertEquals(addresses(b, a), finder.cluster().candidates(false), "STATUS is still asked of the given node");

        // After a stall the voter counts as unreachable, so try again.
        await().atMost(PATIENCE).until(() -> {
            b.clearReceived();
            try (QuorumLogClient client = client(b);
                    LogTail tail = client(b).tail(0)) {
                return client.read(1, 1).size() == 1 && tail.next(PATIENCE).index() == 1 && !wasRead(b);
            }
        });
    }

    @Test
    @Tag("slow")
    void learnerServesUntilAVoterIsReachable() {
        a.log().add("1");
        setLearner(b);
        a.script((words, session) -> {
            session.close();
            return true;
        });
        QuorumLogClient client = client(b);
        LogTail tail = closedLater(client.tail(0));
        assertEquals(1, client.read(1, 1).size());
        assertEquals(1, tail.next(PATIENCE).index());
        assertFalse(wasRead(a));

        a.script((words, session) -> false);
        await().atMost(PATIENCE).until(() -> {
            a.log().add("more");
            return tail.next(PATIENCE) != null && wasRead(a);
        });
    }

    @Test
    void unreachableAdvertisedVotersComeAfterALearner() throws IOException {
        LeaderFinder finder = finder(b);
        setLearner(b);
        visit(finder, b);
        a.ofCluster("y");
        assertThrows(IOException.class, () -> visit(finder, a));

        assertEquals(addresses(b, a), finder.cluster().candidates(true));
    }
}
