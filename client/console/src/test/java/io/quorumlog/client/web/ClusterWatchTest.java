package io.quorumlog.client.web;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.internal.Access;
import io.quorumlog.fake.FakeNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whom the watch asks, and how often. */
@Timeout(30)
class ClusterWatchTest {
    private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);

    private final FakeNode node = new FakeNode();
    private final FakeNode second = node.peer().withId(2).follows(node);
    private ClusterWatch watch;

    @AfterEach
    void closeAll() {
        watch.close();
        node.close();
        second.close();
    }

    @Test
    void membersAreAskedWhileAPageIsOpenAndForAnHourAfterwards() {
        watch = new ClusterWatch(List.of(), Access.ANONYMOUS);

        assertEquals(0, ClusterWatch.intervalMs(0, ClusterWatch.NEVER, 5000));
        assertEquals(250, ClusterWatch.intervalMs(1, ClusterWatch.NEVER, 5000));
        assertEquals(1000, ClusterWatch.intervalMs(0, 5000, 5000 + HOUR_MS - 1));
        assertEquals(0, ClusterWatch.intervalMs(0, 5000, 5000 + HOUR_MS));
        assertEquals(250, ClusterWatch.intervalMs(1, 5000, 5000 + 3 * HOUR_MS));
    }

    @Test
    @Tag("slow")
    void questionsGoOnWhenTheLastPageWasClosed() {
        AtomicInteger questions = new AtomicInteger();
        node.script((words, session) -> {
            questions.incrementAndGet();
            return false;
        });
        watch = new ClusterWatch(List.of(node.address()), Access.ANONYMOUS);
        watch.pageOpened();
        await().until(() -> questions.get() > 0);

        watch.pageClosed();

        int seen = questions.get();
        await().until(() -> questions.get() > seen + 6);
        assertEquals(1, node.connections());
    }

    /** In a container, the addresses that members name for clients lead nowhere. */
    @Test
    void givenServerGoesBeforeTheAddressThatMembersName() throws Exception {
        String nowhere = "127.0.0.1:1";
        node.withMembers(nowhere, nowhere);
        second.withMembers(nowhere, nowhere);
        watch = new ClusterWatch(List.of(node.address(), second.address()), Access.ANONYMOUS);
        watch.pageOpened();

        await().until(() ->
                watch.rows().stream().filter(ClusterWatch.Row::answers).count() == 2);

        assertEquals(Map.of(1, node.address(), 2, second.address()), watch.reachedAt());
        assertEquals(
                List.of(nowhere, nowhere),
                watch.rows().stream().map(ClusterWatch.Row::address).toList());
    }

    @Test
    void memberWithTwoNamesIsAskedByTheGivenOneAlone() {
        String given = second.address().replace("127.0.0.1", "localhost");
        node.withMembers(node.address(), second.address());
        second.withMembers(node.address(), second.address()).fallSilent();
        watch = new ClusterWatch(List.of(node.address(), given), Access.ANONYMOUS);
        watch.pageOpened();
        await().until(() -> second.connections() == 2);

        second.speakAgain();

        await().until(() -> second.openConnections() == 1);
        assertEquals(Map.of(1, node.address(), 2, given), watch.reachedAt());
    }

    @Test
    void nodeOfAnotherClusterIsNoMember() {
        node.ofCluster("a".repeat(32)).withMembers(node.address(), second.address());
        second.ofCluster("b".repeat(32)).withMembers(second.address());
        watch = new ClusterWatch(List.of(node.address(), second.address()), Access.ANONYMOUS);
        watch.pageOpened();

        await().until(() -> watch.rows().size() == 2 && watch.rows().get(1).state() != null);

        assertEquals(
                "another cluster's node is at this address",
                watch.rows().get(1).state().problem());
    }

    @Test
    void memberThatHasMovedIsFoundWhereTheOthersSay() {
        FakeNode moved = node.peer().withId(2);
        try {
            node.withMembers(node.address(), second.address());
            second.withMembers(node.address(), second.address());
            watch = new ClusterWatch(List.of(node.address(), second.address()), Access.ANONYMOUS);
            watch.pageOpened();
            await().until(() -> second.address().equals(watch.reachedAt().get(2)));

            second.close();
            node.withMembers(node.address(), moved.address());

            await().until(() -> moved.address().equals(watch.reachedAt().get(2)));
            assertEquals(1, moved.connections());
        } finally {
            moved.close();
        }
    }

    @Test
    void whatAMemberToldIsKeptWhenItIsGone() {
        node.ofCluster("a".repeat(32)).withMembers(node.address(), second.address());
        second.ofCluster("a".repeat(32)).withMembers(node.address(), second.address());
        second.script((words, session) -> {
            boolean isEvents = words.get(0).equals("EVENTS");
            if (isEvents) {
                session.reply(
                        words.get(1).equals("2") ? "*0\r\n" : "*1\r\n*3\r\n:1\r\n:17\r\n" + FakeNode.bulk("start"));
            }
            return isEvents;
        });
        watch = new ClusterWatch(List.of(node.address()), Access.ANONYMOUS);
        watch.pageOpened();
        List<List<NodeEvent>> told = List.of(List.of(), List.of(new NodeEvent(2, 1, 17, "start")));
        await().until(() -> watch.histories().equals(told));

        second.close();

        await().until(() -> !watch.rows().get(1).answers());
        assertEquals(told, watch.histories());
    }

    @Test
    void consoleOutlivesItsOnlyServerEvenIfNobodyLooked() {
        node.script(status(1, 5, member(1, node, ""), member(2, second, ",role=learner")));
        second.script(status(2, 5, member(1, node, ""), member(2, second, ",role=learner")));
        watch = new ClusterWatch(List.of(node.address()), Access.ANONYMOUS, 50);
        await().until(() ->
                watch.rows().stream().map(ClusterWatch.Row::isLearner).toList().equals(List.of(false, true)));

        node.close();
        second.leads().script(status(2, 9, member(2, second, "")));
        watch.pageOpened();

        await().until(() -> watch.reachedAt().equals(Map.of(2, second.address())));
        assertFalse(watch.rows().get(0).isLearner());
        try (QuorumLogClient first = client(List.of(node.address()));
                ConsoleClient client =
                        new ConsoleClient(watch, first, List.of(node.address()), ClusterWatchTest::client)) {
            await().until(() -> !client.get().equals(first));
            assertEquals("2", client.get().status().get("node_id"));
        }
    }

    @Test
    void nodeThatMissedItsRemovalDoesNotBringBackEarlierMembers() {
        node.script(status(1, 0, member(1, node, "")));
        second.script(status(2, 9, member(2, second, "")));
        watch = new ClusterWatch(List.of(node.address(), second.address()), Access.ANONYMOUS);
        watch.pageOpened();
        await().until(() -> watch.responding().equals(List.of(second.address())));

        second.close();

        await().until(() -> !watch.responding().contains(second.address()));
        watch.onNews();
        assertEquals(Map.of(2, second.address()), watch.reachedAt());
    }

    private static QuorumLogClient client(List<String> servers) {
        return QuorumLogClient.builder().servers(String.join(",", servers)).build();
    }

    private static String member(int id, FakeNode at, String more) {
        return "member_" + id + ":peer=127.0.0.1:1,client=" + at.address() + ",connected=yes" + more;
    }

    private static FakeNode.Script status(int id, long membershipIndex, String... members) {
        return (words, session) -> {
            boolean isStatus = words.get(0).equals("STATUS");
            if (isStatus) {
                session.reply(FakeNode.bulk("node_id:" + id + "\r\nrole:follower\r\nmembership_index:" + membershipIndex
                        + "\r\n" + String.join("\r\n", members)));
            }
            return isStatus;
        };
    }
}
