package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamReplies.array;

import io.quorumlog.codec.resp.Reply;
import java.util.List;

/**
 * A pending message with the state that the server reports for it.
 *
 * @param nextAttemptMs a Unix time; 0 if there is no further attempt, or its time is unknown
 */
public record PendingJob(GroupReader.Pending pending, String state, long nextAttemptMs) {
    public static final String IN_FLIGHT = "in-flight";
    public static final String READY = "ready";
    public static final String WAITING_FOR_KEY = "waiting-for-key";
    public static final String RETRYING = "retrying";
    public static final String EXHAUSTED = "exhausted";

    /** Reads the reply to XINFO PENDING. */
    public static List<PendingJob> listOf(final Reply reply) {
        return array(reply, 0).stream().map(PendingJob::of).toList();
    }

    public static PendingJob of(final Reply element) {
        final List<Reply> parts = array(element, 6);
        return new PendingJob(
                GroupReader.Pending.of(element),
                StreamReplies.text(parts.get(4)),
                parts.get(5) instanceof Reply.Number time ? time.value() : 0);
    }

    public boolean isInFlight() {
        return state.equals(IN_FLIGHT);
    }

    /** Whether it waits for its first attempt. */
    boolean isReady() {
        return state.equals(READY) || state.equals(WAITING_FOR_KEY);
    }

    /** Whether its consumer has let it time out, and no other one has taken it. */
    public boolean isAbandoned() {
        return pending.idleMs() >= 0 && !isInFlight();
    }
}
