package io.quorumlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.codec.resp.Reply;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** A message of a stream. */
@NullMarked
record StreamMessage(StreamId id, Map<String, Reply> fields) {
    static StreamMessage parse(final Reply reply) {
        final List<Reply> parts = StreamReplies.list(reply);
        return new StreamMessage(StreamReplies.id(parts.get(0)), StreamReplies.map(parts.get(1)));
    }

    static List<StreamMessage> parseAll(final Reply reply) {
        return StreamReplies.list(reply).stream().map(StreamMessage::parse).toList();
    }

    /**
     * Returns whether the message has the field that marks a stored format. A message without it is foreign.
     *
     * @throws IllegalStateException if the format's version is not 1
     */
    boolean hasFormat(final String marker) {
        return hasFormat(marker, List.of("1"));
    }

    /** Does the same for a format with several versions. */
    boolean hasFormat(final String marker, final List<String> versions) {
        if (!fields.containsKey(marker)) {
            return false;
        }
        if (!versions.contains(text(marker))) {
            throw new IllegalStateException("message " + id + " has version " + text(marker) + " of the format "
                    + marker + ", which needs a newer quorumlog-client");
        }
        return true;
    }

    byte[] bytes(final String field) {
        final Reply value = fields.get(field);
        if (value == null) {
            throw new IllegalStateException("message " + id + " is malformed: it lacks the field '" + field + "'");
        }
        return Replies.bytes(value);
    }

    String text(final String field) {
        return new String(bytes(field), UTF_8);
    }

    long number(final String field) {
        return parsed(field, Long::parseLong);
    }

    /** Reads a field that was added to a format, so that older messages lack it. */
    long numberOrZero(final String field) {
        return fields.containsKey(field) ? number(field) : 0;
    }

    StreamId idIn(final String field) {
        return parsed(field, StreamId::parse);
    }

    private <T> T parsed(final String field, final Function<String, T> parser) {
        try {
            return parser.apply(text(field));
        } catch (NumberFormatException e) {
            throw new IllegalStateException("message " + id + " is malformed: '" + field + "' is invalid", e);
        }
    }
}
