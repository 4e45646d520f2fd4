package io.quorumlog.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.request.ReplyOutput;
import io.quorumlog.status.ErrorCounts;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** METRICS: its text is written by another thread, and never kept for a client that does not read. */
class ClientSessionMetricsTest {
    private static final byte[] TEXT = "a 1\n".getBytes(StandardCharsets.US_ASCII);
    private static final String REPLY = "$4\r\na 1\n\r\n";

    private final FakeLog log = new FakeLog();
    private final FakeClient client = new FakeClient(FakeClient.sessions(log));

    @Test
    void textIsSentAsSoonAsItIsWritten() {
        client.line("METRICS", "PING").turn();
        assertEquals("", client.turn().replies());
        assertFalse(client.session.wantsInput());

        log.metrics = TEXT;

        assertEquals(REPLY + "+PONG\r\n", client.turn().replies());
        assertFalse(client.session.isWaiting());
        assertEquals(1, log.metricsAsked);
    }

    @Test
    void metricsWaitForTheAnswersBeforeThem() {
        log.metrics = TEXT;
        client.line("APPEND a", "METRICS").turn();
        assertEquals(0, log.metricsAsked);

        log.commit(1);

        assertEquals(":1\r\n" + REPLY, client.turn().allReplies());
    }

    @Test
    void noTextIsWrittenForAClientThatDoesNotRead() {
        client.output.roomBelow = 0;
        log.metrics = TEXT;
        client.line("METRICS").turn();
        assertEquals(0, log.metricsAsked);

        client.output.roomBelow = 1;

        assertEquals("", client.replies());
        assertEquals(REPLY, client.replies());
    }

    @Test
    void textThatWasWrittenInVainIsWrittenAnew() {
        client.line("METRICS").turn();
        client.output.roomBelow = 0;
        client.turn();
        client.output.roomBelow = 1;
        log.metrics = TEXT;

        assertEquals("", client.replies());
        assertEquals(REPLY, client.replies());
        assertEquals(2, log.metricsAsked);
    }

    @Test
    void shortMemoryIsSaid() {
        client.output.pieces = ReplyOutput.LEAST_ROOM_BYTES;

        client.line("METRICS", "PING");

        final String replies = client.replies();
        assertTrue(replies.startsWith("-ERR not enough memory for the metrics"), replies);
        assertTrue(replies.endsWith("\r\n+PONG\r\n"), replies);
    }

    @Test
    void clientThatHasShutItsSideGetsTheText() {
        client.line("METRICS").end();
        assertFalse(client.session.isFinished());

        log.metrics = TEXT;

        assertEquals(REPLY, client.turn().replies());
        assertTrue(client.session.isFinished());
    }

    @Test
    void errorsAreCountedByTheirCode() {
        final Sessions sessions = FakeClient.sessions(log);
        final FakeClient another = new FakeClient(sessions);
        log.follows(2, 3);

        another.line("APPEND a", "LAST", "NOSUCH", "SENTINEL MASTER mymaster");

        assertEquals(2, sessions.errorsTotal()[ErrorCounts.CODES.indexOf("NOTLEADER")]);
        assertEquals(0, sessions.errorsTotal()[ErrorCounts.CODES.indexOf("NOLEADER")]);
        assertTrue(sessions.errorsTotal()[ErrorCounts.CODES.indexOf("ERR")] >= 1);
    }
}
