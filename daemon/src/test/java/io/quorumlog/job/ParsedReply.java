package io.quorumlog.job;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.internal.ReplyParser;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.replica.ReplicaClient;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A reply in RESP2, with access to its elements. */
record ParsedReply(Reply reply) {
    /** Pipelines the requests, and returns a reply for each. */
    static List<ParsedReply> ask(final ReplicaClient client, final String... requests) {
        client.send(requests);
        return await(client);
    }

    static List<ParsedReply> await(final ReplicaClient client) {
        client.await();
        final byte[] bytes = client.takeOutput().getBytes(ISO_8859_1);
        final ReplyParser parser = new ReplyParser();
        final List<ParsedReply> replies = new ArrayList<>();
        for (int offset = 0; offset < bytes.length; offset += parser.consumed()) {
            assertTrue(parser.parse(bytes, offset, bytes.length), "a reply is incomplete");
            replies.add(new ParsedReply(parser.reply()));
        }
        return replies;
    }

    List<ParsedReply> elements() {
        return assertInstanceOf(Reply.Array.class, reply, this::text).values().stream()
                .map(ParsedReply::new)
                .toList();
    }

    ParsedReply at(final int index) {
        return elements().get(index);
    }

    /** The names of a map, in their order. */
    List<String> names() {
        final List<ParsedReply> elements = elements();
        return IntStream.range(0, elements.size() / 2)
                .mapToObj(i -> elements.get(2 * i).text())
                .toList();
    }

    boolean has(final String name) {
        return names().contains(name);
    }

    ParsedReply get(final String name) {
        assertTrue(has(name), () -> name + " is not among " + names());
        return at(2 * names().indexOf(name) + 1);
    }

    long number(final String name) {
        return assertInstanceOf(Reply.Number.class, get(name).reply).value();
    }

    String text(final String name) {
        return get(name).text();
    }

    /** All values, separated by spaces. An error starts with a minus sign, and null is empty. */
    String text() {
        if (reply instanceof Reply.Array) {
            return elements().stream().map(ParsedReply::text).collect(Collectors.joining(" "));
        }
        if (reply instanceof Reply.Bulk bulk) {
            return new String(bulk.bytes(), ISO_8859_1);
        }
        if (reply instanceof Reply.Number number) {
            return Long.toString(number.value());
        }
        if (reply instanceof Reply.Failure failure) {
            return "-" + failure.text();
        }
        return reply instanceof Reply.Simple simple ? simple.text() : "";
    }
}
