package io.quorumlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.codec.resp.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Reads the replies of stream commands. Each method throws the exception of an error reply. */
@NullMarked
final class StreamReplies {
    private StreamReplies() {}

    /** A null reply is an empty list. */
    static List<Reply> list(final Reply reply) {
        ReplyError.of(reply).check();
        return reply instanceof Reply.Array array ? array.values() : List.of();
    }

    static Map<String, Reply> map(final Reply reply) {
        final List<Reply> values = list(reply);
        final Map<String, Reply> map = new HashMap<>();
        for (int i = 0; i + 1 < values.size(); i += 2) {
            map.put(text(values.get(i)), values.get(i + 1));
        }
        return map;
    }

    static Reply member(final Map<String, Reply> map, final String name) {
        final Reply value = map.get(name);
        if (value == null) {
            throw new ServerErrorException("unexpected reply from a node: it lacks '" + name + "'");
        }
        return value;
    }

    static String text(final Reply reply) {
        return new String(Replies.bytes(reply), UTF_8);
    }

    static StreamId id(final Reply reply) {
        return StreamId.parse(text(reply));
    }
}
