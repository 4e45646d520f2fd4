package io.quorumlog.session;

import static io.quorumlog.session.FakeClient.request;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MULTI below the feature level of atomic batches: nothing is appended. */
class ClientSessionTransactionTest {
    private static final String MULTI =
            "-ERR transactions are not supported: no command is executed until you send EXEC or DISCARD."
                    + " MULTI needs feature level 3: member 2 is not connected; LEVEL 3 raises the level without that member\r\n";
    private static final String BEHIND =
            "-ERR not executed: transactions are not supported; send EXEC or DISCARD to end the earlier MULTI\r\n";
    private static final String EXEC = "-EXECABORT transactions are not supported: nothing was executed\r\n";

    private final FakeLog log = new FakeLog().withoutWriters().entry(1, "first").commit(1);
    private final FakeClient client = new FakeClient(FakeClient.sessions(log));

    /** The mistake: MULTI and EXEC are refused, and the entries between them are in the log. */
    @ParameterizedTest
    @ValueSource(strings = {"", "HELLO 3"})
    void transactionOfALibraryLeavesNothingInTheLog(final String greeting) {
        client.line(greeting).replies();

        client.send(request("MULTI") + request("APPEND", "a") + request("APPENDIF", "0", "b") + request("EXEC"));
        client.line("APPEND c");

        assertEquals(MULTI + BEHIND.repeat(2) + EXEC + ":2\r\n", client.replies() + FakeLogs.commitAll(log, client));
        assertEquals(2, log.lastIndex());
    }

    @Test
    void discardEndsATransactionToo() {
        client.line("multi", "APPEND a", "DISCARD", "APPEND b");

        assertEquals(MULTI + BEHIND + "+OK\r\n:2\r\n", client.replies() + FakeLogs.commitAll(log, client));
        assertEquals("b", log.payload(2));
    }

    @Test
    void nothingBehindItIsCarriedOutWhateverItIs() {
        client.line("MULTI").replies();
        final String[] requests = {
            "READ 1",
            "TAIL 1",
            "LAST",
            "PING",
            "ECHO x",
            "HELLO 3",
            "MULTI",
            "WATCH x",
            "UNWATCH",
            "TRANSFER 2",
            "NOSUCH",
            "READ"
        };

        client.line(requests);

        assertEquals(BEHIND.repeat(requests.length), client.replies());
        assertEquals(0, log.transferTarget);
        client.line("EXEC", "LEADER");
        assertEquals(EXEC + "*2\r\n:1\r\n$10\r\n[::1]:6501\r\n", client.replies());
    }

    /** Such a text is passed through as it comes, by another way than other requests go. */
    @Test
    void longTextBehindItIsNotEchoed() {
        final String text = "x".repeat(100_000);

        client.line("MULTI").send(request("ECHO", text) + request("PING", text)).line("PING " + "y".repeat(5_000));
        client.line("EXEC").send(request("PING", "z".repeat(5_000)));

        assertEquals(MULTI + BEHIND.repeat(3) + EXEC + "$5000\r\n" + "z".repeat(5_000) + "\r\n", client.allReplies());
    }

    @Test
    void payloadThatIsTooLargeIsRefusedThereAsElsewhere() {
        client.line("MULTI").send(request("APPEND", "x".repeat(1_100_000))).line("EXEC");

        assertTrue(client.allReplies().matches("(?s)-ERR trans.*\r\n-TOOBIG .*\r\n-EXECABORT .*"));
        assertEquals(1, log.lastIndex());
    }

    @Test
    void quitEndsTheConnectionAllTheSame() {
        client.line("MULTI", "QUIT");

        assertEquals(MULTI + "+OK\r\n", client.replies());
        assertTrue(client.session.isFinished());
    }

    @Test
    void endWithoutABeginningIsAnErrorAndWatchingNeedsStreams() {
        client.line("EXEC", "DISCARD", "WATCH x", "UNWATCH", "MULTI x", "PING");

        assertEquals(
                "-ERR EXEC without MULTI\r\n-ERR DISCARD without MULTI\r\n"
                        + "-ERR the cluster is at feature level 2, but WATCH needs level 5: member 2 is not connected;"
                        + " LEVEL 5 raises the level without that member\r\n+OK\r\n"
                        + "-ERR wrong number of arguments for 'multi'\r\n+PONG\r\n",
                client.replies());
    }

    @Test
    void waitForFlushesIsRefusedWithPageCache() {
        client.line("WAITAOF 1 0 0", "WAITAOF 0 1 0", "WAITAOF 0 0 0");
        assertTrue(client.replies().matches("(-ERR WAITAOF requires durability=fsync.*\r\n){2}\\*2\r\n:0\r\n:0\r\n"));
    }

    /** Answers before it are given first, as before every command. */
    @Test
    void transactionBeginsBehindWhatWasAppendedBefore() {
        client.line("APPEND a", "MULTI", "APPEND b", "EXEC");
        assertEquals("", client.replies());

        assertEquals(":2\r\n" + MULTI + BEHIND + EXEC, FakeLogs.commitAll(log, client));
        assertEquals(2, log.lastIndex());
    }
}
