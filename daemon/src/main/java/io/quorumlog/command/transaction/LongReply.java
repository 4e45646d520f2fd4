package io.quorumlog.command.transaction;

import io.quorumlog.command.ActiveCommand;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.stream.HeldReplies;

/** Writes a committed transaction's replies as the client accepts them. The files with their messages stay until then. */
final class LongReply implements ActiveCommand {
    private enum State {
        UNDECIDED,
        WRITING,
        OVER,
        /** A snapshot has replaced the log, and with it the messages. */
        BROKEN
    }

    private static final long NEVER = Long.MAX_VALUE;

    private final HeldReplies replies;
    private final CommandContext context;
    private final long pinnedIndex;
    private State state = State.UNDECIDED;
    private int heldBytes;
    private boolean awaitsRoom;
    private long pollNs = NEVER;

    LongReply(final HeldReplies replies, final CommandContext context) {
        this.replies = replies;
        this.context = context;
        pinnedIndex = replies.hasMessages() ? context.log().streams().neededFrom() : NEVER;
        replies.finish();
    }

    boolean takeMemory() {
        final boolean isTaken = context.node().readMemory().resize(0, replies.bytes());
        heldBytes = isTaken ? replies.bytes() : 0;
        return isTaken;
    }

    /** All earlier replies are written. If the transaction is not committed, so is its error. */
    void onDecided(final boolean isCommitted) {
        if (isCommitted) {
            state = State.WRITING;
        } else {
            end(State.OVER);
        }
    }

    @Override
    public void resume() {
        pollNs = NEVER;
        if (state != State.WRITING) {
            return;
        }
        if (pinnedIndex <= context.log().baseIndex()) {
            end(State.BROKEN);
        } else if (!awaitsRoom && replies.write(context)) {
            end(State.OVER);
        } else {
            awaitsRoom = awaitsRoom || context.output().room() == 0;
            pollNs = awaitsRoom ? NEVER : context.log().nowNs() + 1;
        }
    }

    private void end(final State last) {
        state = last;
        context.node().readMemory().resize(heldBytes, 0);
        heldBytes = 0;
    }

    @Override
    public void onClose() {
        end(State.OVER);
    }

    @Override
    public long deadlineNs() {
        return pollNs;
    }

    @Override
    public boolean isOver() {
        return state == State.OVER;
    }

    @Override
    public boolean isMidReply() {
        return state == State.WRITING;
    }

    @Override
    public boolean isBroken() {
        return state == State.BROKEN;
    }

    @Override
    public long pinnedIndex() {
        return pinnedIndex > context.log().baseIndex() ? pinnedIndex : NEVER;
    }

    @Override
    public void onRoom() {
        awaitsRoom = false;
    }
}
