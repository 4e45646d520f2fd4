package io.quorumlog.session;

import static io.quorumlog.session.FakeClient.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.status.ErrorCounts;
import org.junit.jupiter.api.Test;

/** READ, TAIL and APPEND on a log whose oldest entries go, some of them while a client is being sent them. */
class ClientSessionTrimmedLogTest {
    private static final String LARGE = "x".repeat(300_000);
    private static final String TRIMMED_3 = "-TRIMMED 3 entries below 3 are trimmed\r\n";

    private final FakeLog log = new FakeLog();
    private final Sessions sessions = FakeClient.sessions(log);
    private final FakeClient client = new FakeClient(sessions);

    private void entries(final String... payloads) {
        for (final String payload : payloads) {
            log.entry(1, payload);
        }
        log.commit(log.lastIndex());
    }

    @Test
    void whatIsTrimmedIsRefusedAndZeroMeansTheFirstThereIs() {
        entries("a", "b", "c");
        log.firstIndex = 3;

        client.line("READ 1", "READ 2 BLOCK 0", "READ 0", "READ 3", "TAIL 1", "TAIL 2", "TAIL 0", "PING");

        final String c = entry(3, 1, "c");
        assertEquals(
                TRIMMED_3.repeat(2) + ("*1\r\n" + c).repeat(2) + TRIMMED_3.repeat(2) + "+OK\r\n" + c + "+PONG\r\n",
                client.replies());
        assertEquals(4, sessions.errorsTotal()[ErrorCounts.CODES.indexOf("TRIMMED")]);
        assertFalse(client.session.isWaiting());
    }

    @Test
    void blockedReadIsToldOfATrimThatComesFirst() {
        client.line("READ 2 BLOCK 1000", "PING");
        final FakeClient fromFirst = new FakeClient(sessions).line("READ 0 BLOCK 1000");
        entries("a", "b", "c");
        log.firstIndex = 3;

        assertEquals(TRIMMED_3 + "+PONG\r\n", client.turn().replies());
        assertEquals("*1\r\n" + entry(3, 1, "c"), fromFirst.turn().replies());
        assertEquals(Long.MAX_VALUE, client.session.deadlineNs());
    }

    @Test
    void tailThatHasNotBegunFollowsTheFirstEntryAndOneThatHasIsToldOfAGap() {
        client.line("TAIL 0");
        assertEquals("+OK\r\n", client.turn().replies());
        entries("a", "b", "c");
        log.firstIndex = 3;
        assertEquals(entry(3, 1, "c"), client.turn().replies());

        entries("d", "e", "f");
        log.firstIndex = 5;

        assertEquals("-TRIMMED 5 entries below 5 are trimmed\r\n", client.turn().replies());
        client.line("READ 6");
        assertEquals("*1\r\n" + entry(6, 1, "f"), client.replies());
    }

    /** The mistake: a tail that had every entry comes back and is told of a gap. */
    @Test
    void entriesOfTheClustersOwnAreMissedByNobody() {
        entries("a", "b");
        log.noOp(1);
        log.noOp(1);
        log.commit(4);
        log.firstIndex = 5;

        client.line("READ 3", "TAIL 3");
        assertEquals("*0\r\n+OK\r\n", client.replies());
        entries("c");
        assertEquals(entry(5, 1, "c"), client.turn().replies());
        client.line("READ 2");
        assertEquals("-TRIMMED 5 entries below 5 are trimmed\r\n", client.replies());
    }

    @Test
    void tailThatFallsBehindGetsItsEntryWholeAndThenTheErrorAsItsLastWord() {
        entries(LARGE, "b", "c");
        client.line("TAIL 1").turn();
        log.firstIndex = 3;
        entries("d");
        client.turn();

        assertEquals("+OK\r\n" + entry(1, 1, LARGE) + TRIMMED_3, client.allReplies());
        assertFalse(client.session.isWaiting());
        client.line("PING");
        assertEquals("+PONG\r\n", client.replies());
    }

    @Test
    void tailThatEndsBehindWhatIsTrimmedIsNotToldOfIt() {
        entries(LARGE);
        client.line("TAIL 1").end();
        entries("b", "c");
        log.firstIndex = 3;

        assertEquals("+OK\r\n" + entry(1, 1, LARGE), client.allReplies());
        assertTrue(client.session.isFinished());
    }

    @Test
    void replyThatHasBegunIsServedWholeAndKeepsItsEntriesMeanwhile() {
        entries("a", LARGE, LARGE, "d", "e");
        assertEquals(Long.MAX_VALUE, sessions.lowestIndexBeingWritten());
        client.output.roomBelow = 1; // so that it also stops between two entries
        client.line("READ 2 COUNT 3");
        assertEquals(2, sessions.lowestIndexBeingWritten());
        log.firstIndex = 6;

        final StringBuilder replies = new StringBuilder();
        long lowest = 2;
        while (sessions.lowestIndexBeingWritten() != Long.MAX_VALUE) {
            assertTrue(sessions.lowestIndexBeingWritten() >= lowest);
            lowest = sessions.lowestIndexBeingWritten();
            log.baseIndex = lowest - 1; // as far as files may go
            replies.append(client.replies());
        }

        assertTrue(lowest >= 3, "at last " + lowest);
        assertEquals("*3\r\n" + entry(2, 1, LARGE) + entry(3, 1, LARGE) + entry(4, 1, "d"), replies + client.replies());
    }

    @Test
    void tailKeepsOnlyTheEntryUnderWay() {
        entries(LARGE, "b");
        client.line("TAIL 1", "PING");
        assertEquals(1, sessions.lowestIndexBeingWritten());
        final FakeClient idle = new FakeClient(sessions).line("TAIL 2").turn();
        client.allReplies();

        assertEquals(Long.MAX_VALUE, sessions.lowestIndexBeingWritten());
        assertTrue(idle.session.isWaiting());
    }

    /** A follower that was far behind begins anew where its leader's log begins: its old entries are gone at once. */
    @Test
    void replyThatCantBeFinishedEndsWithItsConnection() {
        entries("a", LARGE, "c", "d");
        client.line("READ 1", "PING");
        final FakeClient tail = new FakeClient(sessions).line("TAIL 2");
        final FakeClient ended = new FakeClient(sessions).line("TAIL 2", "PING");
        log.deleteUpTo(3).noOp(1).commit(5);
        assertEquals(Long.MAX_VALUE, sessions.lowestIndexBeingWritten(), "or files would be kept for nothing");

        for (final FakeClient each : new FakeClient[] {client, tail, ended}) {
            final String replies = each.allReplies();
            assertTrue(replies.length() < LARGE.length(), "nobody takes a part for the whole");
            assertTrue(each.session.isFinished());
        }
        assertEquals(0, sessions.openCount());
    }

    // Appends that are trimmed before they are answered.

    private void appendAndTrim() {
        client.line("APPEND a", "APPEND b");
        client.output.overfullAbove = -1; // the client does not read
        log.commit(2);
        assertEquals("", client.turn().output.drain());
    }

    private String answers() {
        client.output.overfullAbove = 1 << 16;
        client.session.onProgress();
        return client.output.drain();
    }

    @Test
    void leaderKnowsItsOwnEntriesThoughTheyAreTrimmed() {
        appendAndTrim();
        log.entry(1, "c").commit(3).deleteUpTo(3);

        assertEquals(":1\r\n:2\r\n", answers());
    }

    @Test
    void laterEntryOfTheSameTermProvesThoseBeforeIt() {
        appendAndTrim();
        log.entry(1, "c").follows(2, 2).noOp(2).commit(4).deleteUpTo(3);

        assertEquals(":1\r\n:2\r\n", answers());
    }

    @Test
    void appendIsUncertainOnceTheTermAtItsIndexIsForgotten() {
        appendAndTrim();
        log.follows(2, 2).noOp(2).commit(3).deleteUpTo(3);

        final String answers = answers();

        assertEquals(
                2, answers.split("-UNCERTAIN leadership was lost, and entry . is trimmed", -1).length - 1, answers);
    }

    @Test
    void appendOfALaterTermThanWhatIsCommittedBehindItIsCertainlyNotInTheLog() {
        log.leads(5);
        client.line("APPEND x").turn();
        log.follows(6, 2).truncateAfter(0).entry(3, "a").entry(3, "b").commit(2).deleteUpTo(2);

        assertEquals("-NOTLEADER 2 [::1]:6502\r\n", client.turn().replies());
    }
}
