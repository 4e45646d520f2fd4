package io.quorumlog.command.stream.reply;

import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Replies;
import io.quorumlog.command.reply.MessageRange;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/** A reply to a read, as a list of steps that no later change affects. It holds no messages, so it is small. */
public final class ReplyPlan {
    /** An estimate of a step's heap, without its arrays. */
    public static final int STEP_BYTES = 160;

    public interface Step {
        /** Writes at least a piece. The output has room. Returns whether the step is complete. */
        boolean write(CommandContext context);

        default boolean readsLog() {
            return false;
        }
    }

    private final ArrayDeque<Step> steps = new ArrayDeque<>(4);
    private int bytes;
    private boolean hasMessages;

    public static ReplyPlan error(final String error) {
        return new ReplyPlan().add(replies -> replies.error(error));
    }

    /** Adds a part of at most {@link ReplyOutput#LEAST_ROOM_BYTES}. */
    public ReplyPlan add(final Consumer<Replies> part) {
        bytes += STEP_BYTES;
        steps.add(context -> {
            part.accept(context.replies());
            return true;
        });
        return this;
    }

    public ReplyPlan addBulk(final byte[] name) {
        bytes += name.length;
        return add(replies -> replies.bulk(name));
    }

    public ReplyPlan addMessages(final MessageRange range) {
        return addStep(range, range.snapshotBytes());
    }

    public ReplyPlan addStep(final Step step, final int arrayBytes) {
        bytes += STEP_BYTES + arrayBytes;
        hasMessages |= step.readsLog();
        steps.add(step);
        return this;
    }

    public ReplyPlan addAll(final ReplyPlan other) {
        bytes += other.bytes;
        hasMessages |= other.hasMessages;
        steps.addAll(other.steps);
        return this;
    }

    public int bytes() {
        return bytes;
    }

    public boolean hasMessages() {
        return hasMessages;
    }

    /**
     * Writes until the output is full or the iteration's disk reads are used up. If there is room, it always makes progress,
     * so that other readers can't starve it. Returns whether the reply is complete.
     */
    public boolean write(final CommandContext context) {
        if (hasMessages && context.output() instanceof HeldReplies held) {
            held.add(this);
            return true;
        }
        while (!steps.isEmpty() && context.output().room() > 0) {
            final Step step = steps.getFirst();
            if (step.write(context)) {
                steps.removeFirst();
            }
            if (step.readsLog() && !context.log().streams().work().mayRead()) {
                break;
            }
        }
        return steps.isEmpty();
    }
}
