package io.quorumlog.command.stream.reply;

import io.quorumlog.command.CommandContext;
import io.quorumlog.command.ReadMemory;
import io.quorumlog.command.Replies;
import io.quorumlog.command.ReplyOutput;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import io.quorumlog.table.WorkBudget;
import java.util.Arrays;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.IntArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/** A part of a reply that is encoded at once, because it describes rows that may change before the client takes it. */
public final class EncodedReply implements ReplyOutput {
    /** Leaves room for the rest of the plan. */
    private static final int MAX_BYTES = ReadMemory.SHARED_BYTES - 16 * 1024;

    private static final int BYTES_PER_STEP = 4;
    /** A lag's position and ID, in lists that may be half empty. */
    private static final int LAG_BYTES = 2 * (Integer.BYTES + IdList.BYTES_PER_ID);

    private static final String ADVICE = "; ask for fewer entries, or delete unused groups and consumers";

    public final Replies replies;

    private final Streams streams;
    private final long lastStep;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    // Where lags are to be inserted, and after which IDs they count.
    private final IntArrayList lagOffsets = new IntArrayList();
    private final IdList lagIds = new IdList();
    private int length;
    private boolean isTooSlow;

    public EncodedReply(final CommandContext context) {
        streams = context.log().streams();
        lastStep = streams.work().steps() + WorkBudget.MAX_STEPS;
        replies = new Replies(this, context.node().traffic().errors());
        replies.speakResp3(context.replies().isResp3());
    }

    /** The number of the selected stream's messages after an ID. That may take disk reads, so it is found while sending. */
    public void lag(final StreamId after) {
        lagOffsets.addInt(length);
        lagIds.add(after);
    }

    public void id(final StreamId id) {
        IdText.write(this, id.ms(), id.sequence());
    }

    public void field(final String name, final long value) {
        replies.bulk(name);
        replies.integer(value);
    }

    /** Loops must stop when this is false. The reply is then an error. */
    public boolean mayContinue() {
        isTooSlow = isTooSlow || streams.work().steps() > lastStep;
        return !isTooSlow && !isOverfull();
    }

    @Override
    public boolean isOverfull() {
        return bytes() > MAX_BYTES;
    }

    private int bytes() {
        return length + lagIds.size() * LAG_BYTES;
    }

    /** Returns the plan with this as its next step, or else the plan of an error. */
    public ReplyPlan addTo(final ReplyPlan plan) {
        streams.work().addSteps(bytes() / BYTES_PER_STEP);
        if (isOverfull() || isTooSlow) {
            return ReplyPlan.error("ERR the reply would " + (isTooSlow ? "take too long" : "exceed 4 MiB") + ADVICE);
        }
        final byte[] snapshot =
                lagIds.size() == 0 ? new byte[0] : streams.tree().snapshot();
        final Bytes step = new Bytes(Arrays.copyOf(buffer.byteArray(), length), lagOffsets, lagIds, snapshot);
        return plan.addStep(step, bytes() + snapshot.length);
    }

    private static final class Bytes implements ReplyPlan.Step {
        private final UnsafeBuffer bytes;
        private final IntArrayList lagOffsets;
        private final IdList lagIds;
        private final byte[] snapshot;
        private int done;
        private int lagsDone;

        Bytes(final byte[] bytes, final IntArrayList lagOffsets, final IdList lagIds, final byte[] snapshot) {
            this.bytes = new UnsafeBuffer(bytes);
            this.lagOffsets = lagOffsets;
            this.lagIds = lagIds;
            this.snapshot = snapshot;
        }

        @Override
        public boolean readsLog() {
            return lagsDone < lagIds.size();
        }

        @Override
        public boolean write(final CommandContext context) {
            final int end = readsLog() ? lagOffsets.getInt(lagsDone) : bytes.capacity();
            if (done == end && readsLog()) {
                final StreamTree tree = context.log().streams().tree(snapshot);
                context.replies().integer(tree.end() - tree.rankAfter(lagIds.get(lagsDone++)));
            } else {
                final int piece = Math.min(end - done, context.output().room());
                context.replies().bytes(bytes, done, piece);
                done += piece;
            }
            return done == bytes.capacity() && !readsLog();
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
