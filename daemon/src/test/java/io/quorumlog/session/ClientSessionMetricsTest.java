package io.quorumlog.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.connection.ReadMemory;
import io.quorumlog.request.ReplyOutput;
import io.quorumlog.request.RequestLimits;
import io.quorumlog.status.ErrorCounts;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** METRICS: its text is written by another thread, and sent in pieces within a memory limit. */
class ClientSessionMetricsTest {
    private static final byte[] TEXT = "a 1\n".getBytes(StandardCharsets.US_ASCII);
    private static final String REPLY = "$4\r\na 1\n\r\n";

    private static final String LONG_TEXT = "a 1\n".repeat(RequestLimits.MIB / 4);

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

        client.output.roomBelow = REPLY.length();

        assertEquals("", client.replies());
        assertEquals(REPLY, client.replies());
    }

    @Test
    void textThatWasWrittenInVainIsWrittenAnew() {
        client.line("METRICS").turn();
        client.output.roomBelow = 0;
        client.turn();
        client.output.roomBelow = REPLY.length();
        log.metrics = TEXT;

        assertEquals("", client.replies());
        assertEquals(REPLY, client.replies());
        assertEquals(2, log.metricsAsked);
    }

    @ParameterizedTest
    @ValueSource(ints = {ReplyOutput.LEAST_ROOM_BYTES, ReplyOutput.MAX_CLAIM_BYTES})
    void longTextIsSentAsFastAsTheClientReads(final int pieceBytes) {
        log.metrics = LONG_TEXT.getBytes(StandardCharsets.US_ASCII);
        client.output.pieces = pieceBytes;

        client.line("METRICS", "PING");

        assertEquals("$" + LONG_TEXT.length() + "\r\n" + LONG_TEXT + "\r\n+PONG\r\n", client.allReplies());
        assertTrue(client.output.largest <= client.output.roomBelow + pieceBytes, client.output.largest + " bytes");
    }

    @Test
    void unsentTextsHaveAMemoryLimitUntilTheirClientsReadOrLeave() {
        log.metrics = LONG_TEXT.getBytes(StandardCharsets.US_ASCII);
        final Sessions sessions =
                new Sessions(log.ports(), new SessionSettings(1024, 16, 600 * FakeLog.MS, RequestLimits.SMALL));
        final List<FakeClient> slow = Stream.generate(() -> new FakeClient(sessions).line("METRICS"))
                .limit(RequestLimits.SMALL.readBytes() / LONG_TEXT.length())
                .toList();

        final String refused = new FakeClient(sessions).line("METRICS", "PING").replies();
        assertTrue(refused.startsWith("-ERR not enough memory for the metrics"));
        assertTrue(refused.endsWith("\r\n+PONG\r\n"));

        slow.get(0).allReplies();
        slow.get(1).session.close();

        assertTrue(new FakeClient(sessions).line("METRICS").replies().startsWith("$"));
        assertTrue(new FakeClient(sessions).line("METRICS").replies().startsWith("$"));
        assertTrue(new FakeClient(sessions).line("METRICS").replies().startsWith("-ERR"));
    }

    @Test
    void textIsSentAlthoughReadsHoldAllTheirMemory() {
        log.metrics = LONG_TEXT.getBytes(StandardCharsets.US_ASCII);
        final ReadMemory reads = client.session.context().node().readMemory();
        reads.take(0, Integer.MAX_VALUE);

        client.line("METRICS");

        assertEquals("$" + LONG_TEXT.length() + "\r\n" + LONG_TEXT + "\r\n", client.allReplies());
    }

    @Test
    void unsentTextTakesNoMemoryFromReads() {
        log.metrics = LONG_TEXT.getBytes(StandardCharsets.US_ASCII);
        final ReadMemory reads = client.session.context().node().readMemory();
        final long free = reads.freeBytes();

        client.line("METRICS").turn();

        assertEquals(free, reads.freeBytes());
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
