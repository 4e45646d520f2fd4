package io.quorumlog.session;

import static io.quorumlog.session.FakeClient.request;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Transactions that end without a change, and so need no replica. */
class ClientSessionTransactionTest {

    private final FakeLog log = new FakeLog().entry(1, "first").commit(1);
    private final FakeClient client = new FakeClient(FakeClient.sessions(log));

    @Test
    void discardEndsATransactionToo() {
        client.line("multi", "APPEND a", "DISCARD", "APPEND b");

        assertEquals("+OK\r\n+QUEUED\r\n+OK\r\n:2\r\n", client.replies() + FakeLogs.commitAll(log, client));
        assertEquals("b", log.payload(2));
    }

    /** Such a text is passed through as it comes, by another way than other requests go. */
    @Test
    void longTextBehindItIsNotEchoed() {
        final String text = "x".repeat(100_000);

        client.line("MULTI").send(request("ECHO", text) + request("PING", text)).line("PING " + "y".repeat(5_000));
        client.line("EXEC").send(request("PING", "z".repeat(5_000)));

        final String replies = client.allReplies();
        assertTrue(
                replies.matches(
                        "\\+OK\r\n(-ERR in a transaction, the text .*\r\n){3}-EXECABORT .*\r\n\\$5000\r\nz{5000}\r\n"),
                replies);
    }

    @Test
    void payloadThatIsTooLargeIsRefusedThereAsElsewhere() {
        client.line("MULTI").send(request("APPEND", "x".repeat(1_100_000))).line("EXEC");

        assertTrue(client.allReplies().matches("(?s)\\+OK\r\n-TOOBIG .*\r\n-EXECABORT .*"));
        assertEquals(1, log.lastIndex());
    }

    @Test
    void quitEndsTheConnectionAllTheSame() {
        client.line("MULTI", "QUIT");

        assertEquals("+OK\r\n+OK\r\n", client.replies());
        assertTrue(client.session.isFinished());
    }

    @Test
    void endWithoutABeginningIsAnError() {
        client.line("EXEC", "DISCARD", "UNWATCH", "MULTI x", "PING");

        assertEquals(
                "-ERR EXEC without MULTI\r\n-ERR DISCARD without MULTI\r\n"
                        + "+OK\r\n"
                        + "-ERR wrong number of arguments for 'multi'\r\n+PONG\r\n",
                client.replies());
    }

    @Test
    void waitForFlushesIsRefusedWithPageCache() {
        client.line("WAITAOF 1 0 0", "WAITAOF 0 1 0", "WAITAOF 0 0 0");
        assertTrue(client.replies().matches("(-ERR WAITAOF requires durability=fsync.*\r\n){2}\\*2\r\n:0\r\n:0\r\n"));
    }
}
