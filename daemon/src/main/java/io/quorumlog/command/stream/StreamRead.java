package io.quorumlog.command.stream;

import io.quorumlog.command.ActiveCommand;
import io.quorumlog.command.BlockedReaders;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.ReplicatedLog;
import io.quorumlog.raft.Invariant;
import org.jspecify.annotations.Nullable;

/**
 * A linearizable read of streams, on any member. The member first gets all entries that were committed before the request
 * ({@link StreamChecks#read}). The reply is then planned from the table, which includes uncommitted entries, and is sent
 * once the log's end at that moment is committed. So it shows a state that was current during the request.
 */
final class StreamRead implements ActiveCommand {
    private enum State {
        /** The entries that the plan rests on are not committed yet. */
        COMMITTING,
        /** An XREAD waits for a message, or for the table. */
        BLOCKED,
        WRITING,
        OVER,
        /** A snapshot has replaced the log, and with it the rest of a partly written reply. */
        BROKEN
    }

    private static final long NEVER = Long.MAX_VALUE;

    private final CommandContext context;
    private final ReplicatedLog log;
    private final @Nullable StreamWatch watch;

    private BlockedReaders.@Nullable Reader reader;
    private State state = State.BLOCKED;
    private ReplyPlan plan = new ReplyPlan();
    private long planIndex;
    private long planTerm;
    private long pinnedIndex = NEVER;
    private int heldBytes;
    private boolean awaitsRoom;
    private long pollNs = NEVER;

    /** When it stops waiting for a commit or a leader. */
    private long giveUpNs = NEVER;

    private StreamRead(final CommandContext context, final @Nullable StreamWatch watch) {
        this.context = context;
        this.watch = watch;
        log = context.log();
    }

    static Outcome integer(final long value, final CommandContext context) {
        return send(new ReplyPlan().add(replies -> replies.integer(value)), context);
    }

    /** Sends a reply that was planned in this call. */
    static Outcome send(final ReplyPlan plan, final CommandContext context) {
        return new StreamRead(context, null).start(plan);
    }

    static Outcome watch(final StreamWatch watch, final CommandContext context) {
        return new StreamRead(context, watch).start(watch.plan(context));
    }

    private Outcome start(final ReplyPlan first) {
        context.node().traffic().countRead();
        adopt(first);
        resume();
        return context.continueWith(this);
    }

    private void adopt(final ReplyPlan newPlan) {
        final int bytes = newPlan.bytes() + (watch == null ? 0 : watch.bytes());
        if (!context.node().readMemory().resize(heldBytes, bytes)) {
            context.replies()
                    .error("OOM too many reads of many streams are in progress; try again, or name fewer streams");
            end(State.OVER);
            return;
        }
        heldBytes = bytes;
        plan = newPlan;
        planIndex = log.lastIndex();
        planTerm = log.termAt(planIndex);
        pinnedIndex = plan.hasMessages() ? log.streams().neededFrom() : NEVER;
        giveUpNs = log.nowNs() + log.uncertainAfterNs();
        state = State.COMMITTING;
    }

    @Override
    public void resume() {
        pollNs = NEVER;
        unpark();
        State before;
        do {
            before = state;
            switch (state) {
                case COMMITTING -> awaitCommit();
                case BLOCKED -> awaitMessage();
                case WRITING -> write();
                case OVER, BROKEN -> {}
            }
        } while (state != before);
    }

    private void awaitCommit() {
        if (isPlanLost()) {
            if (watch == null) {
                giveUp();
            } else {
                watch.onLost();
                block();
            }
        } else if (log.commitIndex() >= planIndex) {
            giveUpNs = NEVER;
            if (watch != null && watch.onCommitted(plan, context)) {
                block();
            } else {
                state = State.WRITING;
            }
        } else if (log.nowNs() >= giveUpNs) {
            giveUp();
        }
    }

    private boolean isPlanLost() {
        return planIndex < log.baseIndex()
                || planIndex > log.lastIndex()
                || log.termAt(planIndex) != planTerm
                || pinnedIndex <= log.baseIndex();
    }

    private void block() {
        state = State.BLOCKED;
        pinnedIndex = NEVER;
    }

    private void awaitMessage() {
        if (watch == null) {
            throw Invariant.impossible("only XREAD blocks");
        }
        final boolean isReady = log.streams().isReady();
        if (isReady && watch.needsPlan(log.streams())) {
            adopt(watch.plan(context));
        } else if (watch.isTimeUp(context)) {
            context.replies().nullArray();
            end(State.OVER);
        } else if (log.leaderId() != 0) {
            giveUpNs = NEVER;
            if (reader == null) {
                reader = context.node().blockedReaders().newReader(watch.names(), null, context::wake);
            }
            reader.park(isReady ? watch.deadlineNs() : log.nowNs() + StreamChecks.POLL_NS);
        } else if (giveUpNs == NEVER) {
            giveUpNs = log.nowNs() + log.uncertainAfterNs();
        } else if (log.nowNs() >= giveUpNs) {
            giveUp();
        }
    }

    private void unpark() {
        if (reader != null) {
            reader.leave();
        }
    }

    private void write() {
        if (pinnedIndex <= log.baseIndex()) {
            end(State.BROKEN);
        } else if (!awaitsRoom) {
            if (plan.write(context)) {
                end(State.OVER);
                return;
            }
            awaitsRoom = context.output().room() == 0;
            pollNs = awaitsRoom ? NEVER : log.nowNs() + 1;
        }
    }

    private void giveUp() {
        if (log.isLeader()) {
            context.replies().error("NOLEADER this node could not confirm that it leads; try again");
        } else {
            context.replies().notLeader(log);
        }
        end(State.OVER);
    }

    private void end(final State last) {
        state = last;
        unpark();
        context.node().readMemory().resize(heldBytes, 0);
        heldBytes = 0;
    }

    @Override
    public void onClose() {
        end(State.OVER);
    }

    @Override
    public long deadlineNs() {
        final long timeoutNs = state == State.BLOCKED && watch != null ? watch.deadlineNs() : NEVER;
        return Math.min(timeoutNs, Math.min(pollNs, giveUpNs));
    }

    @Override
    public boolean isOver() {
        return state == State.OVER;
    }

    @Override
    public boolean isBlocked() {
        return state == State.BLOCKED;
    }

    @Override
    public boolean isParked() {
        return reader != null && reader.isParked();
    }

    /** One message can wake many readers, which must not all be served before the writers. */
    @Override
    public boolean hasNewEntries() {
        return reader != null && state == State.COMMITTING && log.commitIndex() >= planIndex;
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
    public boolean outlivesLeadership() {
        return true;
    }

    @Override
    public long pinnedIndex() {
        return pinnedIndex > log.baseIndex() ? pinnedIndex : NEVER;
    }

    @Override
    public void onRoom() {
        awaitsRoom = false;
    }
}
