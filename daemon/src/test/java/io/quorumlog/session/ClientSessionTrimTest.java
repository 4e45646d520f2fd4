package io.quorumlog.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** TRIM: what it answers, when, and what it refuses. */
class ClientSessionTrimTest {
    private final FakeLog log =
            new FakeLog().entry(1, "a").entry(1, "b").entry(1, "c").commit(3);
    private final FakeClient client = new FakeClient(FakeClient.sessions(log));

    @Test
    void trimIsAnsweredWithTheFirstIndexOnceItIsCommitted() {
        client.line("TRIM 3", "READ 3 COUNT 1");
        assertEquals("", client.turn().replies());
        assertEquals(4, log.lastIndex());

        log.commit(4);

        assertEquals(":3\r\n*1\r\n" + FakeClient.entry(3, 1, "c"), client.turn().replies());
    }

    @Test
    void allMayGoButNotWhatIsNotCommitted() {
        log.entry(1, "uncommitted");
        client.line("TRIM 5", "TRIM 0", "TRIM x", "TRIM 01");
        assertEquals(
                "-ERR index must be a whole number from 1 to 4, not '5'\r\n"
                        + "-ERR index must be a whole number from 1 to 4, not '0'\r\n"
                        + "-ERR index must be a whole number from 1 to 4, not 'x'\r\n"
                        + "-ERR index must be a whole number without leading zeros, not '01'\r\n",
                client.turn().replies());
        assertEquals(4, log.lastIndex());

        client.line("TRIM 4");

        assertEquals(":4\r\n", FakeLogs.commitAll(log, client));
    }

    @Test
    void whatIsTrimmedAlreadyIsAnsweredWithoutAnEntry() {
        log.firstIndex = 3;

        client.line("TRIM 1", "TRIM 2", "TRIM 3");

        assertEquals(":3\r\n:3\r\n:3\r\n", client.replies());
        assertEquals(3, log.lastIndex());
    }

    @Test
    void followerNamesTheLeader() {
        log.follows(2, 3);

        client.line("TRIM 2", "TRIM x");

        assertEquals("-NOTLEADER 3 [::1]:6503\r\n".repeat(2), client.replies());
    }

    /** A new leader may know of fewer committed entries than there are. */
    @Test
    void newLeaderWaitsUntilItKnowsWhatIsCommitted() {
        log.leads(2).noOp(2).knowsWhatIsCommitted = false;
        client.line("TRIM 5");
        assertEquals("", client.turn().replies());
        assertFalse(client.session.wantsInput());
        assertFalse(client.session.isReady(), "or it would be asked again and again");

        log.commit(4).knowsWhatIsCommitted = true;
        client.turn();

        assertEquals(":5\r\n", FakeLogs.commitAll(log, client));
    }

    @Test
    void trimWaitsWhileLeadershipIsHandedOverAndIsToldWhoLeadsThen() {
        log.acceptsAppends = false;
        client.line("TRIM 2");
        assertEquals("", client.turn().replies());
        assertFalse(client.session.isReady());

        log.follows(2, 2);

        assertEquals("-NOTLEADER 2 [::1]:6502\r\n", client.turn().replies());
        assertEquals(3, log.lastIndex());
    }

    @Test
    void trimWhoseEntryIsReplacedOrOpenSaysSo() {
        client.line("TRIM 2").turn();
        final FakeClient other = new FakeClient(FakeClient.sessions(log)).line("TRIM 3");
        log.follows(2, 2).truncateAfter(3).noOp(2).commit(4);
        assertEquals("-NOTLEADER 2 [::1]:6502\r\n", client.turn().replies());
        assertEquals("-NOTLEADER 2 [::1]:6502\r\n", other.turn().replies());

        log.leads(3);
        client.line("TRIM 2").turn();
        log.follows(4, 0);
        client.turn();
        log.afterMs(900);

        assertTrue(client.turn().replies().startsWith("-UNCERTAIN leadership was lost before this was committed"));
    }

    @Test
    void trimIsNoAppend() {
        final Sessions sessions = FakeClient.sessions(log);
        final FakeClient counted = new FakeClient(sessions).line("TRIM 2");

        assertEquals(":2\r\n", FakeLogs.commitAll(log, counted));
        assertEquals(0, sessions.appendsTotal());
    }
}
