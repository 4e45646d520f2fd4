package io.quorumlog.stream;

import static io.quorumlog.replica.GroupReplies.ids;
import static io.quorumlog.replica.GroupReplies.words;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replay has every message, whatever becomes of the one that a worker holds meanwhile. */
class ReplayTest extends QueueFixture {
    private static final String RESET = "XGROUP SETID s g 0";

    private void holdFourth(final String policy) {
        start("aaaaa", policy);
        askEach(3, READ_ONE, "XACK s g #");
        assertEquals(List.of(4), read(READ_ONE));
    }

    static Stream<Arguments> answers() {
        return Stream.of(
                        "",
                        " MAXPENDING 1",
                        " MAXPENDING 2",
                        " BACKOFF 9000",
                        " MAXDELIVER 1 DEADLETTER dead",
                        " MAXDELIVER 2 DEADLETTER dead")
                .flatMap(options -> Stream.of(
                                "XACK s g 4",
                                "XACK s g 4 4,XACK s g 4",
                                "XACK s g IFOWNER c 4",
                                "MULTI,XACK s g 4,EXEC",
                                "XACKDEL s g ACKED IDS 1 4",
                                "XCLAIM s g d 0 4 JUSTID,XACK s g 4",
                                "XNACK s g FAIL IDS 1 4",
                                "XNACK s g FATAL IDS 1 4",
                                "XNACK s g SILENT IDS 1 4 DELAY 1000",
                                "XGROUP DELCONSUMER s g c,XACK s g 4",
                                "XACK s g 4," + RESET,
                                "PING")
                        .filter(answer -> !answer.contains("FATAL") || options.contains("DEADLETTER"))
                        .map(answer -> Arguments.of(options, answer)));
    }

    @ParameterizedTest
    @MethodSource("answers")
    void orderedReplayHasEachMessageOnce(final String options, final String answer) {
        holdFourth(ORDERED + options);
        assertEquals(List.of(), readAfter(RESET));
        assertEquals(0, askEach(1, answer.split(",", -1)));
        member.idle(5);
        assertEquals(range(1, 5), drain());
        assertEquals(List.of(0L, 0L), List.of(pending(), lag()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"KEEPREF", "DELREF"})
    void deletedMessageIsLeftOut(final String mode) {
        holdFourth(ORDERED);
        member.ask(RESET, READ, "XACKDEL s g " + mode + " IDS 1 4");
        assertEquals(List.of(1, 2, 3, 5), drain());
        assertEquals(0, pending());
    }

    @ParameterizedTest
    @ValueSource(strings = {"XACK s g 4,XGROUP SETID s g $", "XGROUP SETID s g $,XACK s g 4"})
    void purgeEndsTheReplay(final String requests) {
        holdFourth(ORDERED);
        member.ask(RESET, READ);
        member.ask(requests.split(",", -1));
        assertEquals(List.of(), drain());
        assertEquals(0, pending());
    }

    @Test
    void resetToTheHeldMessageDoesNotRepeatIt() {
        holdFourth(ORDERED);
        member.ask("XGROUP SETID s g 4", READ, "XACK s g 4");
        assertEquals(List.of(5), drain());
    }

    @ParameterizedTest
    @ValueSource(strings = {"OFF", "REDELIVER 2500", "REDELIVER 2500 MAXPENDING 1", "REDELIVER 2500 MAXPENDING 2"})
    void replayWithoutOrderHasEachMessageOnce(final String policy) {
        holdFourth(policy);
        member.ask(RESET);
        final List<Integer> replayed = drain();
        member.ask("XACK s g 4");
        replayed.addAll(drain());
        assertEquals(range(1, 5), replayed);
    }

    static Stream<Arguments> batches() {
        return Stream.of("", " MAXPENDING 5000", " MAXPENDING 5000 ORDERBY k")
                .flatMap(options -> Stream.of(
                        Arguments.of(options, 5, 0),
                        Arguments.of(options, 5, 3),
                        Arguments.of(options, 600, 0),
                        Arguments.of(options, 600, 3)));
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("batches")
    void lateAcknowledgmentOfABatchTakesNothingFromTheReplay(final String options, final int size, final int seconds) {
        startDistinct(size, "REDELIVER 2500" + options);
        askEach(5, READ);
        member.idle(seconds);
        member.ask(RESET);
        final Set<Integer> replayed = new TreeSet<>(ids(member.ask(READ_ONE, READ_ONE)));
        assertEquals(size, member.number("XACK s g " + words(range(1, size))));
        replayed.addAll(drain());
        assertEquals(size, replayed.size());
        assertEquals(0, pending());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " MAXPENDING 50", " ORDERBY k"})
    void replayGivesATimedOutMessageToOneWorker(final String options) {
        startDistinct(3, "REDELIVER 2500" + options);
        read();
        member.idle(3);
        member.ask(RESET);
        assertEquals(
                range(1, 3),
                ids(member.ask(IntStream.range(0, 6)
                        .mapToObj(i -> READ_ONE.replace(" c ", " w" + i + " "))
                        .toArray(String[]::new))));
    }

    @Test
    void newLeaderCompletesTheReplay() {
        start("", ORDERED);
        final ScriptedCluster cluster = new ScriptedCluster(3);
        final Member old = cluster.awaitAllFollow();
        old.ask("XADD s 1 k a", "XADD s 2 k a", "XGROUP CREATE s g 0", "XGROUP POLICY s g " + ORDERED);
        old.ask(READ, "XACK s g 1", READ, RESET, READ);
        cluster.cutOff(old);
        assertEquals(
                List.of(1, 2),
                ids(cluster.leader(cluster.except(old))
                        .ask("XACK s g 2", READ, "XACK s g 1", READ, "XACK s g 2", READ)));
    }
}
