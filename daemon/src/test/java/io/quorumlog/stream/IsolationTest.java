package io.quorumlog.stream;

import static io.quorumlog.replica.GroupReplies.ids;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** SKIPISOLATED and ISOLATED. With three attempts, a message is isolated after its first timeout. */
class IsolationTest extends QueueFixture {
    private static final String POLICY = "REDELIVER 1500 MAXDELIVER 3 DEADLETTER dead";
    private static final String SKIP = "XREADGROUP GROUP g c MAXCOUNT 99 SKIPISOLATED STREAMS s >";
    private static final String BLOCKED_SKIP = "XREADGROUP GROUP g c BLOCK 0 SKIPISOLATED STREAMS s >";
    private static final String TAKE = "XREADGROUP GROUP g alone ISOLATED STREAMS s >";

    private void startIsolated(final String keys, final String options) {
        start(keys, POLICY + options);
        read(SKIP);
        member.idle(2);
    }

    private ReplicaClient block(final String request) {
        final ReplicaClient reader = member.connect();
        reader.send(request);
        member.ask("PING");
        return reader;
    }

    /** The larger group has cached indexes. */
    @ParameterizedTest
    @ValueSource(ints = {3, 90})
    void crashingJobIsTheOnlyDeadLetter(final int jobs) {
        startDistinct(jobs, "REDELIVER 1500 MAXDELIVER 5 DEADLETTER dead");
        for (int attempt = 1; attempt <= 3; attempt++) {
            assertEquals(List.of(), read(TAKE));
            assertEquals(range(1, jobs), read(SKIP));
            assertEquals(List.of(), read(TAKE));
            member.idle(2);
        }
        assertEquals(List.of(), read(SKIP));
        for (int id = 1; id < jobs; id++) {
            assertEquals(List.of(id), read(TAKE));
            member.ask("XACK s g " + id);
        }
        for (int attempt = 4; attempt <= 5; attempt++) {
            assertEquals(List.of(jobs), read(TAKE));
            member.idle(3);
        }
        assertEquals(List.of(), read(TAKE));
        assertEquals(1, member.number("XLEN dead"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void otherLastAttemptsShareAReply(final int attempts) {
        start("abc", "REDELIVER 1500 DEADLETTER dead MAXDELIVER " + attempts);
        for (int attempt = 1; attempt <= attempts; attempt++) {
            assertEquals(List.of(), read(TAKE));
            assertEquals(range(1, 3), read(SKIP));
            member.ask("XNACK s g FAIL IDS 3 1 2 3");
        }
    }

    @Test
    void laterStreamsAreServedAndOneJobIsTakenFromAll() {
        startIsolated("a", "");
        member.ask("XADD t 11 f v", "XGROUP CREATE t g 0", "XGROUP POLICY t g " + POLICY);
        assertEquals(List.of(11), read("XREADGROUP GROUP g c MAXCOUNT 9 SKIPISOLATED STREAMS s t > >"));
        add("b");
        member.idle(2);
        final String take = "XREADGROUP GROUP g c COUNT 9 ISOLATED STREAMS s t > >";
        assertEquals(List.of(1), read(take));
        assertEquals(List.of(11), read(take));
        assertEquals("*-1", member.ask(take));
    }

    @UnderEachPolicy
    void idleReadWritesNothing(final String policy) {
        start("ab", policy);
        read(READ_ONE);
        final long lastIndex = member.log.lastIndex();
        assertEquals("*-1", member.ask(TAKE));
        assertEquals(lastIndex, member.log.lastIndex());
    }

    @Test
    void isolatedJobHoldsItsKeyUntilItIsDeleted() {
        startIsolated("aa", " ORDERBY k");
        final ReplicaClient reader = block(BLOCKED_SKIP);
        member.idle(1);
        assertEquals("", reader.replies());
        member.ask("XDEL s 1");
        assertEquals(List.of(), read(TAKE));
        assertEquals(List.of(2), ids(reader.ask()));
    }

    @Test
    void readerIsWokenWhenAnIsolatedJobYieldsItsKey() {
        start("aa", POLICY + " ORDERBY k");
        read();
        assertEquals(List.of(2), readAfter("XACK s g 1"));
        assertEquals(List.of(), readAfter("XNACK s g SILENT IDS 1 1 FORCE"));
        member.idle(2);
        final ReplicaClient reader = block(BLOCKED_SKIP);
        assertEquals(List.of(), read(TAKE));
        assertEquals(List.of(1), ids(reader.ask()));
    }

    @Test
    void pauseAndDiscardedTransactionKeepAJobIsolated() {
        startIsolated("a".repeat(90), "");
        member.ask("XGROUP PAUSE s g");
        assertEquals(List.of(), read(TAKE));
        member.ask("XGROUP RESUME s g", "XDEL s 1");
        assertTrue(
                member.ask("MULTI", "XREQUIRE s", TAKE, "XADD s 1 f v", "EXEC").contains("EXECABORT"));
        assertEquals(List.of(2), ids(member.ask("MULTI", SKIP, TAKE, "EXEC")));
    }

    @Test
    void skippingReaderDoesNotHideAJobFromAPlainOne() {
        start("a", POLICY);
        read();
        final ReplicaClient skipping = block(BLOCKED_SKIP);
        final ReplicaClient plain = block("XREADGROUP GROUP g old BLOCK 0 STREAMS s >");
        member.idle(2);
        assertEquals(List.of(1), ids(plain.replies()));
        add("b");
        assertEquals(List.of(2), ids(skipping.ask()));
    }

    @ParameterizedTest
    @CsvSource({"' MAXPENDING 2', OFF", "'', 2 900"})
    void backlogLeavesASlotForAnIsolatedJob(final String limit, final String rate) {
        startIsolated("a", limit);
        member.ask("XGROUP RATE s g " + rate);
        add("bcdefg");
        assertEquals(List.of(2, 3), read(SKIP));
        assertEquals(List.of(), read(TAKE));
        member.ask("XACK s g 2 3");
        member.idle(1);
        assertEquals(List.of(4), read(SKIP));
        assertEquals(List.of(1), read(TAKE));
        member.ask("XACK s g 1 4");
        member.idle(1);
        assertEquals(List.of(5, 6), read(SKIP));
    }

    @Test
    void placeIsNotKeptIfNobodyAsksAgain() {
        startIsolated("abc", " MAXPENDING 1 UNORDERED");
        assertEquals(List.of(2), read(SKIP));
        assertEquals(List.of(), read(TAKE));
        member.ask("XACK s g 2");
        final ReplicaClient reader = block(BLOCKED_SKIP);
        member.idle(2);
        assertEquals("", reader.replies());
        member.idle(4);
        assertEquals(List.of(3), ids(reader.replies()));
    }

    @Test
    void wrongUsesAreRefused() {
        start("a", POLICY);
        for (final String options :
                List.of("ISOLATED BLOCK 1", "ISOLATED NOACK", "CLAIM 0 SKIPISOLATED", "ISOLATED SKIPISOLATED")) {
            member.assertError("ERR", "XREADGROUP GROUP g c " + options + " STREAMS s >");
        }
        member.assertError("ERR ISOLATED and", "XREADGROUP GROUP g c ISOLATED STREAMS s 0");
        member.assertError("ERR syntax", "XREAD ISOLATED STREAMS s 0");
    }
}
