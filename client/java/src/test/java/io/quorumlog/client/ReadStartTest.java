package io.quorumlog.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.internal.Requests;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads that start at a time or at the end, or are fresh. */
class ReadStartTest extends WriterFixture {
    @Test
    void tailFromATimeResumesByIndex() {
        a.log().add("x");
        b.fallSilent();
        try (LogTail tail = client().tail(Instant.ofEpochMilli(1000))) {
            assertEquals("x", text(tail.next(PATIENCE).payload()));
            a.close();
            b.leads().log().add("y");
            b.speakAgain();

            assertEquals("y", text(tail.next(PATIENCE).payload()));
        }
        assertTrue(a.received().stream().anyMatch(request -> request.startsWith("READ @1000 ")));
    }

    @Test
    void tailKeepsItsTimeUntilAnEntryComes() {
        a.log().add("too old");
        once("@2000", (words, session) -> {
            once("@2000", (again, same) -> same.reply("*1\r\n*4\r\n:7\r\n:1\r\n:2000\r\n$1\r\ny\r\n"));
            session.reply("*0\r\n");
        });
        b.close();

        try (LogTail tail = client().tail(Instant.ofEpochMilli(2000))) {
            assertEquals(7, tail.next(PATIENCE).index());
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1001, 4_000_000_000_000L, Long.MAX_VALUE})
    void checkpointBeforeTheFirstEntryKeepsTheTime(final long fromMs) {
        a.log().add("too old");
        final QuorumLogClient client = client();
        final Instant from = Instant.ofEpochMilli(fromMs);
        final Position saved;
        try (LogTail tail = client.tail(from)) {
            saved = Position.parse(tail.checkpoint().toString());
            assertThrows(IllegalStateException.class, tail::position);
        }
        once("READ", (words, session) -> session.reset());

        try (LogTail tail = client.tailAfter(saved)) {
            await().atMost(PATIENCE).until(() -> {
                assertNull(tail.next(SHORT));
                return reads().size() > 1;
            });
            assertEquals(saved, tail.checkpoint());
        }
        assertEquals(Set.of(Requests.since(from)), Set.copyOf(reads()));
    }

    /** Where the reads at both nodes have started. */
    private List<String> reads() {
        return Stream.concat(a.received().stream(), b.received().stream())
                .filter(request -> request.startsWith("READ "))
                .map(request -> request.split(" ", -1)[1])
                .toList();
    }

    @Test
    void subscriptionFromATimeHasAnIndexOnlyOnceItHasAnEntry() {
        final Instant from = Instant.ofEpochMilli(1000);
        try (Subscription subscription = client().tail(from, entry -> {})) {
            assertThrows(IllegalStateException.class, subscription::position);
            assertEquals("- 0 0 1000", subscription.checkpoint().toString());

            a.log().add("x");

            await().atMost(PATIENCE).until(() -> subscription.checkpoint().index() == 1);
            await().atMost(PATIENCE).until(() -> subscription.position() == 2);
        }
    }

    @Test
    void tailFromTheEndStartsWhenItIsOpened() {
        a.log().add("old");
        try (LogTail tail = client().tailFromEnd()) {
            a.log().add("new");

            assertEquals("new", text(tail.next(PATIENCE).payload()));
        }
    }

    @Test
    void requestsNameTheTimeAndFreshness() {
        a.log().add("x");
        b.close();
        QuorumLogClient client = client();

        assertEquals(1, client.read(Instant.MIN, 5).size());
        assertEquals(0, client.read(Instant.MAX, 5).size());
        assertEquals(1, client.readFresh(1, 5).size());
        assertEquals(1, client.lastFresh());

        assertTrue(a.received().containsAll(List.of("READ @0 COUNT 5", "READ 1 COUNT 5 FRESH", "LAST FRESH")));
    }

    /** A node waits three election timeouts for its leader, which is longer than the client's first attempt. */
    @Test
    @Tag("slow")
    void slowFreshReadIsAwaitedWhileAnotherNodeIsDown() {
        a.log().add("x");
        a.script((words, session) -> {
            if (words.contains("FRESH")) {
                TimeUnit.NANOSECONDS.sleep(AddressHistory.USUAL_PATIENCE_NS * 3 / 2);
            }
            return false;
        });
        b.close();

        assertEquals(1, client().lastFresh());
    }

    @Test
    void freshReadWithoutALeaderSaysSo() {
        a.script((words, session) -> {
            if (words.contains("FRESH")) {
                session.reply("-NOLEADER no leader is known\r\n");
            }
            return words.contains("FRESH");
        });
        b.close();
        QuorumLogClient client = build(builder().timeout(SHORT));

        await().atMost(PATIENCE).untilAsserted(() -> {
            String message =
                    assertThrows(UnavailableException.class, client::lastFresh).getMessage();
            assertTrue(message.startsWith("no leader found: "), message);
            assertTrue(message.contains(a.address() + " reports no leader"), message);
        });
    }
}
