package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.status.GroupLags;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** XGROUP PAUSE and RESUME. */
class PauseTest extends QueueFixture {
    private static final String PAUSE = "XGROUP PAUSE s g";
    private static final String RESUME = "XGROUP RESUME s g";
    private static final String STATE = "XINFO WAITING s g FULL";

    @ParameterizedTest
    @ValueSource(strings = {"OFF", "REDELIVER 500", "REDELIVER 500 MAXPENDING 9", "REDELIVER 500 ORDERBY k"})
    void readsAndClaimsFindNothingUntilThePauseEnds(final String policy) {
        start("abc", policy);
        read(READ_ONE);
        member.ask("XGROUP CREATE s other 0");
        final String settings = member.ask("XINFO CONFIG s g");
        assertEquals(":1 :0", member.ask(PAUSE, PAUSE));
        member.ask("XGROUP POLICY s g REDELIVER 7", "XGROUP POLICY s g " + policy, "XGROUP SETID s g 1");
        member.restart();
        for (final String request : List.of(
                READ,
                "XREADGROUP GROUP g x NOACK STREAMS s >",
                "XREADGROUP GROUP g x CLAIM 0 STREAMS s >",
                "XCLAIM s g x 0 1",
                "XCLAIM s g c 1 1",
                "XCLAIM s g x 0 2 FORCE",
                "XAUTOCLAIM s g c 0 0")) {
            final String reply = member.ask(request);
            assertFalse(
                    reply.matches(".* [123]-0.*") || (reply.startsWith("-") && !reply.contains("NOACK")),
                    request + ": " + reply);
        }
        assertEquals(settings, member.ask("XINFO CONFIG s g"));
        assertEquals(2, field(STATE, "ready"));
        assertEquals(List.of(1, 2, 3), read("XREADGROUP GROUP other c STREAMS s >"));

        assertEquals(":1 :0", member.ask(RESUME, RESUME));
        assertEquals(0, field(STATE, "paused-since"));
        assertTrue(read().containsAll(List.of(2, 3)));
    }

    @Test
    void blockedWorkerWaitsThroughThePause() {
        start("", "OFF");
        final ReplicaClient worker = member.connect();
        worker.send("XREADGROUP GROUP g w BLOCK 0 STREAMS s >");
        member.ask(PAUSE);
        add("a");
        member.idle(1);
        assertEquals("", worker.replies());
        member.ask(RESUME);
        member.idle(1);
        assertTrue(worker.replies().contains("1-0"));
    }

    @Test
    void readOfSeveralStreamsSkipsOnlyThePausedOne() {
        start("a", "REDELIVER 500 MAXDELIVER 1 DEADLETTER dead");
        member.ask("XADD t 7 f v", "XGROUP CREATE t g 0", PAUSE);
        assertEquals(List.of(7), read("XREADGROUP GROUP g c STREAMS s t > >"));
    }

    @Test
    void workersFinishTheirJobsAndLoseNoAttempt() {
        start("abcd", "REDELIVER 2000 MAXDELIVER 2 DEADLETTER dead");
        read();
        member.ask("XCLAIM s g c 0 3 4 RETRYCOUNT 2", PAUSE);
        member.idle(1);
        assertEquals(List.of(1), read("XCLAIM s g c 0 1"));
        assertTrue(member.ask("XCLAIM s g c 0 2 JUSTID").contains("2-0"));
        assertEquals(":0 :1", member.ask("XLEN dead", "XNACK s g FAIL IDS 1 4"));
        member.stall(100);
        member.idle(1);
        assertEquals(2, field(STATE, "in-flight"));
        for (int poll = 0; poll < 5; poll++) {
            assertEquals(List.of(1, 2, 3), read("XREADGROUP GROUP g c STREAMS s 0"));
            member.idle(1);
        }
        assertEquals(1, member.number("XLEN dead"));
        assertEquals(":1 :1", member.ask("XACK s g 2", RESUME));
        assertEquals(List.of(1), read());
        member.idle(1);
        assertEquals(2, member.number("XLEN dead"));
    }

    /** The leader caches when the messages of a large group are due, which during a pause is never. */
    @ParameterizedTest
    @ValueSource(ints = {1, 129, 300})
    void lastAttemptsThatTimeOutDuringAPauseBecomeDeadLettersAfterIt(final int messages) {
        start("a".repeat(messages), "REDELIVER 2000 MAXDELIVER 1 DEADLETTER dead");
        askEach(messages, READ_ONE);
        assertEquals(messages, pending());
        member.ask(PAUSE);
        member.idle(3);
        assertEquals(0, member.number("XLEN dead"));

        member.ask(RESUME);
        member.idle(3);
        assertEquals(messages, member.number("XLEN dead"));
        assertEquals(0, pending());
    }

    @Test
    void pauseIsMeasuredAndEndsWithItsGroup() {
        start("a", "OFF");
        member.ask(PAUSE);
        final long sinceMs = field(STATE, "paused-since");
        assertEquals(member.wallMs() / 1e3, sinceMs / 1e3, 1);
        member.idle(3);
        member.ask(PAUSE);
        assertEquals(new GroupLags.Pauses(1, List.of(new GroupLags.PausedGroup("s", "g", sinceMs))), pauses());
        member.ask("XGROUP DESTROY s g", "XGROUP CREATE s g 0");
        member.idle(3);
        assertEquals(GroupLags.Pauses.NONE, pauses());
        assertEquals(List.of(1), read());
        member.assertError("NOGROUP", "XGROUP PAUSE s missing");
    }

    private GroupLags.Pauses pauses() {
        return Objects.requireNonNull(member.replica.figures().groups())
                .waiting()
                .pauses();
    }

    @Test
    void eachMessageIsCountedInOneState() {
        start("aabcdef", "REDELIVER 30000 BACKOFF 60000 ORDERBY k");
        read("XREADGROUP GROUP g c COUNT 4 STREAMS s >");
        member.ask("XNACK s g FAIL IDS 1 3", "XNACK s g SILENT IDS 1 4", "XNACK s g SILENT IDS 1 5 DELAY 9000");
        assertTrue(
                member.ask(STATE)
                        .contains(
                                " ready :4 $8 retrying :2 $15 delayed-retries :1 $9 exhausted :0 $12 paused-since :0 $9 in-flight :1 "),
                member.ask(STATE));
    }

    @Test
    void scheduledMessagesAreListedInTheOrderOfMoving() {
        start("", "OFF");
        member.ask("XADD later 1 at never", "XCFGSET later SCHEDULE at s");
        member.idle(1);
        member.ask(
                "XADD later 2 at 1900000000003",
                "XADD later 3 at 1900000000001",
                "XADD later 4 at 1900000000002",
                "XDEL later 4");
        assertEquals(
                "*3 *2 $3 3-0 :1900000000001 *2 $3 2-0 :1900000000003 *2 $3 1-0 $-1",
                member.ask("XINFO SCHEDULED later 9"));
        assertEquals("*1 *2 $3 3-0 :1900000000001 *0", member.ask("XINFO SCHEDULED later 1", "XINFO SCHEDULED s 1"));
        member.assertError("ERR", "XINFO SCHEDULED later 0");
    }

    /** The console relies on this to run a scheduled message early without doubling it. */
    @Test
    void moveOfAScheduledMessageFailsATransactionThatWatchesIt() {
        start("", "OFF");
        member.ask("XCFGSET later SCHEDULE at s", "XADD later 1 at +1s", "WATCH later");
        member.idle(2);
        assertTrue(member.ask("MULTI", "XADD s * at 0", "XDEL later 1", "EXEC").endsWith("*-1"));
        assertEquals(1, member.number("XLEN s"));
    }
}
