package io.quorumlog.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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
                TimeUnit.NANOSECONDS.sleep(LeaderFinder.FIRST_ATTEMPT_NS * 3 / 2);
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
