package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ScriptedCluster.Member;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that ignores a refused SELECT never reaches database 0. It is connected to a follower, which forwards. */
class RefusedSelectTest {
    private static final String REFUSAL =
            "-ERR this connection has sent SELECT '1', but only database 0 exists; remove the database number from the"
                    + " client's URL and prefix stream names instead, or send SELECT 0 outside a transaction";

    private final ScriptedCluster cluster = new ScriptedCluster(3).forwarding();
    private final Member leader = cluster.awaitAllFollow();
    private final Member follower = cluster.except(leader).get(0);

    @BeforeEach
    void addAMessage() {
        leader.ask("XADD orders 1 f v");
    }

    private void assertUnchanged() {
        assertEquals(":1 :0", leader.connect().ask("XLEN orders", "LAST"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "FLUSHDB",
                "FLUSHALL",
                "XADD orders * f v",
                "DEL orders",
                "XLEN orders",
                "XREAD BLOCK 0 STREAMS orders 0",
                "SCAN 0",
                "WATCH orders",
                "XJOBGET orders 1",
                "APPEND a",
                "WRITER",
                "WRITERS",
                "READ 0 STALE",
                "TAIL 0",
                "LAST",
                "TRIM 1",
                "RECORDS 0"
            })
    void pipelinedDataCommandIsRefusedOnEveryMember(final String request) {
        for (final Member member : cluster.members) {
            final String replies = member.ask("SELECT 1", request);

            assertTrue(replies.startsWith("-ERR index must be 0") && replies.endsWith(REFUSAL), replies);
        }
        assertUnchanged();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"SELECT -1", "SELECT x", "SELECT 00", "SELECT", "SELECT 0 1", "SELECT 99999999999999999999999"})
    void malformedIndexCountsToo(final String request) {
        follower.ask(request, "FLUSHDB");

        assertUnchanged();
    }

    @Test
    void libraryCanStillConnect() {
        follower.ask("SELECT 1");

        assertEquals("+OK +PONG", follower.ask("CLIENT SETNAME a", "PING"));
        assertTrue(follower.ask("INFO").contains("redis_version"));
        assertTrue(follower.ask("HELLO 3").contains("proto"));
        assertEquals(REFUSAL, follower.ask("XLEN orders"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 0", "RESET"})
    void selectingDatabaseZeroEndsTheRefusal(final String request) {
        follower.ask("SELECT 1", request);

        assertEquals(":1", follower.ask("XLEN orders"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT 1,MULTI,DEL orders,EXEC",
                "MULTI,SELECT 1,DEL orders,EXEC",
                "MULTI,DEL orders,SELECT 1,EXEC",
                "SELECT 1,MULTI,SELECT 0,DEL orders,EXEC"
            })
    void transactionIsAbortedAndTheRefusalOutlastsIt(final String requests) {
        for (final Member member : cluster.members) {
            final String replies = member.ask(requests.split(",", -1));

            assertTrue(replies.endsWith("-EXECABORT Transaction discarded because of previous errors."), replies);
            assertEquals(REFUSAL, member.ask("DEL orders"));
        }
        assertUnchanged();
    }

    @Test
    void transactionMaySelectDatabaseZero() {
        assertEquals("+OK +QUEUED +QUEUED *2 +OK :1", follower.ask("MULTI", "SELECT 0", "XLEN orders", "EXEC"));
    }
}
