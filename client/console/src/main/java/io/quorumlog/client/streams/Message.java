package io.quorumlog.client.streams;

import io.quorumlog.codec.resp.Reply;
import java.util.List;

/**
 * A message of a stream.
 *
 * @param fields names and values in turn.
 */
public record Message(MessageId id, List<byte[]> fields) {
    /** Throws a {@link StreamException} if the replies are not an ID and a list of fields. */
    public static Message of(Reply id, Reply fields) {
        List<byte[]> words = StreamReplies.array(fields, 2).stream()
                .map(StreamReplies::bytes)
                .toList();
        if (words.size() % 2 != 0) {
            throw StreamReplies.unexpected("fields and values");
        }
        return new Message(StreamReplies.id(id), words);
    }

    public long bytes() {
        return fields.stream().mapToLong(word -> word.length).sum();
    }
}
