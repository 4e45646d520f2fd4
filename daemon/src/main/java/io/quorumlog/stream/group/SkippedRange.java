package io.quorumlog.stream.group;

import static io.quorumlog.stream.index.StreamId.max;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.RowMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The messages that XGROUP CREATE or SETID last made the selected group skip, so that TRIMACKED can tell them from finished ones.
 * The row's value is {@code ID before the range (16) | its last ID (16) | highest ID received before a reset (16) | client}.
 */
public final class SkippedRange {
    private static final int CLIENT_OFFSET = 6 * Long.BYTES;
    private static final int MAX_CLIENT_BYTES = 200;

    /**
     * The IDs after {@code after}, up to and including {@code last}, and who skipped them. It may be empty.
     *
     * @param received the furthest position from which the group was moved back; skipping a replay up to there leaves nothing unread
     */
    public record Range(StreamId after, StreamId last, StreamId received, String client) {
        private static final Range NONE = new Range(new StreamId(), new StreamId(), new StreamId(), "");
    }

    private final Proposer proposer;
    private final GroupRow group;
    private final GroupKey key;

    SkippedRange(final RowMap rows, final Proposer proposer, final GroupRow group) {
        this.proposer = proposer;
        this.group = group;
        key = new GroupKey(rows);
    }

    /** Whether a group has this row. */
    public static boolean exists(final GroupRow of, final GroupKey probe) {
        return probe.begin(of, GroupKey.SKIPPED).find();
    }

    public @Nullable Range get() {
        if (!exists(group, key)) {
            return null;
        }
        final byte[] client = new byte[key.row.valueLength() - CLIENT_OFFSET];
        key.row.buffer().getBytes(key.row.valueOffset() + CLIENT_OFFSET, client);
        return new Range(
                new StreamId().set(key.field(0), key.field(1)),
                new StreamId().set(key.field(2), key.field(3)),
                new StreamId().set(key.field(4), key.field(5)),
                new String(client, UTF_8));
    }

    /**
     * Follows a change of the group's position. That change has reserved room for a stream or a consumer, which it has not created.
     *
     * @param client null if the group has received the messages before its new position elsewhere, as after an import
     */
    public void onMoved(final StreamId from, final @Nullable String client) {
        final Range old = Objects.requireNonNullElse(get(), Range.NONE);
        final StreamId to = group.lastId;
        // If the group has not moved since its last skip, it has received nothing after that began.
        final StreamId received = max(old.received(), old.last().compare(from) == 0 ? old.after() : from);
        if (to.compare(from) < 0) {
            put(new Range(
                    old.after(),
                    to.compare(old.last()) < 0 ? max(to, old.after()) : old.last(),
                    received,
                    old.client()));
        } else if (to.compare(from) > 0 && to.compare(received) > 0 && client != null) {
            put(new Range(received, to, old.received(), client));
        }
    }

    private void put(final Range range) {
        final byte[] client = range.client().getBytes(UTF_8);
        final int length = Math.min(MAX_CLIENT_BYTES, client.length);
        key.setField(0, range.after().ms());
        key.setField(1, range.after().sequence());
        key.setField(2, range.last().ms());
        key.setField(3, range.last().sequence());
        key.setField(4, range.received().ms());
        key.setField(5, range.received().sequence());
        key.buffer.putBytes(key.length + CLIENT_OFFSET, client, 0, length);
        proposer.put(key.buffer, key.length, CLIENT_OFFSET + length);
    }

    /** Adds messages of the range to {@link GroupRow#removedUnread}. {@link GroupWriter#store} must follow. */
    public void countAsUnread(final long messages) {
        group.passed = Math.max(1, group.passed - messages);
    }
}
