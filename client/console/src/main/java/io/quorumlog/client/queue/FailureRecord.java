package io.quorumlog.client.queue;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.optional;
import static io.quorumlog.client.streams.StreamReplies.value;

import io.quorumlog.codec.resp.Reply;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * One failed attempt of a job. Times are in Unix milliseconds.
 *
 * @param maxAttempts the limit that its worker has reported, or 0
 * @param startedMs 0 if it is unknown, as after a failover
 * @param error null if the attempt has timed out
 */
@SuppressWarnings("ArrayRecordComponent") // Workers may send any bytes, and records are never compared.
public record FailureRecord(
        long attempt,
        long maxAttempts,
        byte[] worker,
        long startedMs,
        long endedMs,
        boolean hasTimedOut,
        byte @Nullable [] error,
        byte @Nullable [] stack) {
    /** Reads an element of the reply to XINFO FAILURES with an ID. */
    static FailureRecord of(final Reply element) {
        final List<Reply> map = array(element, 0);
        return new FailureRecord(
                number(value(map, "attempt")),
                optional(map, "attempts") instanceof Reply.Number limit ? limit.value() : 0,
                optional(map, "worker") instanceof Reply.Bulk worker ? worker.bytes() : new byte[0],
                optional(map, "started") instanceof Reply.Number time ? time.value() : 0,
                number(value(map, "ended")),
                number(value(map, "timed-out")) == 1,
                optional(map, "error") instanceof Reply.Bulk error ? error.bytes() : null,
                optional(map, "stack") instanceof Reply.Bulk stack ? stack.bytes() : null);
    }

    /** Empty without a start, or if the leader's clock was set back meanwhile. */
    public OptionalLong durationMs() {
        return startedMs == 0 || endedMs < startedMs ? OptionalLong.empty() : OptionalLong.of(endedMs - startedMs);
    }
}
