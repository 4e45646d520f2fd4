package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** IFOWNER. The consumer {@code c} is the late worker, and {@code next} gets its job. */
class OwnerCheckTest extends QueueFixture {
    private static final String NEXT_READS = "XREADGROUP GROUP g next COUNT 1 STREAMS s >";
    private static final String ACK = "XACK s g IFOWNER c 1";

    /** With their replies for a lost job. */
    private static final Map<String, String> REPORTS = Map.of(
            ACK,
            ":0",
            "XACKDEL s g IFOWNER c IDS 1 1",
            "*1 :-1",
            "XACKDEL s g DELREF IFOWNER c IDS 1 1",
            "*1 :-1",
            "XACKDEL s g IDS 1 1 ifowner c ACKED",
            "*1 :-1",
            "XNACK s g SILENT IDS 1 1 IFOWNER c",
            ":0",
            "XNACK s g FAIL IDS 1 1 IFOWNER c",
            ":0",
            "XNACK s g FATAL IDS 1 1 IFOWNER c",
            ":0",
            "XCLAIM s g c 0 1 IFOWNER c",
            "*0",
            "XCLAIM s g c 0 1 JUSTID IFOWNER c",
            "*0",
            "XCLAIM s g stranger 0 1 IFOWNER stranger",
            "*0");

    /** Runs requests in a transaction that first stores a result, and returns the reply to EXEC. */
    private String withResult(final String... requests) {
        member.ask("MULTI", "XADD results * f v");
        member.ask(requests);
        return member.ask("EXEC");
    }

    private void assertRefused(final String code, final String... requests) {
        final String before = member.ask("XINFO STREAM s FULL", "XLEN results");
        final String reply = withResult(requests);
        assertTrue(reply.startsWith(code), List.of(requests) + ": " + reply);
        assertEquals(before, member.ask("XINFO STREAM s FULL", "XLEN results"));
    }

    private void assertJobIsLost() {
        final String before = member.ask("XINFO STREAM s FULL", "XLEN dead");
        REPORTS.forEach((request, reply) -> {
            assertEquals(reply, member.ask(request), request);
            assertRefused("-CONFLICT", request);
        });
        assertEquals(before, member.ask("XINFO STREAM s FULL", "XLEN dead"));
    }

    @UnderEachPolicy
    void lateWorkerChangesNothing(final String policy) {
        start("aa", policy);
        read(READ_ONE);
        assertEquals(List.of(1), read("XCLAIM s g next 0 1"));
        assertJobIsLost();
        member.ask("XDEL s 1");
        assertJobIsLost();
        assertEquals(1, member.number("XACK s g 1"));
        assertJobIsLost();
    }

    @UnderEachPolicy
    void releasedJobHasNoOwner(final String policy) {
        start("a", policy);
        read();
        assertEquals(1, member.number("XNACK s g FAIL IDS 1 1 IFOWNER c"));
        assertJobIsLost();
    }

    @UnderEachPolicy
    void lostJobSpoilsOnlyATransaction(final String policy) {
        start("abcd", policy);
        read();
        member.ask("XCLAIM s g next 0 2");
        List.of(
                        ACK + " 2",
                        "XACKDEL s g IFOWNER c IDS 2 1 2",
                        "XNACK s g FAIL IDS 2 1 2 IFOWNER c",
                        "XCLAIM s g c 0 1 2 IFOWNER c")
                .forEach(request -> assertRefused("-CONFLICT", request));
        assertEquals(List.of(1, 3), read("XCLAIM s g c 0 1 2 3 JUSTID IFOWNER c"));
        assertEquals(
                ":1 *2 :-1 :1 :1",
                member.ask(ACK + " 2", "XACKDEL s g IFOWNER c IDS 2 2 3", "XNACK s g FAIL IDS 2 2 4 IFOWNER c"));
        assertEquals(List.of(2), read("XPENDING s g - + 9 next"));
        assertEquals(List.of(), read("XPENDING s g - + 9 c"));
    }

    @UnderEachPolicy
    void renewalRestartsTheTimerAndIsNoDelivery(final String policy) {
        start("a", policy);
        read();
        for (final String state : List.of("PAUSE", "RESUME")) {
            member.ask("XGROUP " + state + " s g");
            member.idle(1);
            assertEquals(List.of(1), read("XCLAIM s g c 0 1 IFOWNER c"));
            assertTrue(member.ask("XPENDING s g - + 1").matches(".* c :\\d :1"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " BACKOFF 600", " MAXPENDING 3", " ORDERBY k"})
    void timeoutAloneEndsNoOwnership(final String options) {
        start("abc", "REDELIVER 500" + options);
        read();
        member.idle(2);
        assertEquals(List.of(1), read(NEXT_READS));
        assertEquals(":0 :1", member.ask(ACK, "XACK s g IFOWNER c 2"));
        assertEquals(List.of(3), read("XCLAIM s g c 0 3 IFOWNER c"));
        assertEquals(List.of(), read(NEXT_READS));
    }

    @Test
    void lateWorkerNeitherFreesTheKeyNorWritesTheDeadLetter() {
        start("aa", "REDELIVER 500 MAXDELIVER 2 DEADLETTER dead ORDERBY k");
        read();
        member.idle(1);
        assertEquals(List.of(1), read(NEXT_READS));
        assertEquals(":0 :0 :0", member.ask(ACK, "XNACK s g FATAL IDS 1 1 REASON late IFOWNER c", "XLEN dead"));
        assertEquals(List.of(), read());
        assertEquals(1, member.number("XNACK s g FAIL IDS 1 1 IFOWNER next REASON real"));
        assertTrue(member.ask("XRANGE dead - +").contains(" real"));
        assertEquals(List.of(2), read());
    }

    @UnderEachPolicy
    void resultIsStoredOnce(final String policy) {
        start("a", policy);
        read();
        assertRefused("-CONFLICT", ACK, "XACK s missing IFOWNER c 1");
        assertRefused("-CONFLICT", ACK, "XNACK missing g FAIL IDS 1 1 IFOWNER c");
        assertTrue(withResult(ACK).endsWith(" :1"));
        assertRefused("-CONFLICT", ACK);
        assertEquals(1, member.number("XLEN results"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XADD missing NOMKSTREAM * f v",
                "XADD s 1 f v",
                "XREADGROUP GROUP missing c STREAMS s >",
                "XTRIM s MAXLEN x"
            })
    void failureAbortsOnlyATransactionWithTheOption(final String failing) {
        start("a", ORDERED);
        read();
        for (final String report : REPORTS.keySet()) {
            final String own = report.replace("stranger", "c");
            assertRefused("-EXECABORT", failing, own);
            assertRefused("-EXECABORT", own, failing);
        }
        assertTrue(withResult(failing, "XACK s g 1").endsWith(" :1"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XACK s g IFOWNER c",
                "XACK s g 1 IFOWNER c",
                "XACK s g 1 IFOWNER c 2",
                "XACK s g 1 IFOWNER",
                "XACK s g IFOWNER c FORCE 1",
                "XACKDEL s g IFOWNER c FORCE IDS 1 1",
                "XACKDEL s g IDS 3 1 IFOWNER c",
                "XNACK s g FAIL IDS 3 1 IFOWNER c",
                "XNACK s g FAIL IDS 1 1 FORCE IFOWNER c",
                "XNACK s g WRONG IDS 1 1 IFOWNER c",
                "XNACK s g FAIL IDS 1 1 IFOWNER c IFOWNER c",
                "XCLAIM s g c 0 1 IFOWNER c FORCE",
                "XCLAIM s g next 0 1 IFOWNER c",
                "XCLAIM s g c 5 1 IFOWNER c",
                "XCLAIM s g c 0 1 RETRYCOUNT 0 IFOWNER c"
            })
    void misuseIsAnErrorAndAbortsATransaction(final String request) {
        start("a", "OFF");
        read();
        member.assertError("ERR", request);
        assertRefused("-EXECABORT", request);
    }
}
