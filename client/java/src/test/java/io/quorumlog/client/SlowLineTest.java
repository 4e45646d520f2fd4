package io.quorumlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.fake.FakeNode;
import io.quorumlog.fake.SlowLine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A line that takes far longer for all there is to send than a call may take. */
@Timeout(60)
@Tag("slow")
class SlowLineTest {
    private static final int BYTES_PER_S = 500_000;
    private static final int PAYLOAD_BYTES = 4_000;
    private static final int COUNT = 300; // 2.4 s
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final FakeNode node = new FakeNode();
    private final SlowLine line;

    SlowLineTest() throws IOException {
        line = new SlowLine(node.address(), BYTES_PER_S);
    }

    @AfterEach
    void closeAll() throws IOException {
        line.close();
        node.close();
    }

    private static byte[] payload(int i) {
        return String.format("%-" + PAYLOAD_BYTES + "s", "p" + i).getBytes(StandardCharsets.ISO_8859_1);
    }

    private static List<CompletableFuture<Long>> appendAll(QuorumLogClient client) {
        List<CompletableFuture<Long>> appends = new ArrayList<>();
        for (int i = 1; i <= COUNT; i++) {
            appends.add(client.appendAsync(payload(i)));
        }
        return appends;
    }

    /** A stall can make all appends in flight uncertain, so {@link SendWindowTest} bounds their number. */
    @Test
    void appendsWhoseTimeIsUpWereNeverSent() throws Exception {
        try (QuorumLogClient client = QuorumLogClient.builder()
                .plain()
                .servers(line.address())
                .timeout(TIMEOUT)
                .build()) {
            long startNs = System.nanoTime();
            long acknowledged = 0;
            long uncertain = 0;
            for (CompletableFuture<Long> append : appendAll(client)) {
                try {
                    append.get(30, TimeUnit.SECONDS);
                    acknowledged++;
                } catch (ExecutionException e) {
                    uncertain += e.getCause() instanceof UncertainException ? 1 : 0;
                }
            }
            long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);

            assertTrue(tookMs < TIMEOUT.toMillis() + 1000, tookMs + " ms");
            assertTrue(acknowledged > 0 && acknowledged < COUNT, acknowledged + " acknowledged");
            assertTrue(node.log().size() >= acknowledged);
            assertTrue(node.log().size() <= acknowledged + uncertain, "what was said to be unsent is not in the log");
        }
    }

    @Test
    void noMoreThanTheWindowIsInFlight() {
        long inFlight = inFlightAfterOneAnswer(Duration.ZERO);

        assertTrue(inFlight <= SendWindow.LEAST_BYTES / PAYLOAD_BYTES + 1, inFlight + " in flight");
    }

    @Test
    void appendThatWouldBeAnsweredTooLateIsNotPipelined() {
        long inFlight = inFlightAfterOneAnswer(TIMEOUT.dividedBy(2));

        assertTrue(inFlight <= 1, inFlight + " in flight");
    }

    /** Counts the later appends on a connection that answers only its first one. A stall can only lower the count. */
    private long inFlightAfterOneAnswer(Duration delay) {
        List<FakeNode.Session> senders = new CopyOnWriteArrayList<>();
        node.script((words, session) -> {
            if (!words.get(0).equals("APPEND")) {
                return false;
            }
            senders.add(session);
            if (senders.size() > 1) {
                return true;
            }
            Thread.sleep(delay.toMillis());
            return false;
        });
        try (QuorumLogClient client = QuorumLogClient.builder()
                .plain()
                .servers(node.address())
                .timeout(TIMEOUT)
                .build()) {
            awaitEnd(client.appendAsync(payload(0)));
            appendAll(client).forEach(SlowLineTest::awaitEnd);
        }
        return senders.stream().skip(1).filter(senders.get(0)::equals).count();
    }

    private static void awaitEnd(CompletableFuture<Long> append) {
        append.exceptionally(failure -> 0L).join();
    }

    @Test
    void everythingGetsThroughWhereOnlyIdlenessEndsACall() {
        try (QuorumLogClient client = QuorumLogClient.builder()
                .plain()
                .servers(line.address())
                .idleTimeout(TIMEOUT)
                .build()) {
            appendAll(client).forEach(CompletableFuture::join);

            assertEquals(COUNT, node.log().size());
            assertEquals(COUNT, client.read(1, COUNT).size());
        }
    }

    @Test
    void largeEntryIsNoSilence() {
        byte[] large = new byte[2 * BYTES_PER_S];
        try (QuorumLogClient client = QuorumLogClient.builder()
                .plain()
                .servers(line.address())
                .idleTimeout(TIMEOUT)
                .build()) {
            assertEquals(1, client.append(large));
            assertEquals(List.of("APPEND"), commands());
            assertEquals(large.length, client.read(1, 1).get(0).payload().length);
        }
    }

    private List<String> commands() {
        return node.received().stream().map(words -> words.split(" ")[0]).toList();
    }

    @Test
    void readGivesWhatCameInTime() {
        fillLog();
        try (QuorumLogClient client = QuorumLogClient.builder()
                .plain()
                .servers(line.address())
                .timeout(TIMEOUT)
                .build()) {
            List<Entry> entries = client.read(1, COUNT);

            assertFalse(entries.isEmpty());
            assertTrue(entries.size() < COUNT);
            assertEquals(entries.size(), entries.get(entries.size() - 1).index());
        }
    }

    @Test
    void tailGivesEntriesAsTheyCome() {
        fillLog();
        try (QuorumLogClient client = QuorumLogClient.builder()
                        .plain()
                        .servers(line.address())
                        .timeout(TIMEOUT)
                        .build();
                LogTail tail = client.tail(1)) {
            long startNs = System.nanoTime();
            assertEquals(1, tail.next(Duration.ofSeconds(30)).index());
            long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            assertTrue(tookMs < 1000, "the first one does not wait for all: " + tookMs + " ms");

            for (int i = 2; i <= COUNT; i++) {
                assertEquals(i, tail.next(Duration.ofSeconds(30)).index());
            }
            assertEquals(1, commands().stream().filter("READ"::equals).count(), "nothing is asked for twice");
        }
    }

    private void fillLog() {
        for (int i = 1; i <= COUNT; i++) {
            node.log().add(new String(payload(i), StandardCharsets.ISO_8859_1));
        }
    }
}
