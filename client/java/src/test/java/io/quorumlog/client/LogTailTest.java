package io.quorumlog.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.fake.FakeNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LogTailTest {
    private static final Duration LONG = Duration.ofSeconds(10);

    private final FakeNode a = new FakeNode();
    private final FakeNode b = a.peer().follows(a);
    private final QuorumLogClient client = client(LONG);

    @AfterEach
    void closeAll() {
        client.close();
        a.close();
        b.close();
    }

    private QuorumLogClient client(Duration timeout) {
        return QuorumLogClient.builder()
                .servers(a.address() + "," + b.address())
                .timeout(timeout)
                .build();
    }

    private void append(int from, int to) {
        synchronized (a.log()) {
            for (int i = from; i <= to; i++) {
                a.log().add("p" + i);
            }
        }
    }

    private static void assertNext(LogTail tail, int from, int to) {
        List<String> expected = new ArrayList<>();
        List<String> seen = new ArrayList<>();
        for (int i = from; i <= to; i++) {
            expected.add("p" + i);
            Entry entry = tail.next(LONG);
            assertEquals(i, entry.index());
            seen.add(new String(entry.payload(), StandardCharsets.UTF_8));
        }
        assertEquals(expected, seen);
    }

    @Test
    void tailGivesWhatIsThereAndWhatComes() {
        append(1, 2500);
        try (LogTail tail = client.tail(0)) {
            assertNext(tail, 1, 2500);
            CompletableFuture.delayedExecutor(1200, TimeUnit.MILLISECONDS).execute(() -> append(2501, 2510));
            assertNext(tail, 2501, 2510);
            assertEquals(2511, tail.position());
        }
    }

    @Test
    void nextReturnsInTimeWhenNothingComes() {
        try (LogTail tail = client.tail(1)) {
            for (int i = 0; i < 5; i++) {
                long start = System.nanoTime();
                assertNull(tail.next(Duration.ofMillis(300)));
                long took = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
                assertTrue(took >= 290 && took < 600, "took " + took + " ms");
            }
            append(1, 1);
            assertNext(tail, 1, 1);
            assertEquals(1, a.connections(), "a question that is still open is not asked again");
        }
    }

    @Test
    void tailGoesOnAtAnotherNodeWhenItsOwnBreaks() {
        append(1, 10);
        try (LogTail tail = client.tail(1)) {
            assertNext(tail, 1, 5);
            a.close();
            append(11, 20);
            assertNext(tail, 6, 20);
        }
    }

    @Test
    @Tag("slow")
    void tailGoesOnAtAnotherNodeWhenItsOwnFallsSilent() {
        append(1, 10);
        try (LogTail tail = client.tail(1)) {
            assertNext(tail, 1, 10);
            a.fallSilent();
            append(11, 20);
            long start = System.nanoTime();
            assertNext(tail, 11, 20);
            long took = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            assertTrue(took < 3000, "took " + took + " ms");
        }
    }

    @Test
    void tailLeavesANodeThatKnowsNoLeader() {
        a.script((words, session) -> {
            if (words.get(0).equals("READ")) {
                Thread.sleep(100);
                session.reply("*0\r\n");
                return true;
            }
            return false;
        });
        a.knowsNoLeader();
        append(1, 5);
        try (LogTail tail = client.tail(1)) {
            assertNext(tail, 1, 5);
        }
    }

    @Test
    void tailRefusesEntriesItDidNotAskFor() {
        append(1, 5);
        a.script((words, session) -> {
            if (words.get(0).equals("READ")) {
                session.reply("*1\r\n*4\r\n:1\r\n:1\r\n:1\r\n$1\r\nx\r\n");
                return true;
            }
            return false;
        });
        try (LogTail tail = client.tail(3)) {
            assertNext(tail, 3, 5);
        }
    }

    @Test
    @Tag("slow")
    void tailSaysWhenNobodyAnswersForLong() {
        try (QuorumLogClient impatient = client(Duration.ofSeconds(1));
                LogTail tail = impatient.tail(1)) {
            assertNull(tail.next(Duration.ofMillis(100)));
            a.close();
            b.close();
            assertThrows(UnavailableException.class, () -> tail.next(LONG));
        }
    }

    @Test
    void refusedReadIsAnError() {
        a.script((words, session) -> {
            if (words.get(0).equals("READ")) {
                session.reply("-ERR no\r\n");
                return true;
            }
            return false;
        });
        try (LogTail tail = client.tail(1)) {
            assertThrows(ServerErrorException.class, () -> tail.next(LONG));
        }
    }

    // A restored log.

    @Test
    void tailResumesAfterItsCheckpoint() {
        append(1, 10);
        Position checkpoint;
        try (LogTail tail = client.tail(1)) {
            assertNext(tail, 1, 4);
            checkpoint = Position.parse(tail.checkpoint().toString());
        }
        try (LogTail tail = client.tailAfter(checkpoint)) {
            assertNext(tail, 5, 10);
        }
        a.trim(5); // The entry of the checkpoint is gone, but none was missed.
        try (LogTail tail = client.tailAfter(checkpoint)) {
            assertNext(tail, 5, 10);
        }
    }

    @Test
    void checkpointKeepsItsTermWhenItsEntryIsTrimmed() {
        append(1, 4);
        a.trim(5);
        Position checkpoint = new Position("", 4, 9, 9);
        try (LogTail tail = client.tailAfter(checkpoint)) {
            while (!a.received().contains("READ 5 COUNT 1000 BLOCK 200")) {
                assertNull(tail.next(Duration.ofMillis(50)));
            }
            assertEquals(checkpoint.term(), tail.checkpoint().term());
        }
    }

    @Test
    void runningTailStopsWhenItReconnectsToAnotherHistory() {
        append(1, 3);
        b.script((words, session) -> {
            if (words.get(0).equals("READ")) {
                session.reply("*1\r\n*4\r\n:" + words.get(1) + "\r\n:9\r\n:9\r\n$1\r\nx\r\n");
            }
            return words.get(0).equals("READ");
        });
        try (LogTail tail = client.tail(1)) {
            assertNext(tail, 1, 3);
            a.close();

            assertThrows(HistoryChangedException.class, () -> tail.next(LONG));
            assertThrows(HistoryChangedException.class, () -> tail.next(LONG));
        }
    }

    @Test
    void positionWithoutATermIsComparedWithTheLengthOfTheLog() {
        append(1, 3);
        try (LogTail tail = client.tailAfter(Position.parse("- 7"))) {
            assertThrows(HistoryChangedException.class, () -> tail.next(LONG));
        }
    }

    @Test
    void subscriptionEndsAtAnotherHistory() throws Exception {
        append(1, 3);
        try (Subscription subscription = client.tailAfter(new Position("", 2, 9, 9), entry -> {})) {
            Throwable end = subscription
                    .ended()
                    .handle((none, thrown) -> thrown.getCause())
                    .get(10, TimeUnit.SECONDS);
            assertEquals(HistoryChangedException.class, end.getClass());
        }
    }

    // A trimmed log.

    @Test
    void tailFromZeroBeginsWhereTheLogDoes() {
        append(1, 10);
        a.trim(5);
        try (LogTail tail = client.tail(0)) {
            assertNext(tail, 5, 10);
        }
    }

    @Test
    void tailWhosePlaceIsTrimmedWhenItComesBackSaysSo() {
        append(1, 10);
        a.atMost(2);
        try (LogTail tail = client.tail(1)) {
            assertNext(tail, 1, 2);
            a.trim(7).close();

            for (int i = 0; i < 2; i++) { // however often it is asked
                assertEquals(
                        7,
                        assertThrows(TrimmedException.class, () -> tail.next(LONG))
                                .first());
            }
            assertThrows(TrimmedException.class, tail.iterator()::hasNext);
            assertThrows(TrimmedException.class, tail.iterator()::next);
            assertThrows(TrimmedException.class, () -> tail.stream().findFirst());
            assertEquals(3, tail.position());
        }
        try (LogTail tail = client.tail(7)) {
            assertNext(tail, 7, 10);
        }
    }

    /** Whoever was told that the log is empty misses what comes and goes after that. */
    @Test
    @Tag("slow")
    void tailFromZeroHasAPlaceOfItsOwnOnceANodeHasAnswered() {
        try (LogTail tail = client.tail(0)) {
            while (a.received().stream()
                            .filter("READ 1 COUNT 1000 BLOCK 200"::equals)
                            .count()
                    < 2) {
                assertNull(tail.next(Duration.ofMillis(50)));
            }
            a.fallSilent();
            // Both changes are one step, because a READ that is already waiting would return the untrimmed entries.
            synchronized (a.log()) {
                append(1, 10);
                a.trim(5);
            }

            assertEquals(
                    5,
                    assertThrows(TrimmedException.class, () -> tail.next(LONG)).first());
        }
    }

    @Test
    @Tag("slow")
    void tailFromZeroFindsItsPlaceInALogWithoutEntries() {
        append(1, 10);
        a.trim(11);
        try (LogTail tail = client.tail(0)) {
            assertEquals(1, tail.position());
            while (tail.position() == 1) {
                assertNull(tail.next(Duration.ofMillis(50)));
            }
            assertEquals(11, tail.position(), "so that a loop up to last() ends");
            append(11, 12);
            assertNext(tail, 11, 12);
        }
    }

    @Test
    @Tag("slow")
    void readerThatWasBusyForLongGoesOn() throws Exception {
        append(1, 1);
        try (QuorumLogClient impatient = client(Duration.ofSeconds(1));
                LogTail tail = impatient.tail(1)) {
            assertNext(tail, 1, 1);
            TimeUnit.MILLISECONDS.sleep(2_100); // no event to wait for: longer than all nodes may be silent
            a.close();
            append(2, 2);

            assertNext(tail, 2, 2);
        }
    }

    /** Has another thread close a tail in which this one waits. */
    private static void closeSoon(LogTail tail) {
        CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS).execute(tail::close);
    }

    @Test
    void tailClosedByAnotherThreadEndsTheWaitForAnEntry() {
        for (FakeNode silent : new FakeNode[] {null, a}) {
            LogTail tail = client.tail(1);
            if (silent != null) {
                silent.fallSilent(); // so that it waits for its connection
                b.fallSilent();
            }
            closeSoon(tail);
            long start = System.nanoTime();

            UnavailableException e = assertThrows(UnavailableException.class, () -> tail.next(LONG));

            assertEquals("the tail is closed", e.getMessage());
            long took = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            assertTrue(took < 700, "took " + took + " ms");
            assertThrows(UnavailableException.class, () -> tail.next(Duration.ZERO));
        }
    }

    @Test
    void iteratorAndStreamEndWhenTheTailIsClosed() {
        append(1, 3);
        LogTail tail = client.tail(1);
        List<Long> seen = new ArrayList<>();
        for (Entry entry : tail) {
            seen.add(entry.index());
            if (seen.size() == 2) {
                assertTrue(tail.iterator().hasNext());
                assertEquals(3, tail.position(), "what was only looked for is not handed out");
            }
            if (seen.size() == 3) {
                closeSoon(tail);
            }
        }
        assertEquals(List.of(1L, 2L, 3L), seen);

        LogTail other = client.tail(2);
        List<Long> streamed = new ArrayList<>();
        other.stream().forEach(entry -> {
            streamed.add(entry.index());
            if (streamed.size() == 2) {
                closeSoon(other);
            }
        });
        assertEquals(List.of(2L, 3L), streamed);
    }

    /** A search for a node goes on when the caller has left, and may end when nobody comes back for what it found. */
    @Test
    void connectionThatWasFoundTooLateIsClosed() {
        a.fallSilent();
        b.fallSilent();
        LogTail tail = client.tail(1);
        do { // A call whose time is up before it begins starts no search.
            assertNull(tail.next(Duration.ofMillis(100)));
        } while (a.connections() == 0);
        a.speakAgain();
        await().until(() -> a.connections() == 1);
        await().pollDelay(Duration.ofMillis(200))
                .until(() -> true); // no event to wait for: the node has answered by then

        tail.close();

        await().until(() -> a.openConnections() == 0);
    }
}
