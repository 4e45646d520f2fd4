package io.quorumlog.machines;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.UnavailableException;
import io.quorumlog.client.UncertainException;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.process.ProcessCluster;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Looks at the streams of a state machine with plain commands, and waits through failovers. */
record StoredMachine(QuorumLogClient client, String name) {
    private static final String PAGE_MESSAGES = "100";

    record MessageId(long ms, long sequence) {
        static final MessageId NONE = new MessageId(0, 0);

        static MessageId of(Reply message) {
            return parse(list(message).get(0));
        }

        static MessageId parse(Reply id) {
            String[] parts = text(id).split("-", -1);
            return new MessageId(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
        }

        boolean isAfter(MessageId other) {
            return ms != other.ms ? ms > other.ms : sequence > other.sequence;
        }

        @Override
        public String toString() {
            return ms + "-" + sequence;
        }
    }

    String log() {
        return "machine:" + name + ":log";
    }

    MessageId firstInLog() {
        return firstOf(call("XRANGE", log(), "-", "+", "COUNT", "1"));
    }

    MessageId newestSnapshot() {
        return firstOf(call("XREVRANGE", "machine:" + name + ":snapshots", "+", "-", "COUNT", "1"));
    }

    private static MessageId firstOf(Reply messages) {
        return list(messages).stream().map(MessageId::of).findFirst().orElse(MessageId.NONE);
    }

    /** Adds a foreign message, which makes a snapshot due at once, and returns its ID. */
    MessageId requestSnapshot() {
        List<byte[][]> commands = List.of(words("XOWN", log()), words("XADD", log(), "*", "foreign", "message"));
        return MessageId.parse(list(repeat(() -> client.transaction(commands))).getLast());
    }

    private static byte[][] words(String... words) {
        return Stream.of(words).map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new);
    }

    /** Returns the size of the fields in all of the machine's streams, including any that it has forgotten to delete. */
    long totalBytes() {
        return list(call("KEYS", "machine:" + name + ":*")).stream()
                .mapToLong(key -> bytes(text(key)))
                .sum();
    }

    long bytes(String stream) {
        long[] sum = {0};
        forEachMessage(stream, fields -> fields.forEach(field -> sum[0] += ((Reply.Bulk) field).bytes().length));
        return sum[0];
    }

    /** Passes on the names and values of each message. */
    void forEachMessage(String stream, Consumer<List<Reply>> action) {
        for (MessageId last = MessageId.NONE; ; ) {
            List<Reply> page = list(call("XRANGE", stream, "(" + last, "+", "COUNT", PAGE_MESSAGES));
            if (page.isEmpty()) {
                return;
            }
            page.forEach(message -> action.accept(list(list(message).get(1))));
            last = MessageId.of(page.get(page.size() - 1));
        }
    }

    private Reply call(String... words) {
        return repeat(() -> client.command(words));
    }

    private static Reply repeat(Supplier<Reply> request) {
        long endNs = System.nanoTime() + ProcessCluster.PATIENCE.toNanos();
        while (true) {
            try {
                Reply reply = request.get();
                // A transaction reports a failover in its reply.
                if (!(reply instanceof Reply.Failure failure && failure.code().matches("UNCERTAIN|NOLEADER|NOTLEADER"))
                        || System.nanoTime() - endNs > 0) {
                    return reply;
                }
            } catch (UnavailableException | UncertainException outage) {
                if (System.nanoTime() - endNs > 0) {
                    throw outage;
                }
            }
        }
    }

    private static List<Reply> list(Reply reply) {
        return ((Reply.Array) reply).values();
    }

    static String text(Reply reply) {
        return ((Reply.Bulk) reply).text();
    }
}
