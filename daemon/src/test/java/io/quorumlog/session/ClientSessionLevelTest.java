package io.quorumlog.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** LEVEL: tells the cluster's level anywhere, and raises it on the leader. */
class ClientSessionLevelTest {
    private final FakeLog log = new FakeLog().entry(1, "a").commit(1);
    private final FakeClient client = new FakeClient(FakeClient.sessions(log));

    @BeforeEach
    void begin() {
        log.level = 13;
        log.nextLevel = 13;
    }

    @Test
    void anyNodeTellsTheLevelAndWhatAllConnectedMembersSpeak() {
        log.speaks[1] = 13; // which is not connected
        client.line("LEVEL");
        log.connectedMembers = 0b111;
        client.line("level");
        log.follows(2, 0).speaks[1] = 14;
        client.line("LEVEL");

        assertEquals("*2\r\n:13\r\n:14\r\n*2\r\n:13\r\n:13\r\n*2\r\n:13\r\n:14\r\n", client.replies());
    }

    @Test
    void levelIsRaisedThoughAMemberIsAway() {
        log.speaks[1] = 13;
        client.line("LEVEL 14");
        assertEquals("", client.turn().replies());

        assertEquals(":2\r\n", FakeLogs.commitAll(log, client));
        assertEquals(14, log.nextLevel);
    }

    @Test
    void connectedMemberThatDoesNotSpeakItIsNamed() {
        log.speaks[2] = 13;

        client.line("LEVEL 14");

        assertEquals("-ERR member 3 supports only level 13: upgrade that member\r\n", client.replies());
    }

    @Test
    void levelInForceIsAnsweredWithItsEntryAndALowerOneRefused() {
        log.level = 14;

        client.line("LEVEL 14", "LEVEL 13");

        assertEquals(":3\r\n-ERR the cluster is at feature level 14, which cannot be lowered\r\n", client.replies());
        assertEquals(1, log.lastIndex());
    }

    @Test
    void whatIsNoLevelIsRefused() {
        client.line("LEVEL 15", "LEVEL 9223372036854775807", "LEVEL 0", "LEVEL x");

        assertEquals(
                "-ERR this version supports feature levels up to 14, not 15\r\n"
                        + "-ERR this version supports feature levels up to 14, not 9223372036854775807\r\n"
                        + "-ERR level must be a whole number from 1 to 14, not '0'\r\n"
                        + "-ERR level must be a whole number from 1 to 14, not 'x'\r\n",
                client.replies());
    }

    @Test
    void followerNamesTheLeader() {
        log.follows(2, 3);

        client.line("LEVEL 14");

        assertEquals("-NOTLEADER 3 [::1]:6503\r\n", client.replies());
    }
}
