package io.quorumlog.session;

import static io.quorumlog.session.FakeClient.request;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.command.compat.Subscriptions;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** SUBSCRIBE and its like, and what subscribers are told. */
class ClientSessionSubscriberTest {
    private static final String LARGE = "x".repeat(300_000);
    private static final String SWITCH = "quorumlog ::1 6501 ::1 6503";
    private static final String OLD = "slave ::1:6501 ::1 6501 @ quorumlog ::1 6503";

    private final FakeLog log = new FakeLog();
    private final Sessions sessions = FakeClient.sessions(log);
    private final FakeClient client = new FakeClient(sessions);

    ClientSessionSubscriberTest() {
        log.connectedMembers = 0b111;
        sessions.onProgress();
    }

    /** An array or push; a word that is a number is one, {@code null} is nothing. */
    private static String message(final String header, final String... words) {
        final StringBuilder text =
                new StringBuilder(header).append(words.length).append("\r\n");
        for (final String word : words) {
            if (word == null) {
                text.append(header.equals(">") ? "_\r\n" : "$-1\r\n");
            } else if (word.matches("\\d+")) {
                text.append(':').append(word).append("\r\n");
            } else {
                text.append('$')
                        .append(word.length())
                        .append("\r\n")
                        .append(word)
                        .append("\r\n");
            }
        }
        return text.toString();
    }

    private void subscribe(final String line) {
        client.line(line).replies();
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", ">"})
    void eachChannelIsAnsweredWithTheNumberOfAll(final String header) {
        subscribe(header.equals(">") ? "HELLO 3" : "");

        client.line("SUBSCRIBE +switch-master other", "SUBSCRIBE other", "PSUBSCRIBE *", "UNSUBSCRIBE other nosuch");
        client.line("UNSUBSCRIBE", "UNSUBSCRIBE", "PUNSUBSCRIBE", "PUNSUBSCRIBE");

        assertEquals(
                message(header, "subscribe", "+switch-master", "1")
                        + message(header, "subscribe", "other", "2").repeat(2)
                        + message(header, "psubscribe", "*", "3")
                        + message(header, "unsubscribe", "other", "2")
                        + message(header, "unsubscribe", "nosuch", "2")
                        + message(header, "unsubscribe", "+switch-master", "1")
                        + message(header, "unsubscribe", null, "1")
                        + message(header, "punsubscribe", "*", "0")
                        + message(header, "punsubscribe", null, "0"),
                client.replies());
    }

    @Test
    void subscriberIsToldOfTheNewLeaderOnceThereIsOne() {
        subscribe("SUBSCRIBE +switch-master");
        log.follows(2, 0);
        client.turn();
        assertEquals("", client.replies());

        log.follows(2, 3);
        client.turn();
        log.entry(2, "a").commit(1);
        client.turn();

        assertEquals(message("*", "message", "+switch-master", SWITCH), client.replies());
    }

    /** Libraries act on the first thing that they hear, and some then wait for seconds: it must be the right one. */
    @Test
    void deathOfTheLeaderIsToldBehindWhoLeadsNow() {
        subscribe("HELLO 3");
        subscribe("PSUBSCRIBE *");
        log.follows(1, 1);
        log.connectedMembers = 0b110;
        client.turn();
        assertEquals("", client.replies());

        log.follows(2, 3);
        client.turn();

        assertEquals(
                message(">", "pmessage", "*", "+switch-master", SWITCH)
                        + message(">", "pmessage", "*", "+slave", OLD)
                        + message(">", "pmessage", "*", "+sdown", OLD),
                client.replies());
        log.connectedMembers = 0b111;
        assertEquals(message(">", "pmessage", "*", "-sdown", OLD), client.turn().replies());
    }

    /** As today's node-redis does, which forgets the plus before switch-master. */
    @Test
    void patternsOfNodeRedisHearOfAChangeOfLeader() {
        subscribe("PSUBSCRIBE switch-master [-+]sdown +slave +sentinel [-+]odown +slave-reconf-done");

        log.follows(2, 3);

        assertEquals(
                message("*", "pmessage", "+slave", "+slave", OLD), client.turn().replies());
    }

    @Test
    void whoIsSubscribedTwiceIsToldTwiceAndWhoIsNotAnyMoreNothing() {
        subscribe("SUBSCRIBE +switch-master");
        subscribe("PSUBSCRIBE +switch*");
        log.follows(2, 3);
        assertEquals(
                message("*", "message", "+switch-master", SWITCH)
                        + message("*", "pmessage", "+switch*", "+switch-master", SWITCH),
                client.turn().replies());

        subscribe("UNSUBSCRIBE");
        subscribe("PUNSUBSCRIBE");
        log.follows(3, 1);

        assertEquals("", client.turn().replies());
    }

    /** Between its question and its SUBSCRIBE another one may have been elected, of which it would never hear. */
    @Test
    void whoAskedBeforeItSubscribedIsToldWhatHasChangedSince() {
        client.line("SENTINEL get-master-addr-by-name quorumlog").replies();
        log.follows(2, 3);
        client.turn();

        client.line("SUBSCRIBE +switch-master");

        assertEquals(
                message("*", "subscribe", "+switch-master", "1") + message("*", "message", "+switch-master", SWITCH),
                client.replies());
    }

    /** Some libraries drop their connection to the leader when they hear of a change. */
    @Test
    void firstLeaderThatANodeKnowsIsNoChange() {
        final FakeLog started = new FakeLog().follows(1, 0);
        final FakeClient early = new FakeClient(FakeClient.sessions(started));
        early.line("SUBSCRIBE +switch-master").turn().replies();

        started.follows(1, 3);
        assertEquals("", early.turn().replies());
        started.follows(2, 0);
        assertEquals("", early.turn().replies());
        started.follows(2, 3);
        assertEquals("", early.turn().replies());
    }

    /** Messages that piled up would fill the node's memory. */
    @Test
    void subscriberThatDoesNotReadIsToldHowItEnded() {
        subscribe("HELLO 3");
        subscribe("SUBSCRIBE +switch-master");
        client.output.overfullAbove = -1;
        for (int term = 2; term < 1_000; term++) {
            log.follows(term, 1 + term % 3);
            client.turn();
        }
        log.follows(1_000, 3);
        assertEquals("", client.turn().output.drain());

        client.output.overfullAbove = 0;

        client.session.onProgress();
        assertEquals(message(">", "message", "+switch-master", SWITCH), client.replies());
    }

    /** It would be taken for one of the reply's elements. */
    @Test
    void messageNeverStandsWithinAReply() {
        log.entry(1, LARGE).entry(1, "b").commit(2);
        subscribe("HELLO 3");
        subscribe("SUBSCRIBE +switch-master");
        for (final String reading : new String[] {"READ 1", "TAIL 1"}) {
            client.line(reading);
            final int leader = log.leaderId == 3 ? 1 : 3;
            log.follows(log.term + 1, leader);
            client.turn();

            final String replies = client.allReplies();

            final String expected = leader == 3 ? SWITCH : "quorumlog ::1 6503 ::1 6501";
            final String message = message(">", "message", "+switch-master", expected);
            assertTrue(replies.contains(message), reading);
            assertEquals(replies.length(), WholeReplies.lengthOf(replies));
            assertTrue(replies.replace(message, "").contains(LARGE), reading);
        }
    }

    @Test
    void blockedReadDoesNotHoldAMessageBack() {
        subscribe("HELLO 3");
        subscribe("SUBSCRIBE +switch-master");
        client.line("READ 1 BLOCK 0");

        log.follows(2, 3);

        assertEquals(
                message(">", "message", "+switch-master", SWITCH), client.turn().replies());
    }

    @Test
    void subscriberInResp2CanSendLittleElse() {
        final String refusal =
                "-ERR a subscriber can send only SUBSCRIBE, PSUBSCRIBE, UNSUBSCRIBE, PUNSUBSCRIBE, PING and"
                        + " QUIT, unless it began with HELLO 3\r\n";
        subscribe("SUBSCRIBE x");
        final String[] others = {
            "APPEND a", "READ 1", "LAST", "ECHO x", "HELLO 3", "SENTINEL MASTERS", "MULTI", "NOSUCH"
        };

        client.line(others);

        assertEquals(refusal.repeat(others.length), client.replies());
        assertEquals(0, log.lastIndex());
        client.line("UNSUBSCRIBE", "PING").replies();
        client.line("PING");
        assertEquals("+PONG\r\n", client.replies());
    }

    @Test
    void pingLooksLikeAMessageToASubscriberInResp2() {
        subscribe("SUBSCRIBE x");
        final String text = "y".repeat(5_000);

        client.line("PING", "PING a b")
                .send(request("PING", text) + request("ECHO", text))
                .line("QUIT");

        assertTrue(client.allReplies()
                .matches("\\Q" + message("*", "pong", "") + message("*", "pong", "a b") + message("*", "pong", text)
                        + "\\E-ERR a subscriber .*\r\n\\+OK\r\n"));
        assertTrue(client.session.isFinished());
    }

    @Test
    void subscriberInResp3IsFree() {
        subscribe("HELLO 3");
        subscribe("SUBSCRIBE x");

        client.line("PING", "APPEND a");

        assertEquals("+PONG\r\n:1\r\n", client.replies() + FakeLogs.commitAll(log, client));
    }

    @Test
    void channelsAreBounded() {
        final String[] many = new String[2 + Subscriptions.MOST];
        Arrays.setAll(many, i -> i == 0 ? "SUBSCRIBE" : "c" + i);
        final String tooMany = "-ERR too many channels: a connection can subscribe to at most 32\r\n";

        client.send(request(many));
        assertEquals(tooMany, client.replies());
        many[0] = "UNSUBSCRIBE";
        client.send(request(many));
        assertEquals(tooMany, client.replies());
        client.send(request("PSUBSCRIBE", "x", "y".repeat(129)));
        assertEquals("-ERR channel name is too long: 129 bytes; the limit is 128\r\n", client.replies());

        client.line("PING");
        assertEquals("+PONG\r\n", client.replies());
    }

    @Test
    void subscriberThatIsGoneIsForgotten() {
        subscribe("SUBSCRIBE +switch-master");
        assertFalse(client.session.isWaiting());
        final FakeClient other = new FakeClient(sessions).line("PSUBSCRIBE *");
        assertEquals(2, sessions.subscribers().count());

        client.session.close();
        other.line("PUNSUBSCRIBE");

        assertEquals(0, sessions.subscribers().count());
    }

    @Test
    void addedMemberIsAnnouncedOnceItVotes() {
        subscribe("PSUBSCRIBE *");
        log.members = List.of(1, 2, 3, 4);
        log.connectedMembers = 0b1111;
        log.learner = 4;
        assertEquals("", client.turn().replies());

        log.learner = 0;

        final String added = " ::1:6504 ::1 6504 @ quorumlog ::1 6501";
        assertEquals(
                message("*", "pmessage", "*", "+slave", "slave" + added)
                        + message("*", "pmessage", "*", "+sentinel", "sentinel" + added),
                client.turn().replies());
    }

    @Test
    void removedMemberIsDownEvenIfAnotherTakesItsPosition() {
        subscribe("SUBSCRIBE +sdown -sdown");

        log.members = List.of(1, 3, 4);
        log.connectedMembers = 0b1101;

        assertEquals(
                message("*", "message", "+sdown", "slave ::1:6502 ::1 6502 @ quorumlog ::1 6501"),
                client.turn().replies());
    }

    @Test
    void previousLeaderMayHaveBeenRemoved() {
        subscribe("PSUBSCRIBE *");

        log.members = List.of(2, 3);
        log.follows(2, 3);

        assertEquals(
                message("*", "pmessage", "*", "+switch-master", SWITCH) + message("*", "pmessage", "*", "+sdown", OLD),
                client.turn().replies());
    }
}
