package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.value;

import io.quorumlog.codec.resp.Reply;
import java.util.List;

/** The reply to XINFO ACTIVITY. Two can be subtracted if they have the same {@code sinceMs}. */
public record GroupActivity(long sinceMs, long added, long finished, long failed) {
    static GroupActivity of(final Reply reply) {
        final List<Reply> map = array(reply, 0);
        return new GroupActivity(
                number(value(map, "since")),
                number(value(map, "entries-added")),
                number(value(map, "finished")),
                number(value(map, "failed")));
    }
}
