package io.quorumlog.command;

import io.quorumlog.table.WorkBudget;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.IntArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A reply that no later change affects: encoded bytes, and between them the parts that are read from the log while it is sent.
 * It holds no messages, so it is small.
 */
public final class ReplyPlan implements ReplyOutput {
    /** An estimate of a part's heap, without its arrays. */
    public static final int PART_BYTES = 160;

    /** Of a list of rows. It leaves room for the rest of the plan. */
    private static final int MAX_LIST_BYTES = ReadMemory.SHARED_BYTES - 16 * 1024;

    private static final int BYTES_PER_STEP = 4;

    /** A part of a reply that is read from the log. */
    public interface Part {
        /** Writes at least a piece. The output has room. Returns whether the part is complete. */
        boolean write(CommandContext context);
    }

    /** Appends to this plan. */
    public final Replies replies;

    private final WorkBudget work;
    private final long lastStep;
    private final UnsafeBuffer text = new UnsafeBuffer(new byte[64]);
    private final List<Part> parts = new ArrayList<>();
    private final IntArrayList partOffsets = new IntArrayList();
    private int length;
    private int partBytes;
    private boolean isTooSlow;
    private int writtenBytes;
    private int writtenParts;

    public ReplyPlan(final CommandContext context) {
        work = context.streams().work();
        lastStep = work.steps() + WorkBudget.MAX_STEPS;
        replies = new Replies(this, context.node().traffic().errors());
        replies.speakResp3(context.replies().isResp3());
    }

    public ReplyPlan add(final Part part, final int heapBytes) {
        parts.add(part);
        partOffsets.addInt(length);
        partBytes += heapBytes;
        return this;
    }

    /** Counts further bytes toward the limits on replies. */
    public ReplyPlan charge(final int bytes) {
        partBytes += bytes;
        return this;
    }

    public ReplyPlan addAll(final ReplyPlan other) {
        parts.addAll(other.parts);
        other.partOffsets.forEachInt(offset -> partOffsets.addInt(length + offset));
        partBytes += other.partBytes;
        isTooSlow |= other.isTooSlow;
        claim(other.length).putBytes(length, other.text, 0, other.length);
        commit(other.length);
        return this;
    }

    /** A loop that lists rows must stop when this is false, and then return {@link #asListing}. */
    public boolean mayContinue() {
        isTooSlow = isTooSlow || work.steps() > lastStep;
        return !isTooSlow && !isOverfull();
    }

    /** Makes this the result, or else an error if it has reached a limit. */
    public Result asListing(final Result result) {
        work.addSteps(bytes() / BYTES_PER_STEP);
        return isOverfull() || isTooSlow
                ? result.error("ERR the reply would " + (isTooSlow ? "take too long" : "exceed 4 MiB")
                        + "; ask for fewer entries, or delete unused groups and consumers")
                : result.plan(this);
    }

    /** An estimate of its heap after {@link #compact}. */
    public int bytes() {
        return length + partBytes;
    }

    public boolean readsLog() {
        return !parts.isEmpty();
    }

    /** Frees the spare room, and returns the encoded bytes. */
    public byte[] compact() {
        text.wrap(Arrays.copyOf(text.byteArray(), length));
        return text.byteArray();
    }

    /**
     * Writes until the output is full or the iteration's disk reads are used up. If there is room, it always makes progress,
     * so that other readers can't starve it. Returns whether the reply is complete.
     */
    public boolean write(final CommandContext context) {
        while (!isWritten() && context.output().room() > 0) {
            final int end = writtenParts < parts.size() ? partOffsets.getInt(writtenParts) : length;
            if (writtenBytes < end) {
                final int piece = Math.min(end - writtenBytes, context.output().room());
                context.replies().bytes(text, writtenBytes, piece);
                writtenBytes += piece;
            } else {
                writtenParts += parts.get(writtenParts).write(context) ? 1 : 0;
                if (!work.mayRead()) {
                    break;
                }
            }
        }
        return isWritten();
    }

    private boolean isWritten() {
        return writtenBytes == length && writtenParts == parts.size();
    }

    @Override
    public MutableDirectBuffer claim(final int claimed) {
        if (length + claimed > text.capacity()) {
            text.wrap(Arrays.copyOf(text.byteArray(), length + Math.max(claimed, length / 2)));
        }
        return text;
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
    public boolean isOverfull() {
        return bytes() > MAX_LIST_BYTES;
    }

    @Override
    public void onSessionReady() {
        // No session writes here.
    }
}
