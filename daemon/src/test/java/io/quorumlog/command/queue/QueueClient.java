package io.quorumlog.command.queue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.internal.ReplyParser;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.replica.ReplicaClient;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Sends XQUEUE as a library does. Semicolons separate the commands of a script, and the rows of a reply. */
@NullMarked
record QueueClient(ReplicaClient client) {
    private static final String DISCARDED = "EXECABORT Transaction discarded because of: ";

    /** The parts of a reply. Those that it lacks are empty. */
    record Answer(String commands, String differences, String group, String error) {}

    /** Runs commands that must succeed. Each XQUEUE gets a transaction of its own. */
    void given(final String script) {
        for (final String part : script.split(";", -1)) {
            final String request = part.strip();
            if (request.startsWith("XQUEUE")) {
                final String error = exec(request.substring("XQUEUE ".length())).error();
                assertTrue(error.isEmpty(), request + ": " + error);
            } else if (!request.isEmpty()) {
                assertFalse(ask(request) instanceof Reply.Failure, request);
            }
        }
    }

    /** Sends the request alone in a transaction. */
    Answer exec(final String arguments) {
        ask("MULTI");
        final Reply queued = ask("XQUEUE " + arguments);
        final Reply executed = ask("EXEC");
        if (queued instanceof Reply.Failure) {
            return answer(queued);
        }
        return answer(
                executed instanceof Reply.Failure
                        ? executed
                        : elements(executed).get(0));
    }

    /** Sends the request outside a transaction. */
    Answer read(final String arguments) {
        return answer(ask("XQUEUE " + arguments));
    }

    private Reply ask(final String request) {
        client.send(request);
        client.await();
        final byte[] bytes = client.takeOutput().getBytes(ISO_8859_1);
        final ReplyParser parser = new ReplyParser();
        assertTrue(parser.parse(bytes, 0, bytes.length), request);
        return parser.reply();
    }

    private static Answer answer(final Reply reply) {
        if (reply instanceof Reply.Failure failure) {
            return new Answer("", "", "", failure.text().replace(DISCARDED, ""));
        }
        final List<Reply> map = elements(reply);
        return new Answer(rows(map.get(1)), rows(map.get(3)), map.size() > 4 ? text(map.get(5)) : "", "");
    }

    private static String rows(final Reply reply) {
        return elements(reply).stream()
                .map(row -> elements(row).stream().map(QueueClient::text).collect(Collectors.joining(" ")))
                .collect(Collectors.joining("; "));
    }

    private static List<Reply> elements(final Reply reply) {
        return assertInstanceOf(Reply.Array.class, reply).values();
    }

    private static String text(final Reply reply) {
        return assertInstanceOf(Reply.Bulk.class, reply).text();
    }
}
