package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.number;

import io.quorumlog.codec.resp.Reply;

/** The failed attempts with one reason. */
public record FailureGroup(FailedAttempt latest, long count) {
    /** Reads an element of the reply to XINFO REASONS. */
    static FailureGroup of(final Reply element) {
        return new FailureGroup(
                FailedAttempt.of(element), number(array(element, 5).get(4)));
    }
}
