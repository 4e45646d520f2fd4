package io.quorumlog.client.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.fake.FakeNode;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What keeps a worker from taking a job between the check of its state and the change. */
@Timeout(90)
class JobChangesTest {
    private static final byte[] STREAM = "q".getBytes(UTF_8);
    private static final String CHECK = "XINFO PENDING q g 1-0 1";
    private static final String RETRY = "XNACK q g FAIL IDS 1 1-0 RETRYCOUNT 2";

    private static String array(final String words) {
        final String[] values = words.split(" ", -1);
        return Arrays.stream(values)
                .map(value -> value.matches("-?\\d+") ? ":" + value + "\r\n" : FakeNode.bulk(value))
                .collect(Collectors.joining("", "*" + values.length + "\r\n", ""));
    }

    /** It refuses the change itself. */
    private static FakeNode node() {
        final Map<String, String> replies = new HashMap<>();
        replies.put("XINFO CONFIG", array("redeliver 1000 backoff 0 maxdeliver 5 deadletter dead"));
        replies.put("XINFO GROUPS", "*1\r\n" + array("name g consumers 1 pending 1 lag 0 last-delivered-id 1-0"));
        replies.put("XINFO PENDING", "*1\r\n" + array("1-0  -1 2 delayed 0"));
        replies.put("XNACK q", "-ERR refused\r\n");
        return new FakeNode().script((words, session) -> {
            final String command = words.stream().limit(2).collect(Collectors.joining(" "));
            final String reply = replies.get(command);
            if (reply != null) {
                session.reply(reply);
            }
            return reply != null;
        });
    }

    private static String retry(final String address) {
        try (QuorumLogClient client = QuorumLogClient.builder()
                .servers(address)
                .timeout(Duration.ofSeconds(60))
                .build()) {
            final JobSelection selection =
                    new JobSelection(new QueueReader(client, STREAM, "g".getBytes(UTF_8)), JobAction.RETRY);
            selection.add(JobState.RETRYING, STREAM, new MessageId(1, 0), 2);
            return selection.apply(unused -> true).text();
        }
    }

    private static List<String> requests(final FakeNode node) {
        return node.received().stream()
                .filter(request -> request.matches("X(GROUP|NACK|INFO PENDING).*"))
                .toList();
    }

    @Test
    void serverChecksTheStateWithoutAPause() {
        try (FakeNode node = node()) {
            assertEquals("retried 0 of 1 job; stopped by an error: ERR refused", retry(node.address()));
            assertEquals(List.of(CHECK, RETRY + " IFSTATE delayed 2"), requests(node));
        }
    }
}
