package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.number;

import io.quorumlog.codec.resp.Reply;
import java.util.List;

/** An element of the reply to XINFO FAILURES. */
@SuppressWarnings("ArrayRecordComponent") // A reason need not be text, and records are never compared.
public record FailedAttempt(MessageId id, long timeMs, long attempt, byte[] reason) {
    static FailedAttempt of(final Reply element) {
        final List<Reply> parts = array(element, 4);
        return new FailedAttempt(
                StreamReplies.id(parts.get(0)),
                number(parts.get(1)),
                number(parts.get(2)),
                StreamReplies.bytes(parts.get(3)));
    }
}
