package io.quorumlog.stream;

import static io.quorumlog.replica.GroupReplies.ids;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** XGROUP RATE. */
class RateLimitTest extends QueueFixture {
    private static final String KEYS = "abcdefghijklmnopqrstuvwxyz";
    private static final String BLOCKING_READ = "XREADGROUP GROUP g w COUNT 1 BLOCK 0 STREAMS s >";
    private static final String STATE = "XINFO WAITING s g FULL";

    private void limit(final String rate) {
        assertEquals("+OK", member.ask("XGROUP RATE s g " + rate));
    }

    /** The clock is simulated. The span is no multiple of the 20 slots. */
    @UnderEachPolicy
    void noSpanExceedsTheLimit(final String policy) {
        start(KEYS, policy);
        limit("3 219");
        final List<Long> times = new ArrayList<>();
        for (int i = 0; i < KEYS.length(); i++) {
            assertEquals(List.of(i + 1), read(BLOCKING_READ));
            times.add(member.wallMs());
            final long spanMs = i < 3 ? 219 : times.get(i) - times.get(i - 3);
            assertTrue(spanMs >= 219 && spanMs < 250, times::toString);
            member.stall(i % 7);
        }
    }

    @UnderEachPolicy
    void blockedWorkersWakeInTurnAndWriteNothingMeanwhile(final String policy) {
        start(KEYS, policy);
        limit("2 3500");
        read();
        final List<ReplicaClient> workers =
                Stream.generate(member::connect).limit(5).toList();
        workers.forEach(worker -> worker.send(BLOCKING_READ));
        member.idle(1);
        final long lastIndex = member.log.lastIndex();
        member.idle(2);
        assertEquals(lastIndex, member.log.lastIndex());
        for (final List<Integer> expected : List.of(List.of(3, 4), List.of(5, 6), List.of(7))) {
            member.idle(3);
            assertEquals(
                    expected, ids(workers.stream().map(ReplicaClient::replies).collect(Collectors.joining())));
        }
    }

    @UnderEachPolicy
    void waitingJobsAreLagAndNothingFreesTheLimitEarly(final String policy) {
        start("abcde", policy);
        limit("2 60000");
        assertEquals(List.of(1, 2), read());
        final long untilMs = field(STATE, "rate-limited-until");
        assertEquals(61.5, (untilMs - member.wallMs()) / 1e3, 1.6);
        member.ask(
                "XACK s g 1 2",
                "XGROUP POLICY s g OFF",
                "XGROUP POLICY s g " + policy,
                "XGROUP PAUSE s g",
                "XGROUP RESUME s g",
                "XGROUP SETID s g 2",
                "XGROUP DELCONSUMER s g c");
        member.restart();
        limit("2 60000");
        assertEquals(List.of(), read());
        assertEquals(3, lag());
        assertTrue(member.ask(STATE).endsWith(" rate :2 $7 rate-ms :60000 $18 rate-limited-until :" + untilMs));
        assertFalse(member.ask("XINFO WAITING s g").contains("rate"));
        member.idle(63);
        assertEquals(List.of(3, 4), read());
        assertTrue(member.ask("XPENDING s g - + 1").endsWith(" :1"));
    }

    @UnderEachPolicy
    void readsCountButClaimsAndHistoryDoNot(final String policy) {
        start("ab", policy);
        limit("5 60000");
        read();
        assertEquals(List.of(1, 2), read("XCLAIM s g x 0 1 2"));
        assertEquals(List.of(1, 2), read("XREADGROUP GROUP g x STREAMS s 0"));
        assertEquals(List.of(1, 2), read("XREADGROUP GROUP g c CLAIM 0 STREAMS s >"));
        member.ask("XACK s g 1 2", "XGROUP SETID s g 0");
        assertEquals(List.of(1), read());
        assertEquals(List.of(), read("XREADGROUP GROUP g x CLAIM 0 STREAMS s >"));
        assertEquals(List.of(0, 1), read("XAUTOCLAIM s g x 0 0"));
        assertEquals(List.of(1), read("XCLAIM s g c 0 1"));
        assertEquals(List.of(1), read("XREADGROUP GROUP g c STREAMS s 0"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " MAXPENDING 1", " ORDERBY k"})
    void retryCountsAndKeepsItsAttemptWhileItWaits(final String options) {
        start("a", "REDELIVER 100 MAXDELIVER 3 DEADLETTER dead" + options);
        limit("1 2000");
        for (int attempt = 1; attempt < 3; attempt++) {
            assertEquals(List.of(1), read(BLOCKING_READ));
            member.idle(1);
            assertEquals("*-1 :0", member.ask(READ, "XLEN dead"));
        }
        assertEquals(List.of(1), read(BLOCKING_READ));
    }

    @ParameterizedTest
    @ValueSource(strings = {"OFF", "REDELIVER 500", "REDELIVER 500 MAXPENDING 9"})
    void noAckCountsButAnAbortedTransactionDoesNot(final String policy) {
        start(KEYS, policy);
        limit("3 60000");
        assertTrue(member.ask("MULTI", READ, "XACK s g IFOWNER c x", "EXEC").contains("-EXECABORT"));
        assertEquals(List.of(1, 2, 3), read("XREADGROUP GROUP g c NOACK COUNT 2 STREAMS s s > >"));
        assertEquals(List.of(), read());
    }

    @Test
    void changeKeepsWhatWasUsedAndWakesWorkers() {
        start(KEYS, "OFF");
        limit("2 600000");
        read();
        limit("1 600000");
        limit("3 600000");
        assertEquals(List.of(3), read());
        final ReplicaClient worker = member.connect();
        worker.send(BLOCKING_READ, BLOCKING_READ);
        member.idle(3);
        limit("1 1500");
        member.idle(1);
        assertEquals("", worker.replies());
        member.idle(1);
        assertEquals(List.of(4), ids(worker.replies()));
        limit("1 600000");
        limit("OFF");
        assertEquals(List.of(5), ids(worker.ask()));
        assertFalse(member.ask(STATE).contains("rate"));
    }

    @Test
    void acknowledgmentWakesAWorkerAtMaxPendingUntilTheRateIsUsedUp() {
        start(KEYS, "REDELIVER 60000 MAXPENDING 2");
        limit("3 60000");
        assertEquals(List.of(1, 2), read());
        final ReplicaClient worker = member.connect();
        worker.send(BLOCKING_READ, BLOCKING_READ);
        member.idle(1);
        member.ask("XACK s g 1 2");
        member.idle(1);
        assertEquals(List.of(3), ids(worker.replies()));
    }

    @ParameterizedTest
    @CsvSource({"86400000, 2", "-86400000, 2", "-30000, 0"})
    void clockJumpAllowsAtMostOneFurtherBurst(final long jumpMs, final int allowed) {
        start(KEYS, "OFF");
        limit("2 10000");
        read();
        member.clockJumpMs = jumpMs;
        assertEquals(allowed, read().size());
        assertEquals(List.of(), read());
    }

    @Test
    void limitBelongsToOneGroup() {
        start("ab", "OFF");
        limit("1 2678400000");
        member.ask(READ, "XGROUP CREATE s other 0");
        assertEquals(List.of(1, 2), read("XREADGROUP GROUP other c STREAMS s >"));
        member.ask("XGROUP DESTROY s g");
        member.assertError("NOGROUP", "XGROUP RATE s g 1 100");
        assertEquals(List.of(1, 2), readAfter("XGROUP CREATE s g 0"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0 1000", "-1 1000", "1 99", "1 2678400001", "1 1s", "10", "OFF 1000", "1 1000 1"})
    void invalidLimitIsRefused(final String rate) {
        start("ab", "OFF");
        member.assertError("ERR", "XGROUP RATE s g " + rate);
        assertEquals(List.of(1, 2), read());
    }
}
