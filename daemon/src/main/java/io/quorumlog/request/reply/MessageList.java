package io.quorumlog.request.reply;

import io.quorumlog.codec.record.Segment;
import io.quorumlog.codec.record.SegmentWriter;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import org.jspecify.annotations.Nullable;

/** Writes the listed messages of a stream's snapshot, each as {@code [ID, fields]}. A deleted one has null as its fields. */
public final class MessageList implements ReplyPlan.Part {
    private final byte[] snapshot;
    private final IdList ids;

    /** Each message's idle time and delivery count, for XREADGROUP CLAIM; otherwise empty. */
    private final IdList history;

    private int next;
    private @Nullable MessageRange open;

    private MessageList(final byte[] snapshot, final IdList ids, final IdList history) {
        this.history = history;
        this.snapshot = snapshot;
        this.ids = ids;
    }

    /** Adds these messages to a plan, without an array around them. */
    public static ReplyPlan addTo(final ReplyPlan plan, final byte[] snapshot, final IdList ids) {
        return addTo(plan, snapshot, ids, new IdList());
    }

    /** Adds messages with their idle times and delivery counts, for XREADGROUP CLAIM. */
    public static ReplyPlan addTo(final ReplyPlan plan, final byte[] snapshot, final IdList ids, final IdList history) {
        ids.truncate(ids.size());
        history.truncate(history.size());
        return ids.size() == 0
                ? plan
                : plan.add(
                        new MessageList(snapshot, ids, history),
                        ReplyPlan.PART_BYTES + snapshot.length + (ids.size() + history.size()) * IdList.BYTES_PER_ID);
    }

    @Override
    public boolean write(final ReplyPlan.Target connection) {
        final StreamTree tree = connection.streams().tree(snapshot);
        if (open == null) {
            final StreamId id = ids.get(next);
            final boolean isLive = tree.contains(id);
            next++;
            if (isLive) {
                open = MessageRange.single(snapshot, id.copy(), history.size() > 0 ? 4 : 2);
            } else {
                connection.replies().messageHead(2, id);
                connection.replies().nullArray();
            }
        }
        if (open != null && open.write(tree, connection)) {
            open = null;
            if (history.size() > 0) {
                connection.replies().integer(history.get(next - 1).ms());
                connection.replies().integer(history.get(next - 1).sequence());
            }
        }
        return open == null && next == ids.size();
    }

    @Override
    public void encode(final SegmentWriter out) {
        encode(ids, out.begin(history.size() > 0 ? Segment.CLAIMED_LIST : Segment.MESSAGE_LIST));
        if (history.size() > 0) {
            encode(history, out);
        }
        out.bytes(snapshot);
    }

    private static void encode(final IdList list, final SegmentWriter out) {
        out.number(list.size());
        for (int i = 0; i < list.size(); i++) {
            out.number(list.get(i).ms()).number(list.get(i).sequence());
        }
    }

    @Override
    public int lookAhead(final ReplyPlan.Target connection, final int most) {
        return connection.streams().tree(snapshot).lookAhead(ids, next, Math.min(ids.size(), next + most), true);
    }

    public static void decode(final Segment in, final ReplyPlan plan) {
        final IdList ids = decodeList(in);
        final IdList history = in.type() == Segment.CLAIMED_LIST ? decodeList(in) : new IdList();
        addTo(plan, in.bytes(), ids, history);
    }

    private static IdList decodeList(final Segment in) {
        final IdList ids = new IdList();
        final StreamId id = new StreamId();
        for (long left = in.number(); left > 0; left--) {
            ids.add(id.set(in.number(), in.number()));
        }
        return ids;
    }
}
