package io.quorumlog.client.streams;

import io.quorumlog.codec.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Takes replies apart. Each method throws a {@link StreamException} for an error or an unexpected reply. */
public final class StreamReplies {
    private StreamReplies() {}

    public static Reply checked(Reply reply) {
        if (reply instanceof Reply.Failure failure) {
            throw new StreamException(failure.text());
        }
        return reply;
    }

    public static List<Reply> array(Reply reply, int atLeast) {
        if (checked(reply) instanceof Reply.Array array && array.values().size() >= atLeast) {
            return array.values();
        }
        throw unexpected("an array");
    }

    public static byte[] bytes(Reply reply) {
        if (checked(reply) instanceof Reply.Bulk bulk) {
            return bulk.bytes();
        }
        throw unexpected("a bulk string");
    }

    public static long number(Reply reply) {
        if (checked(reply) instanceof Reply.Number number) {
            return number.value();
        }
        throw unexpected("an integer");
    }

    public static boolean isNoStream(Reply reply) {
        return reply instanceof Reply.Failure failure && failure.text().equals("ERR no such key");
    }

    static String text(Reply reply) {
        return new String(bytes(reply), StandardCharsets.UTF_8);
    }

    public static MessageId id(Reply reply) {
        MessageId id = MessageId.parse(text(reply));
        if (id == null) {
            throw unexpected("a message ID");
        }
        return id;
    }

    public static List<Message> messages(Reply reply) {
        return array(reply, 0).stream()
                .map(message -> array(message, 2))
                .map(parts -> Message.of(parts.get(0), parts.get(1)))
                .toList();
    }

    /** A value in an array of keys and values. */
    public static Reply value(List<Reply> map, String key) {
        final Reply found = optional(map, key);
        if (found == null) {
            throw unexpected("the key " + key);
        }
        return found;
    }

    static StreamException unexpected(String expected) {
        return new StreamException("unexpected reply from a node: expected " + expected);
    }

    /** A request. Whatever is not a byte array is sent as text. */
    public static byte[][] words(Object... parts) {
        return Arrays.stream(parts)
                .map(part -> part instanceof byte[] bytes ? bytes : StreamNames.word(part.toString()))
                .toArray(byte[][]::new);
    }

    /** Like {@link #value}, but null if the map lacks the key. */
    public static @Nullable Reply optional(final List<Reply> map, final String key) {
        for (int i = 0; i + 1 < map.size(); i += 2) {
            if (text(map.get(i)).equals(key)) {
                return map.get(i + 1);
            }
        }
        return null;
    }

    /** Reads the reply to TIME. */
    static long timeMs(final Reply reply) {
        final List<Reply> time = array(reply, 2);
        return Long.parseLong(text(time.get(0))) * 1000 + Long.parseLong(text(time.get(1))) / 1000;
    }
}
