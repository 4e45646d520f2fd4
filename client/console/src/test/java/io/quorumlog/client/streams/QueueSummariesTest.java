package io.quorumlog.client.streams;

import static io.quorumlog.fake.FakeNode.bulk;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.fake.FakeNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The reads behind {@code queue list}. */
@Timeout(90)
final class QueueSummariesTest {
    private static String array(final Object... values) {
        final StringBuilder text = new StringBuilder("*" + values.length + "\r\n");
        for (final Object value : values) {
            text.append(value instanceof String word ? bulk(word) : ":" + value + "\r\n");
        }
        return text.toString();
    }

    private static String reply(final List<String> words) {
        if (words.contains("SCAN")) {
            return "*2\r\n" + bulk("0") + array("a", "b");
        }
        if (words.contains("XLEN")) {
            return ":0\r\n";
        }
        if (words.contains("WAITING")) {
            return array(
                    "ready", 0, "in-flight", 0, "retrying", 0, "delayed-retries", 0, "exhausted", 0, "paused-since", 0);
        }
        final String stream = words.get(2);
        if (words.contains("GROUPS")) {
            final String name = "of-" + stream;
            return "*1\r\n" + array("name", name, "consumers", 0, "pending", 0, "lag", 0, "last-delivered-id", "0-0");
        }
        return array("redeliver", 1, "backoff", 0, "maxdeliver", 1, "deadletter", stream + ":dead");
    }

    @Test
    void eachReadGoesOutForAllQueuesBeforeItsFirstReply() {
        final FakeNode node = new FakeNode().script((words, session) -> {
            if (words.contains("a") || words.contains("a:dead")) {
                session.awaitMore();
            }
            final boolean isScripted = words.get(0).matches("SCAN|X.*");
            if (isScripted) {
                session.reply(reply(words));
            }
            return isScripted;
        });
        final List<String> groups = new ArrayList<>();
        try (node;
                QuorumLogClient client =
                        QuorumLogClient.builder().servers(node.address()).build()) {
            QueueSummaries.forEach(client, new byte[] {'*'}, row -> groups.add(new String(row.group.name(), UTF_8)));
        }

        assertEquals(List.of("of-a", "of-b"), groups);
    }
}
