package io.quorumlog.request.reply;

import io.quorumlog.codec.record.Segment;
import io.quorumlog.codec.record.SegmentWriter;
import io.quorumlog.request.Replies;
import io.quorumlog.request.ReplyPlan;
import java.nio.ByteBuffer;

/** Writes consumers for XINFO. Each row is {@code name length (2) | name | pending (8) | idle (8)}. */
public final class ConsumerRows implements ReplyPlan.Part {
    private final byte[] encoded;
    private final ByteBuffer rows;

    public ConsumerRows(final byte[] encoded) {
        this.encoded = encoded;
        rows = ByteBuffer.wrap(encoded);
    }

    public void addTo(final ReplyPlan plan) {
        plan.add(this, ReplyPlan.PART_BYTES + encoded.length);
    }

    @Override
    public boolean write(final ReplyPlan.Target connection) {
        final Replies replies = connection.replies();
        final byte[] name = new byte[rows.getShort()];
        rows.get(name);
        replies.mapHeader(3);
        replies.bulk("name");
        replies.bulk(name);
        replies.field("pending", rows.getLong());
        replies.field("idle", rows.getLong());
        return !rows.hasRemaining();
    }

    @Override
    public void encode(final SegmentWriter out) {
        out.begin(Segment.CONSUMERS).bytes(encoded);
    }
}
