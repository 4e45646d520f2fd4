package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.number;

import io.quorumlog.codec.resp.Reply;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The failed attempts with one reason. */
public record FailureGroup(FailedAttempt latest, long count) {
    /** Reads an element of the reply to XINFO REASONS. */
    static FailureGroup of(final Reply element) {
        return new FailureGroup(
                FailedAttempt.of(element), number(array(element, 5).get(4)));
    }

    /** For version 0.7, which only lists failures, newest first. */
    static List<FailureGroup> byReason(final List<FailedAttempt> failures) {
        final Map<ByteBuffer, FailureGroup> groups = new LinkedHashMap<>();
        for (final FailedAttempt failure : failures) {
            groups.merge(
                    ByteBuffer.wrap(failure.reason()),
                    new FailureGroup(failure, 1),
                    (newer, older) -> new FailureGroup(newer.latest(), newer.count() + 1));
        }
        return List.copyOf(groups.values());
    }
}
