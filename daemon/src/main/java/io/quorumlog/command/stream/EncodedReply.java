package io.quorumlog.command.stream;

import io.quorumlog.command.CommandContext;
import io.quorumlog.command.ReadMemory;
import io.quorumlog.command.Replies;
import io.quorumlog.command.ReplyOutput;
import io.quorumlog.stream.StreamId;
import java.util.Arrays;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A part of a reply that is encoded at once, because it describes rows that may change before the client takes it. */
final class EncodedReply implements ReplyOutput {
    /** Leaves room for the rest of the plan. */
    private static final int MAX_BYTES = ReadMemory.SHARED_BYTES - 16 * 1024;

    static final String TOO_LARGE =
            "ERR the reply would exceed 4 MiB; ask for fewer entries, or delete unused groups and consumers";

    final Replies replies;

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private int length;

    EncodedReply(final CommandContext context) {
        replies = new Replies(this, context.node().traffic().errors());
        replies.speakResp3(context.replies().isResp3());
    }

    void id(final StreamId id) {
        IdText.write(this, id.ms(), id.sequence());
    }

    void field(final String name, final long value) {
        replies.bulk(name);
        replies.integer(value);
    }

    /** Whether it is too large to be sent. Loops must stop then. */
    @Override
    public boolean isOverfull() {
        return length > MAX_BYTES;
    }

    /** Returns the plan with this as its next step, or else the plan of an error. */
    ReplyPlan addTo(final ReplyPlan plan) {
        return isOverfull()
                ? ReplyPlan.error(TOO_LARGE)
                : plan.addStep(new Bytes(Arrays.copyOf(buffer.byteArray(), length)), length);
    }

    private static final class Bytes implements ReplyPlan.Step {
        private final UnsafeBuffer bytes;
        private int done;

        Bytes(final byte[] bytes) {
            this.bytes = new UnsafeBuffer(bytes);
        }

        @Override
        public boolean write(final CommandContext context) {
            final int piece = Math.min(bytes.capacity() - done, context.output().room());
            context.replies().bytes(bytes, done, piece);
            done += piece;
            return done == bytes.capacity();
        }
    }

    @Override
    public MutableDirectBuffer claim(final int claimed) {
        buffer.checkLimit(length + claimed);
        return buffer;
    }

    @Override
    public int claimedOffset() {
        return length;
    }

    @Override
    public void commit(final int written) {
        length += written;
    }

    @Override
    public int room() {
        return MAX_CLAIM_BYTES;
    }

    @Override
    public void onSessionReady() {
        // No session writes here.
    }
}
