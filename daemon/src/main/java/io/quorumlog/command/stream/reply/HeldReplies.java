package io.quorumlog.command.stream.reply;

import io.quorumlog.command.CommandContext;
import io.quorumlog.command.ReplyOutput;
import io.quorumlog.command.reply.PlannedReply;
import java.util.Arrays;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The output of a transaction's commands, held back until the transaction is committed. Replies with messages are held as
 * plans, so they may be of any length, and may show messages that are not in the log yet.
 */
public final class HeldReplies implements ReplyOutput {
    private final ReplyPlan plan = new ReplyPlan();
    /** What follows the plan. */
    private ExpandableArrayBuffer text = new ExpandableArrayBuffer();

    private int textLength;
    private int plannedTextBytes;

    /** Takes over the steps of a reply. */
    void add(final ReplyPlan reply) {
        planText();
        plan.addAll(reply);
    }

    private void planText() {
        for (int at = 0; at < textLength; at += LEAST_ROOM_BYTES) {
            final UnsafeBuffer piece = new UnsafeBuffer(
                    Arrays.copyOfRange(text.byteArray(), at, Math.min(textLength, at + LEAST_ROOM_BYTES)));
            plan.add(replies -> replies.bytes(piece, 0, piece.capacity()));
        }
        plannedTextBytes += textLength;
        textLength = 0;
    }

    /** The error that the reply after this many {@link #bytes} consists of, if it says that a limit is reached. */
    public @Nullable String limitError(final int bytesBefore) {
        final int start = textLength - (bytes() - bytesBefore);
        if (start < 0 || start == textLength || text.getByte(start) != '-') {
            return null;
        }
        final String error = text.getStringWithoutLengthUtf8(start + 1, textLength - start - 1)
                .strip();
        return error.startsWith("OOM ") || error.startsWith("TOOBIG ") ? error : null;
    }

    /** An estimate of its heap, which is its length unless it has messages. */
    public int bytes() {
        return plan.bytes() + plannedTextBytes + textLength;
    }

    public boolean hasMessages() {
        return plan.hasMessages();
    }

    /** Returns all replies. They must have no messages. */
    public byte[] text() {
        return Arrays.copyOf(text.byteArray(), textLength);
    }

    /** To be called after the last reply. Returns what writes them all to the connection. */
    public PlannedReply finish(final CommandContext context) {
        planText();
        text = new ExpandableArrayBuffer(0);
        final PlannedReply reply = new PlannedReply(context);
        reply.setPlan(plan);
        return reply;
    }

    @Override
    public MutableDirectBuffer claim(final int length) {
        text.checkLimit(textLength + length);
        return text;
    }

    @Override
    public int claimedOffset() {
        return textLength;
    }

    @Override
    public void commit(final int length) {
        textLength += length;
    }

    @Override
    public int room() {
        return MAX_CLAIM_BYTES;
    }

    @Override
    public boolean isOverfull() {
        return false;
    }

    @Override
    public void onSessionReady() {
        // No session writes here.
    }
}
