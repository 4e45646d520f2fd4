package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.number;

import io.quorumlog.codec.resp.Reply;
import java.util.List;
import java.util.Map;

/**
 * The reply to XJOBCANCEL or XJOBRETRY.
 *
 * @param detail the job's previous state, or the reason why it has not changed
 */
public record JobVerdict(boolean isChanged, String detail) {
    private static final Map<String, String> REFUSALS = Map.of(
            "taken", "another job with its key is unfinished; wait for that one, or cancel it",
            "ordered", "it runs in an ordered queue, where the next job would overlap it",
            "shared", "other groups share the queue's messages",
            "recurring", "it is a recurring rule; use queue cancel or queue run",
            "untracked", "its key belongs to a plain scheduled job; use queue cancel or queue run");

    public static JobVerdict of(final Reply reply) {
        final List<Reply> parts = array(reply, 2);
        return new JobVerdict(number(parts.get(0)) == 1, StreamReplies.text(parts.get(1)));
    }

    /** Otherwise an unchanged job was only in another state. */
    public boolean isRefused() {
        return REFUSALS.containsKey(detail);
    }

    public String reason() {
        return REFUSALS.getOrDefault(detail, "it is " + detail);
    }

    /** Throws a {@link StreamException} unless the job has changed. */
    public void require(final String subject) {
        if (!isChanged) {
            throw new StreamException(subject + " was not changed, because " + reason());
        }
    }
}
