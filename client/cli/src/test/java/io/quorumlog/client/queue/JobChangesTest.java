package io.quorumlog.client.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.codec.record.Level;
import io.quorumlog.fake.FakeNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What keeps a worker from taking a job between the check of its state and the change. */
@Timeout(90)
class JobChangesTest {
    private static final byte[] STREAM = "q".getBytes(UTF_8);
    private static final String CHECK = "XINFO PENDING q g 1-0 1";
    private static final String RETRY = "XNACK q g FAIL IDS 1 1-0 RETRYCOUNT 2";
    private static final String LOCK = "XGROUP CREATECONSUMER q g quorumlog-job-action";
    private static final String UNLOCK = "XGROUP DELCONSUMER q g quorumlog-job-action";

    private static String array(final String words) {
        final String[] values = words.split(" ", -1);
        return Arrays.stream(values)
                .map(value -> value.matches("-?\\d+") ? ":" + value + "\r\n" : FakeNode.bulk(value))
                .collect(Collectors.joining("", "*" + values.length + "\r\n", ""));
    }

    /** Another action holds the lock at first, and the change itself is refused. */
    private static FakeNode node(final int level, final Runnable onChange) {
        final Queue<String> lockReplies = new ConcurrentLinkedQueue<>(List.of(":0\r\n", ":1\r\n"));
        final Map<String, String> replies = new HashMap<>();
        replies.put("LEVEL", array(level + " " + level));
        replies.put("CLIENT RIGHTS", array("manage"));
        replies.put("XINFO CONFIG", array("redeliver 1000 backoff 0 maxdeliver 5 deadletter dead"));
        replies.put("XINFO GROUPS", "*1\r\n" + array("name g consumers 1 pending 1 lag 0 last-delivered-id 1-0"));
        replies.put(
                "XINFO WAITING", array("ready 0 in-flight 0 retrying 1 delayed-retries 1 exhausted 0 paused-since 0"));
        replies.put("XINFO PENDING", "*1\r\n" + array("1-0  -1 2 delayed 0"));
        replies.put("XNACK q", "-ERR refused\r\n");
        List.of("PAUSE", "RESUME", "DELCONSUMER").forEach(step -> replies.put("XGROUP " + step, ":1\r\n"));
        return new FakeNode().script((words, session) -> {
            final String command = words.stream().limit(2).collect(Collectors.joining(" "));
            final String reply = LOCK.startsWith(command) ? lockReplies.poll() : replies.get(command);
            if (command.equals("XNACK q")) {
                onChange.run();
            }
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

    private static List<String> requestsOfRetry(final int level) {
        try (FakeNode node = node(level, () -> {})) {
            assertEquals("retried 0 of 1 job; stopped by an error: ERR refused", retry(node.address()));
            return requests(node);
        }
    }

    /** A process that runs an action as the console does. */
    public static void main(final String[] arguments) {
        retry(arguments[0]);
    }

    /** Gives it the time to exit, which it must not use. */
    private static void terminate(final Process process) {
        process.destroy();
        process.onExit().completeOnTimeout(process, 1, TimeUnit.SECONDS).join();
    }

    @Test
    void terminatedProcessResumesTheGroup() throws IOException, InterruptedException {
        final CompletableFuture<Process> process = new CompletableFuture<>();
        try (FakeNode node = node(Level.VERSION_0_7, () -> terminate(process.join()))) {
            final String java = System.getProperty("java.home") + "/bin/java";
            final String classPath = System.getProperty("java.class.path");
            final String main = JobChangesTest.class.getName();
            process.complete(new ProcessBuilder(java, "-cp", classPath, main, node.address()).start());
            process.join().waitFor();
            assertEquals(
                    List.of(LOCK, LOCK, "XGROUP PAUSE q g", CHECK, RETRY, "XGROUP RESUME q g", UNLOCK), requests(node));
        }
    }

    @Test
    void serverChecksTheStateWithoutAPause() {
        assertEquals(List.of(CHECK, RETRY + " IFSTATE delayed 2"), requestsOfRetry(Level.VERSION_0_8));
    }

    @Test
    void olderClusterIsPausedByOneActionAtATimeAndResumedAfterAnError() {
        assertEquals(
                List.of(LOCK, LOCK, "XGROUP PAUSE q g", CHECK, RETRY, "XGROUP RESUME q g", UNLOCK),
                requestsOfRetry(Level.VERSION_0_7));
    }
}
