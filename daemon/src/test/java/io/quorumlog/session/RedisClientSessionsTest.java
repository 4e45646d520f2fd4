package io.quorumlog.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whose connection is closed when a node ceases to lead, and when. */
class RedisClientSessionsTest {
    private static final String NOT_LEADER = "-NOTLEADER 3 [::1]:6503\r\n";
    private static final String SWITCH = "quorumlog ::1 6501 ::1 6503";

    private final FakeLog log = new FakeLog();
    private final Sessions sessions = FakeClient.sessions(log);

    RedisClientSessionsTest() {
        sessions.onProgress();
    }

    private FakeClient library(final String... lines) {
        final FakeClient client = new FakeClient(sessions).line(lines);
        client.replies();
        return client;
    }

    /** The mistake: the library goes on using the connection, and is refused for ever. */
    @ParameterizedTest
    @ValueSource(strings = {"HELLO 3", "HELLO", "CLIENT SETINFO LIB-NAME x", "CLIENT TRACKING ON", "INFO", "ROLE"})
    void libraryIsClosedOnceThereIsANewLeader(final String line) {
        final FakeClient client = library(line);
        final List<String> ready = new ArrayList<>();
        client.output.whenReady = () -> ready.add(line);
        log.follows(2, 0);
        client.turn();
        assertFalse(client.session.isFinished());

        log.follows(2, 3);
        client.turn();

        assertTrue(client.session.isFinished());
        assertEquals(List.of(line), ready);
        assertEquals("", client.replies());
    }

    @ParameterizedTest
    @ValueSource(strings = {"APPEND a", "STATUS", "PING", "COMMAND DOCS", "SELECT 0", "MULTI"})
    void peopleAndOurOwnClientsStay(final String line) {
        final FakeClient client = library(line);
        log.commit(log.lastIndex());
        client.turn().replies();

        log.follows(2, 3);

        assertFalse(client.turn().session.isFinished());
    }

    /** What it said may be told in three ways, up to 900 ms later; what comes meanwhile is refused, as always. */
    @Test
    void whatWasReadIsAnsweredFirst() {
        final FakeClient client = library("HELLO 3");
        log.entry(1, "a");
        client.line("APPEND b", "APPEND c").turn();
        log.follows(2, 3);
        client.turn().line("APPEND d", "PING");
        assertFalse(client.session.isFinished());
        assertEquals("", client.replies());

        log.afterMs(500).commit(2);
        assertEquals(":2\r\n", client.turn().replies());
        assertFalse(client.session.isFinished());
        log.afterMs(400);
        client.turn();

        final String replies = client.replies();
        assertTrue(replies.matches("-UNCERTAIN .*\r\n\\Q" + NOT_LEADER + "\\E\\+PONG\r\n"), replies);
        assertTrue(client.session.isFinished());
    }

    /** It is the end of its connection, and was not carried out. */
    @Test
    void halfARequestIsNotWaitedFor() {
        final FakeClient client = library("HELLO 3");
        client.send("*2\r\n$6\r\nAPPEND\r\n$100\r\nxyz");

        log.follows(2, 3);

        assertTrue(client.turn().session.isFinished());
    }

    /** A node that is cut off from the others, but not from its clients, never hears who leads. */
    @Test
    void electionIsNotWaitedForForEver() {
        final FakeClient client = library("HELLO 3");
        log.follows(1, 0);
        client.turn();
        assertEquals(log.nowNs + FakeLog.UNCERTAIN_AFTER_NS, sessions.deadlineNs());
        log.afterMs(899);
        assertFalse(client.turn().session.isFinished());

        log.afterMs(1);

        assertTrue(client.turn().session.isFinished());
        assertEquals(Long.MAX_VALUE, sessions.deadlineNs());
    }

    @Test
    void leaderThatIsElectedAgainKeepsItsClients() {
        final FakeClient client = library("HELLO 3");
        log.follows(2, 0);
        client.turn();

        log.leads(3);
        client.turn();
        log.afterMs(10_000);

        assertFalse(client.turn().session.isFinished());
        assertEquals(Long.MAX_VALUE, sessions.deadlineNs());
    }

    @Test
    void whoReadsStaysAndLeavesWhenItIsRefused() {
        log.entry(1, "x".repeat(300_000)).commit(1);
        final FakeClient blocked = library("HELLO 3", "READ 2 BLOCK 0");
        final FakeClient tail = library("HELLO 3", "TAIL 2");
        final FakeClient reading = library("HELLO 3").line("READ 1");
        log.follows(2, 3);
        sessions.onProgress();
        log.entry(2, "b").commit(2);
        sessions.onProgress();
        for (final FakeClient each : List.of(blocked, tail, reading)) {
            assertTrue(each.allReplies().endsWith("x\r\n") || each != reading);
            each.line("READ 3").replies();
            assertFalse(each.session.isFinished());
            log.afterMs(10_000);

            each.line("APPEND c");

            assertEquals(NOT_LEADER, each.replies());
            assertTrue(each.session.isFinished());
        }
    }

    @Test
    void subscriberStaysAndIsToldFirst() {
        final FakeClient subscriber = library("HELLO 3", "SUBSCRIBE +switch-master");
        final FakeClient client = library("HELLO 3");
        client.output.whenReady = () -> assertTrue(subscriber.output.drain().contains(SWITCH), "told before");

        log.follows(2, 3);
        sessions.onProgress();

        assertTrue(client.session.isFinished());
        assertFalse(subscriber.session.isFinished());
    }

    /** Jedis asks for the leader, and subscribes on the same connection: were it closed between, it would sleep for 5 s. */
    @Test
    void whoAsksSentinelIsNotHereForTheLeader() {
        final FakeClient client = library("CLIENT SETINFO LIB-NAME jedis");
        log.follows(2, 0);
        client.line("SENTINEL get-master-addr-by-name quorumlog").turn();

        log.follows(2, 3);
        client.turn();

        assertEquals("*2\r\n$3\r\n::1\r\n$4\r\n6503\r\n", client.replies());
        assertFalse(client.session.isFinished());
    }

    /** A member that had not heard of the change sent it here; and a pool may use its connection much later. */
    @Test
    void libraryThatComesTooLateIsClosedWhenItIsRefused() {
        log.follows(2, 3);
        sessions.onProgress();
        log.afterMs(9_999);
        final FakeClient late = library("HELLO 3");
        final FakeClient person = library("APPEND a");
        log.afterMs(1);
        final FakeClient later = library("HELLO 3", "APPEND a");
        log.afterMs(60_000);
        assertFalse(late.turn().session.isFinished());

        assertEquals(NOT_LEADER, late.line("APPEND a").replies());

        assertTrue(late.session.isFinished());
        assertFalse(person.session.isFinished());
        assertFalse(later.session.isFinished());
    }

    @Test
    void libraryThatIsGoneIsForgotten() {
        final FakeClient client = library("HELLO 3", "INFO");
        assertEquals(1, sessions.libraries().count());

        client.session.close();

        assertEquals(0, sessions.libraries().count());
    }

    @Test
    void followerThatNeverLedClosesNobody() {
        final FakeLog follower = new FakeLog().follows(1, 2);
        final FakeClient client = new FakeClient(FakeClient.sessions(follower));
        client.line("HELLO 3").turn().replies();

        follower.follows(2, 3);
        client.turn().line("APPEND a");

        assertEquals(NOT_LEADER, client.replies());
        assertFalse(client.session.isFinished());
    }
}
