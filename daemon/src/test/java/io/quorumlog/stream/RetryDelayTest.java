package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** XNACK with DELAY and REASON. */
class RetryDelayTest extends QueueFixture {
    private static final String POLICY = "REDELIVER 30000 BACKOFF 600000 MAXDELIVER 2 DEADLETTER dead";
    private static final String STATE = "XINFO WAITING s g FULL";
    private static final long WEEK_MS = 7 * 86_400_000L;

    @ParameterizedTest
    @ValueSource(strings = {"REDELIVER 500", POLICY, POLICY + " ORDERBY k", POLICY + " MAXPENDING 5"})
    void delayReplacesTheWaitOfThePolicyAlsoAfterARestart(final String policy) {
        start("a", policy);
        read();
        assertEquals(":1", member.ask("XNACK s g FAIL IDS 1 1 DELAY 5000"));
        member.restart();
        member.idle(3);
        assertEquals(List.of(), read());
        assertEquals(1, field(STATE, "delayed-retries"));
        member.idle(2);
        assertEquals(0, field(STATE, "delayed-retries"));
        assertEquals(1, field(STATE, "retrying"));
        assertEquals(List.of(1), read());
        assertTrue(member.ask("XPENDING s g - + 1").endsWith(" :2"));
    }

    @Test
    void delayOfZeroSkipsTheBackoff() {
        start("ab", POLICY);
        read();
        member.ask("XNACK s g FAIL IDS 1 1");
        assertEquals(List.of(2), readAfter("XNACK s g FAIL IDS 1 2 DELAY 0"));
    }

    @Test
    void blockedWorkerGetsTheMessageWhenItsDelayEnds() {
        start("a", POLICY);
        read();
        final ReplicaClient worker = member.connect();
        worker.send("XREADGROUP GROUP g other BLOCK 0 STREAMS s >");
        member.ask("XNACK s g FAIL IDS 1 1 DELAY 2000");
        member.idle(1);
        assertEquals("", worker.replies());
        member.idle(2);
        assertTrue(worker.replies().contains("1-0"));
    }

    @Test
    void silentDelayUsesNoAttemptAndKeepsTheOrderOfItsKey() {
        start("aab", POLICY + " ORDERBY k");
        assertEquals(List.of(1, 3), read());
        member.ask("XACK s g 3");
        for (int round = 0; round < 4; round++) {
            assertEquals(List.of(), readAfter("XNACK s g SILENT IDS 1 1 DELAY 1500"));
            member.idle(2);
            assertEquals(List.of(1), read());
        }
        assertEquals(0, member.number("XLEN dead"));
        assertEquals(List.of(2), readAfter("XACK s g 1"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XCLAIM s g x 0 1",
                "XCLAIM s g c 0 1 FORCE JUSTID",
                "XAUTOCLAIM s g x 0 0",
                "XREADGROUP GROUP g x CLAIM 0 STREAMS s >",
                "XPENDING s g IDLE 1 - + 9",
                "XREADGROUP GROUP g c STREAMS s 0"
            })
    void delayHoldsAgainstClaims(final String claim) {
        start("a", "REDELIVER 1000");
        read();
        member.ask("XNACK s g FAIL IDS 1 1 DELAY " + WEEK_MS);
        member.clockJumpMs += WEEK_MS - 5000;
        member.idle(2);
        final String reply = member.ask(claim);
        assertFalse(reply.startsWith("-") || reply.contains("1-0"), reply);
        member.idle(4);
        assertEquals(List.of(1), read());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clockThatIsSetBackMakesADelayNeitherShortNorEndless(final boolean restarts) {
        start("a", POLICY);
        read();
        member.clockJumpMs += WEEK_MS;
        member.idle(1);
        member.ask("XNACK s g SILENT IDS 1 1 DELAY 5000");
        member.clockJumpMs -= WEEK_MS;
        if (restarts) {
            member.restart();
        }
        member.idle(3);
        assertEquals(List.of(), read());
        member.idle(7);
        assertEquals(List.of(1), read());
    }

    @Test
    void anotherNackEndsADelay() {
        start("a", POLICY);
        read();
        member.ask("XNACK s g FAIL IDS 1 1 DELAY " + WEEK_MS);
        assertEquals(List.of(1), readAfter("XNACK s g FAIL IDS 1 1 RETRYCOUNT 1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"FAIL", "FATAL"})
    void lastFailureIgnoresTheDelay(final String mode) {
        start("a", "REDELIVER 30000 MAXDELIVER 1 DEADLETTER dead");
        read();
        member.ask("XNACK s g " + mode + " IDS 1 1 DELAY " + WEEK_MS);
        member.idle(1);
        assertTrue(member.ask("XRANGE dead - +").contains(" a $18 dead-letter-stream"));
    }

    @Test
    void refusedDelayLeavesTheMessageWithItsConsumer() {
        start("a", "MAXDELIVER 2 DEADLETTER dead");
        read();
        member.assertError("ERR DELAY needs", "XNACK s g FAIL IDS 1 1 DELAY 5");
        member.ask("XGROUP POLICY s g " + POLICY);
        for (final String delay : List.of("-1", "5s", "1700000000000", "")) {
            member.assertError("ERR", ("XNACK s g FAIL IDS 1 1 DELAY " + delay).strip());
        }
        assertEquals(1, field(STATE, "in-flight"));
    }

    @Test
    void onlyTheLastFailureKeepsItsReason() {
        start("abcd", "REDELIVER 30000 MAXDELIVER 2 DEADLETTER dead");
        read();
        member.ask("XCLAIM s g c 0 2 4 RETRYCOUNT 2");
        assertEquals(":1", member.ask("XNACK s g SILENT IDS 1 4 REASON postponed"));
        assertEquals(":3", member.ask("XNACK s g FAIL IDS 4 1 2 9 3 REASON bounced"));
        assertEquals(1, member.number("XLEN dead"));
        assertTrue(
                member.ask("XRANGE dead - +")
                        .endsWith(
                                " b $18 dead-letter-reason $7 bounced $18 dead-letter-stream $1 s $14 dead-letter-id $3 2-0 $17 dead-letter-group $1 g $22 dead-letter-deliveries $1 2"));
        assertEquals(3, field(STATE, "retrying"));

        assertEquals(":2", member.ask("XNACK s g FATAL REASON invalid IDS 2 1 3"));
        assertEquals(2, member.ask("XRANGE dead - +").split("invalid", -1).length - 1);
        member.ask("XNACK s g FATAL IDS 1 4");
        assertTrue(member.ask("XREVRANGE dead + - COUNT 1").contains(" d $18 dead-letter-stream"));
    }

    @Test
    void longReasonIsCutBetweenCharacters() {
        start("ab", POLICY);
        read();
        member.ask("XNACK s g FATAL IDS 1 1 REASON " + "x".repeat(5000));
        assertTrue(member.ask("XRANGE dead - +").contains("dead-letter-reason $1024 "));
        member.ask("XNACK s g FATAL IDS 1 2 REASON " + "x".repeat(1022)
                + new String("€".getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
        assertTrue(member.ask("XREVRANGE dead + - COUNT 1").contains("dead-letter-reason $1022 "));
    }

    @Test
    void reasonThatDoesNotFitIsDropped() {
        start("", "MAXDELIVER 1 DEADLETTER dead");
        member.ask("XADD s 1 f " + "x".repeat(3500), READ);
        member.maxEntryBytes = 2048; // A copy may exceed it by 2 KiB.
        member.restart();

        assertEquals(":1", member.ask("XNACK s g FAIL IDS 1 1 REASON " + "y".repeat(1024)));
        member.idle(1);
        assertTrue(member.ask("XRANGE dead - +").contains("x $18 dead-letter-stream"));
    }
}
