package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How one read combines redeliveries with new messages. */
class RedeliveryTest extends QueueFixture {
    @Test
    void redeliveryWithNoAckEndsTheJob() {
        start("a", "REDELIVER 500");
        read();
        member.idle(1);
        assertEquals(List.of(1), read("XREADGROUP GROUP g c NOACK STREAMS s >"));
        member.idle(1);
        assertEquals(List.of(), read());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " MAXPENDING 50", " ORDERBY k"})
    void countLimitsBothKindsTogetherAndBothAreCounted(final String options) {
        start("abcdefgh", "REDELIVER 60000" + options);
        read("XREADGROUP GROUP g c COUNT 2 STREAMS s >");
        member.ask("XNACK s g FAIL IDS 2 1 2");
        assertEquals(List.of(1, 2, 3), read("XREADGROUP GROUP g c COUNT 3 STREAMS s >"));
        member.ask("XNACK s g FAIL IDS 3 1 2 3");
        assertEquals(List.of(1, 2), read("XREADGROUP GROUP g c COUNT 2 CLAIM 0 STREAMS s >"));
        member.idle(2);
        assertEquals(
                7,
                Objects.requireNonNull(member.replica.figures().groups())
                        .largest()
                        .get(0)
                        .deliveries());
    }

    @Test
    void failingJobTakesTurnsWithNewOnesButOneThatOnlyWaitedDoesNot() {
        start("aaabcd", "REDELIVER 60000 ORDERBY k");
        assertEquals(List.of(1, 4), read("XREADGROUP GROUP g c COUNT 2 STREAMS s >"));
        for (final int next : List.of(2, 3)) {
            member.ask("XACK s g " + (next - 1));
            assertEquals(List.of(next), read(READ_ONE));
        }
        member.ask("XNACK s g FAIL IDS 1 3");
        assertEquals(List.of(3), read(READ_ONE));
        member.ask("XNACK s g FAIL IDS 1 3");
        assertEquals(List.of(5), read(READ_ONE));
    }

    /** Nothing wakes a blocked consumer when another stream makes room. */
    @Test
    void blockedConsumerGetsANewMessageOnceTheTableHasRoom() {
        start("ab", "REDELIVER 99000");
        read(READ_ONE);
        final String[] others =
                IntStream.range(0, 1000).mapToObj(i -> "o".repeat(200) + i).toArray(String[]::new);
        member.ask(Arrays.stream(others).map(name -> "XADD " + name + " 1 f v").toArray(String[]::new));
        restartWithTable(65_536);
        member.idle(2);
        final ReplicaClient worker = member.connect();
        worker.send("XREADGROUP GROUP g c BLOCK 0 STREAMS s >");
        member.idle(2);
        assertEquals("", worker.replies());
        member.ask("DEL " + String.join(" ", others));
        member.idle(2);
        assertTrue(worker.replies().contains("2-0"));
    }
}
