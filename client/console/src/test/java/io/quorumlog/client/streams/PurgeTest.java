package io.quorumlog.client.streams;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.fake.FakeNode;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which pending jobs a purge drops. After an outage, a job is in flight although its idle time exceeds the timeout. */
@Timeout(90)
class PurgeTest {
    private static final String PENDING = "XINFO PENDING";

    private final Map<String, String> replies = new ConcurrentHashMap<>(Map.of(
            "XINFO CONFIG",
            array("redeliver", 1000, "backoff", 0, "maxdeliver", 5, "deadletter", "dead"),
            "XINFO STREAM",
            array(
                    "length",
                    6,
                    "entries-added",
                    6,
                    "last-generated-id",
                    "6-0",
                    "recorded-first-entry-id",
                    "1-0",
                    "groups",
                    1),
            "XINFO WAITING",
            array("ready", 5, "in-flight", 1, "retrying", 2, "delayed-retries", 1, "exhausted", 1, "paused-since", 1),
            PENDING,
            "*6\r\n" + array("1-0", "c", 9000, 1, "in-flight", 0) + array("2-0", "c", 9000, 1, "retrying", 0)
                    + array("3-0", "", -1, 1, "delayed", 0) + array("4-0", "", -1, 0, "waiting-for-key", 0)
                    + array("5-0", "", -1, 0, "ready", 0) + array("6-0", "c", 9000, 5, "exhausted", 0)));
    private volatile Runnable onSkip = () -> {};
    private final FakeNode node = new FakeNode().script((words, session) -> {
        final boolean isScripted = words.get(0).startsWith("X");
        if (words.contains("SETID")) {
            onSkip.run();
        }
        if (isScripted) {
            session.reply(replies.getOrDefault(words.get(0) + " " + words.get(1), ":1\r\n"));
        }
        return isScripted;
    });
    private final QuorumLogClient client = QuorumLogClient.builder()
            .servers(node.address())
            .timeout(Duration.ofSeconds(60))
            .build();
    private final QueueActions queue = new QueueActions(client, "q".getBytes(UTF_8), "g".getBytes(UTF_8));

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private static String array(final Object... values) {
        return Arrays.stream(values)
                .map(value -> value instanceof String text ? FakeNode.bulk(text) : ":" + value + "\r\n")
                .collect(Collectors.joining("", "*" + values.length + "\r\n", ""));
    }

    private List<String> changes() {
        return node.received().stream()
                .filter(request -> request.matches("X(GROUP|ACK|DEL|TRIM).*"))
                .toList();
    }

    @Test
    void keepsWhatTheServerCallsInFlightOrExhausted() {
        assertEquals(new QueueActions.Purged(7, true, false), queue.purge());
        assertEquals(
                List.of(
                        "XGROUP PAUSE q g",
                        "XGROUP SETID q g $ ENTRIESREAD 6",
                        "XACK q g 2-0 3-0 4-0 5-0",
                        "XGROUP RESUME q g"),
                changes());
    }

    @Test
    void countIsALowerBoundIfJobsArriveMeanwhile() {
        onSkip = () -> replies.compute(
                "XINFO STREAM", (_, info) -> Objects.requireNonNull(info).replace(":6", ":8"));
        assertEquals("dropped at least 7 jobs", queue.purge().text());
    }

    @Test
    void pausedGroupStaysPaused() {
        replies.put("XGROUP PAUSE", ":0\r\n");
        assertTrue(queue.purge().isPaused());
        assertFalse(changes().contains("XGROUP RESUME q g"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"XGROUP SETID", "XACK q", "XGROUP RESUME"})
    void failureSaysThatTheGroupIsPaused(final String step) {
        replies.put(step, "-ERR refused\r\n");
        assertTrue(assertThrows(StreamException.class, queue::purge).toString().contains("the group is paused"));
    }
}
