package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * An application of version 0.3 with a named writer, a stream and a consumer group. Its arguments are the servers and a
 * name. Until it gets a line of input, it prints the index and payload of each acknowledged entry. It fails if a message
 * is lost or duplicated, or if the wrong messages are pending.
 */
final class ReleasedLoad {
    static final int LINES_PER_ROUND = 3;
    private static final int PACE_MS = 50;

    private final QuorumLogClient client;
    private final String name;
    private final List<String> added = new ArrayList<>();
    private final List<String> pending = new ArrayList<>();
    private long number;

    private ReleasedLoad(final QuorumLogClient client, final String name) {
        this.client = client;
        this.name = name;
    }

    public static void main(final String[] arguments) throws IOException, InterruptedException {
        try (QuorumLogClient client = QuorumLogClient.builder()
                .servers(arguments[0])
                .timeout(Duration.ofSeconds(90))
                .writer(arguments[1])
                .build()) {
            new ReleasedLoad(client, arguments[1]).run();
        }
    }

    private void run() throws IOException, InterruptedException {
        call("XGROUP", "CREATE", name, "group", "0", "MKSTREAM");
        while (System.in.available() == 0) {
            appendEntries();
            deliverMessage();
            Thread.sleep(PACE_MS);
        }
        check(added, ids(call("XRANGE", name, "-", "+")));
        check(pending, ids(call("XPENDING", name, "group", "-", "+", "1000000")));
        check(number, client.lastAppended());
    }

    private void appendEntries() {
        final String text = name + "-" + added.size();
        final byte[] payload = text.getBytes(UTF_8);
        final List<Long> indexes = new ArrayList<>();
        indexes.add(client.append(number + 1, payload));
        indexes.addAll(client.appendAll(number + 2, List.of(payload, payload)));
        check(indexes.get(0), client.append(number + 1, payload));
        number += indexes.size();
        indexes.forEach(index -> System.out.println(index + " " + text));
    }

    /** Every tenth message stays pending. */
    private void deliverMessage() {
        final String round = Integer.toString(added.size());
        final String[] add = {"XADD", name, "IDMP", "producer", round, "*", "round", round};
        final Reply.Bulk id = (Reply.Bulk) call(add);
        check(id, call(add));
        pending.add(id.text());

        // The reply to the delivery may be lost, but the consumer's history must have the message.
        call("XREADGROUP", "GROUP", "group", "consumer", "STREAMS", name, ">");
        final Reply history = call("XREADGROUP", "GROUP", "group", "consumer", "STREAMS", name, "0");
        check(pending, ids(values(values(history).get(0)).get(1)));

        if (added.size() % 10 != 0) {
            call("XACK", name, "group", id.text());
            pending.remove(id.text());
        }
        added.add(id.text());
    }

    /** Repeats a command until its outcome is known. */
    private Reply call(final String... words) {
        while (true) {
            final Reply reply = client.command(words);
            if (!(reply instanceof Reply.Failure failure) || failure.code().equals("BUSYGROUP")) {
                return reply;
            }
            if (!failure.code().equals("UNCERTAIN")) {
                throw new AssertionError(String.join(" ", words) + ": " + failure.text());
            }
        }
    }

    private static List<String> ids(final Reply messages) {
        return values(messages).stream()
                .map(message -> ((Reply.Bulk) values(message).get(0)).text())
                .toList();
    }

    private static List<Reply> values(final Reply array) {
        return ((Reply.Array) array).values();
    }

    private static void check(final Object expected, final Object actual) {
        if (!expected.equals(actual)) {
            throw new AssertionError("expected " + expected + " but was " + actual);
        }
    }
}
