package io.quorumlog.process;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.EOFException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a Redis library meets when the leader changes, over plain connections. */
@Tag("slow")
final class SentinelIT {
    private static final int CROWD = 20_000;

    /** Outlasts most stalls of a busy machine, but is short enough to wait for after a pause. */
    private static final int ELECTION_TIMEOUT_MS = 2_000;

    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster(
            3,
            nodes -> nodes.setting("election-timeout-ms", ELECTION_TIMEOUT_MS).startAll());

    @RegisterExtension
    final ProcessCluster own = new ProcessCluster(3).setting("election-timeout-ms", ELECTION_TIMEOUT_MS);

    private ProcessCluster cluster = own;

    /** A connection as libraries begin it. */
    private RespClient library(final int id) {
        final RespClient client = cluster.client(id);
        assertInstanceOf(List.class, client.call("HELLO", 2));
        assertEquals("OK", client.call("CLIENT", "SETINFO", "LIB-NAME", "test"));
        return client;
    }

    private RespClient subscriber(final int id) {
        final RespClient client = library(id);
        assertEquals(List.of("subscribe", "+switch-master", 1L), client.call("SUBSCRIBE", "+switch-master"));
        return client;
    }

    /** On a busy machine there may have been others between: each message goes on where the one before it ended. */
    private void assertTold(final RespClient subscriber, final int old, final int leader) {
        int known = old;
        while (known != leader) {
            final List<?> message = assertInstanceOf(List.class, subscriber.receive());
            final String[] words = message.get(2).toString().split(" ");
            final int next = memberAt(words[4]);
            assertEquals(List.of("message", "+switch-master"), message.subList(0, 2));
            assertEquals(
                    "quorumlog " + String.join(" ", address(known)) + " " + String.join(" ", address(next)),
                    message.get(2));
            assertNotEquals(known, next);
            known = next;
        }
    }

    private int memberAt(final String clientPort) {
        return IntStream.rangeClosed(1, cluster.size())
                .filter(id -> clientPort.equals(Integer.toString(cluster.clientPort(id))))
                .findFirst()
                .orElseThrow();
    }

    private List<String> address(final int id) {
        return List.of("127.0.0.1", Integer.toString(cluster.clientPort(id)));
    }

    @Test
    void leaderThatHandsOverClosesLibrariesOnceTheyAreAnswered() {
        cluster = SHARED.get();
        final int old = cluster.awaitAllFollow();
        final int leader = cluster.follower(old);
        try (RespClient idle = library(old);
                RespClient busy = library(old);
                RespClient tail = library(old);
                RespClient subscriber = subscriber(old);
                RespClient other = subscriber(6 - old - leader);
                RespClient person = cluster.client(old)) {
            // Only a connection that has used the plain log depends on this node's leadership.
            assertInstanceOf(Long.class, idle.call("LAST"));
            assertEquals("OK", tail.call("TAIL", cluster.figure(old, "last_index") + 1));
            assertEquals("PONG", person.call("PING"));
            final Thread crowd = new Thread(() -> sendCrowd(busy));
            crowd.start();
            // The commit index also advances for an election's own entry, so wait for one of these appends.
            assertEquals("crowd-0", RespClient.Entry.of(tail.receive()).payload());

            cluster.lead(leader);

            assertTold(subscriber, old, leader);
            assertTold(other, old, leader);
            assertTrue(idle.isClosedByPeer());
            assertAnswersAreTrue(busy, leader);
            final RespClient.Failure refusal =
                    assertInstanceOf(RespClient.Failure.class, person.call("APPEND", "from a person"));
            assertEquals("NOTLEADER " + leader + " " + cluster.clientAddress(leader), refusal.message());
            assertEquals("PONG", person.call("PING"));
            assertEquals(List.of("pong", ""), subscriber.call("PING"));
            final long last = cluster.append("last");
            while (RespClient.Entry.of(tail.receive()).index() < last) {
                // Whatever of the crowd was appended comes first.
            }
        }
    }

    private static void sendCrowd(final RespClient client) {
        final StringBuilder requests = new StringBuilder();
        for (int i = 0; i < CROWD; i++) {
            requests.append("APPEND crowd-").append(i).append("\r\n");
        }
        try {
            client.sendRaw(requests.toString());
        } catch (final UncheckedIOException closed) {
            // So it may be: what was not read is not answered.
        }
    }

    /** Answers in order until the connection ends; what has an index is at that place, and what was refused nowhere. */
    private void assertAnswersAreTrue(final RespClient client, final int leader) {
        final Map<String, Long> answers = new HashMap<>();
        int refused = 0;
        try {
            for (int i = 0; i < CROWD; i++) {
                if (client.receive() instanceof Long index) {
                    answers.put("crowd-" + i, index);
                } else {
                    answers.put("crowd-" + i, 0L);
                    refused++;
                }
            }
        } catch (final UncheckedIOException closed) {
            assertInstanceOf(EOFException.class, closed.getCause());
        }
        assertTrue(answers.size() > refused, "none was appended");
        final Map<String, Long> log = new HashMap<>();
        try (RespClient reader = cluster.client(leader)) {
            reader.readAll(1).forEach(entry -> log.put(entry.payload(), entry.index()));
        }
        answers.forEach((payload, index) -> assertEquals(index, log.getOrDefault(payload, 0L), payload));
    }

    @Test
    void whoAsksWhileTheLeaderDiesIsToldOfTheNextOne() {
        final int old = cluster.startAll();
        final int follower = cluster.follower(old);
        try (RespClient asking = library(follower);
                RespClient subscriber = subscriber(follower)) {
            assertEquals(address(old), asking.call("SENTINEL", "get-master-addr-by-name", "quorumlog"));

            cluster.kill(old);
            // Until it has read the end of that connection, it names the old leader. No delay: the election is short.
            await("the follower to notice")
                    .atMost(ProcessCluster.PATIENCE)
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> asking.status().get("member_" + old).contains("connected=no"));

            final Object answer = asking.call("SENTINEL", "get-master-addr-by-name", "quorumlog");
            final List<?> found = assertInstanceOf(List.class, answer, "null would send a library elsewhere");
            final int leader = memberAt(found.get(1).toString());
            assertNotEquals(old, leader);
            assertTold(subscriber, old, leader);
            assertEquals("PONG", asking.call("PING"));
        }
    }

    private static void assertEndsWithoutAnIndex(final RespClient client) {
        try {
            assertInstanceOf(RespClient.Failure.class, client.receive());
        } catch (final UncheckedIOException closed) {
            assertInstanceOf(EOFException.class, closed.getCause());
            return;
        }
        assertTrue(client.isClosedByPeer());
    }

    /** It wakes up as the leader that it was, with a request in its socket, which it need not read any more. */
    @Test
    void leaderThatWasAsleepClosesLibraries() {
        cluster = SHARED.get();
        final int old = cluster.awaitAllFollow();
        try (RespClient library = library(old)) {
            cluster.pause(old);
            library.send("APPEND", "too late");
            final int leader = cluster.awaitLeader();

            cluster.resume(old);

            assertEndsWithoutAnIndex(library);
            try (RespClient reader = cluster.client(leader)) {
                assertTrue(reader.readAll(1).stream()
                        .noneMatch(entry -> entry.payload().equals("too late")));
            }
        }
    }
}
