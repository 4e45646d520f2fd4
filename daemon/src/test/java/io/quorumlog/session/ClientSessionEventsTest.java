package io.quorumlog.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** EVENTS: what there is at once, or the next event as it happens, within the time that was given. */
class ClientSessionEventsTest {
    private final FakeLog log = new FakeLog();
    private final FakeClient client = new FakeClient(FakeClient.sessions(log));

    private static String event(final long number, final String text) {
        return "*3\r\n:" + number + "\r\n:" + (7_000 + number) + "\r\n$" + text.length() + "\r\n" + text + "\r\n";
    }

    private void happens(final String text) {
        log.events.add(7_001 + log.events.last(), text);
    }

    @Test
    void allEventsAreToldOrThoseFromANumberOn() {
        happens("start");
        happens("vote term=2 for=3");

        client.line("EVENTS", "EVENTS 2", "events 3", "EVENTS 0 BLOCK 0", "EVENTS block 5");

        final String both = "*2\r\n" + event(1, "start") + event(2, "vote term=2 for=3");
        assertEquals(both + "*1\r\n" + event(2, "vote term=2 for=3") + "*0\r\n" + both + both, client.allReplies());
    }

    @Test
    void blockedEventsAreAnsweredWhenSomethingHappens() {
        happens("start");
        client.line("EVENTS 2 BLOCK 0", "PING").turn();
        assertEquals("", client.replies());
        assertTrue(client.session.onlyAwaitsEnd());

        happens("peer=2 connected=no");

        assertEquals(
                "*1\r\n" + event(2, "peer=2 connected=no") + "+PONG\r\n",
                client.turn().allReplies());
    }

    @Test
    void blockedEventsAreAnsweredWhenTheTimeIsUpOrTheClientHasEnded() {
        client.line("EVENTS 1 BLOCK 50").turn();
        log.afterMs(49);
        assertEquals("", client.turn().replies());
        assertEquals(log.nowNs + FakeLog.MS, client.session.deadlineNs());

        log.afterMs(1);
        assertEquals("*0\r\n", client.turn().replies());

        client.line("EVENTS 1 BLOCK 0").turn();
        assertEquals("", client.replies());
        assertEquals("*0\r\n", client.end().replies());
        assertTrue(client.session.isFinished());
    }

    @Test
    void longReplyIsWrittenAsTheClientReadsIt() {
        final StringBuilder expected = new StringBuilder("*512\r\n");
        for (int i = 1; i <= 512; i++) {
            final String text = "role=pre-candidate term=" + i + " leader=0 reason=\"" + "x".repeat(200) + "\"";
            happens(text);
            expected.append(event(i, text));
        }

        client.line("EVENTS", "PING");
        final String first = client.replies();
        assertTrue(first.length() < expected.length() / 2, first.length() + " bytes at once");
        happens("something new");

        assertEquals(expected + "+PONG\r\n", first + client.allReplies());
        assertFalse(client.session.isWaiting());
    }

    @Test
    void wrongArgumentsAreNamed() {
        client.line("EVENTS x", "EVENTS 1 COUNT 2", "EVENTS 1 BLOCK", "EVENTS BLOCK 1 2", "EVENTS 1 BLOCK -1");

        assertEquals(
                "-ERR from must be a whole number from 0 to 9223372036854775807, not 'x'\r\n"
                        + "-ERR unknown option 'COUNT' for 'events': expected BLOCK ms\r\n"
                        + "-ERR BLOCK must be followed by a number\r\n"
                        + "-ERR unknown option '2' for 'events': expected BLOCK ms\r\n"
                        + "-ERR BLOCK must be a whole number from 0 to 9223372036854775807, not '-1'\r\n",
                client.replies());
    }
}
