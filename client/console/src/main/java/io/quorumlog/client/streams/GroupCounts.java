package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.value;

import io.quorumlog.codec.resp.Reply;
import java.util.List;

/**
 * A group's messages by their state, from XINFO WAITING with FULL.
 *
 * @param delayedRetries those of the retrying ones whose XNACK DELAY has not ended
 * @param exhausted pending ones that get no further attempt
 * @param pausedSinceMs 0 unless the group is paused
 */
public record GroupCounts(
        long ready, long inFlight, long retrying, long delayedRetries, long exhausted, long pausedSinceMs, Rate rate) {
    public static final GroupCounts NONE = new GroupCounts(0, 0, 0, 0, 0, 0, Rate.OFF);

    public static GroupCounts of(final Reply reply) {
        final List<Reply> map = array(reply, 0);
        return new GroupCounts(
                number(value(map, "ready")),
                number(value(map, "in-flight")),
                number(value(map, "retrying")),
                number(value(map, "delayed-retries")),
                number(value(map, "exhausted")),
                number(value(map, "paused-since")),
                Rate.of(map));
    }

    public boolean isPaused() {
        return pausedSinceMs > 0;
    }
}
