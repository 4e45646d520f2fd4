package io.quorumlog.command.stream;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.ActiveCommand;
import io.quorumlog.command.BlockedReaders;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.ReplicatedLog;
import io.quorumlog.command.Replies;
import io.quorumlog.command.stream.reply.DeliveryReply;
import io.quorumlog.command.stream.reply.ReplyPlan;
import org.jspecify.annotations.Nullable;

/**
 * XREADGROUP, until its reply is planned. It is pipelined, so an XACK before it shares its commit. Whatever it waits for, it
 * is parked, because only a reader that {@link BlockedReaders} wakes may append.
 *
 * <p>Frameworks may stop a consumer for good after an error, but they reconnect. So a library's connection is closed when
 * another member leads.
 */
public final class GroupRead implements ActiveCommand {
    private enum State {
        PARKED,
        /** This node does not lead, and the connection's earlier replies are not written yet. */
        LEAVING,
        OVER,
        /** The connection is to be closed. */
        BROKEN
    }

    private static final long NEVER = Long.MAX_VALUE;

    private final CommandContext context;
    private final ReplicatedLog log;
    private final GroupPoll poll;
    private final long untilNs;
    private BlockedReaders.@Nullable Reader reader;
    private State state = State.PARKED;
    private boolean awaitsMessage;
    private int heldBytes;

    /** When it stops waiting for an election. */
    private long giveUpNs = NEVER;

    private GroupRead(final GroupPoll poll, final CommandContext context) {
        this.context = context;
        this.poll = poll;
        log = context.log();
        untilNs = poll.arguments.untilNs(context.arrivedNs());
    }

    public static Outcome xreadgroup(final Request request, final CommandContext context) {
        final GroupPoll poll = new GroupPoll(context);
        final String error = poll.parse(request);
        if (error != null) {
            return context.fail(error);
        }
        if (context.pending().isFull()) {
            return Outcome.AFTER_FREE_SLOT;
        }
        final boolean awaitsElection = context.log().reachableLeaderId() == 0 && context.isLibrary();
        final Outcome refusal = awaitsElection ? null : StreamChecks.search(request, context);
        if (refusal != null) {
            return refusal;
        }
        final GroupRead read = new GroupRead(poll, context);
        if (!context.node().readMemory().resize(0, poll.bytes())) {
            return context.fail(GroupChecks.NO_MEMORY);
        }
        read.heldBytes = poll.bytes();
        context.node().traffic().countRead();
        context.continueWith(read);
        read.attempt();
        return Outcome.TAKEN;
    }

    private void attempt() {
        awaitsMessage = false;
        if (!log.isLeader()) {
            awaitElection();
            return;
        }
        giveUpNs = NEVER;
        final String denial = context.auth().refusal(Command.XREADGROUP, 1);
        if (denial != null) {
            answer(ReplyPlan.error(denial), poll.changes);
            return;
        }
        switch (log.streams().isReady() ? poll.run() : GroupPoll.Result.HELD_UP) {
            case ANSWERED -> answer(poll.plan, poll.changes);
            case EMPTY -> awaitMessage();
            case SEEKING -> park(log.nowNs() + 1);
            case HELD_UP -> park(log.nowNs() + StreamChecks.POLL_NS);
        }
    }

    private void awaitMessage() {
        if (context.mayBlock() && log.nowNs() < untilNs) {
            awaitsMessage = true;
            park(untilNs);
        } else {
            answer(poll.plan, poll.changes);
        }
    }

    private void awaitElection() {
        giveUpNs = Math.min(giveUpNs, log.nowNs() + log.uncertainAfterNs());
        if (log.reachableLeaderId() == 0 && log.nowNs() < giveUpNs) {
            park(giveUpNs);
        } else {
            end(State.LEAVING);
        }
    }

    private void park(final long deadlineNs) {
        if (reader == null) {
            reader = context.node().blockedReaders().newReader(poll.names(), poll.group(), () -> {
                attempt();
                context.wake();
            });
        }
        reader.park(deadlineNs);
    }

    private void answer(final ReplyPlan plan, final int changes) {
        end(State.OVER);
        DeliveryReply.send(plan, changes, context.isLibrary(), context);
    }

    /** The client is probably gone, or has lost its permission, so it gets no further message. */
    @Override
    public void onBlockingEnded() {
        if (state == State.PARKED && awaitsMessage && log.isLeader()) {
            answer(new ReplyPlan().add(Replies::nullArray), 0);
        }
    }

    @Override
    public void resume() {
        if (state != State.LEAVING || !context.pending().isEmpty()) {
            return;
        }
        state = context.isLibrary() ? State.BROKEN : State.OVER;
        if (state == State.OVER) {
            context.replies().notLeader(log);
        }
    }

    private void end(final State next) {
        state = next;
        if (reader != null) {
            reader.leave();
        }
        context.node().readMemory().resize(heldBytes, 0);
        heldBytes = 0;
    }

    @Override
    public void onClose() {
        end(State.OVER);
    }

    @Override
    public boolean isOver() {
        return state == State.OVER;
    }

    @Override
    public boolean isBlocked() {
        return state == State.PARKED;
    }

    @Override
    public boolean isParked() {
        return state == State.PARKED;
    }

    @Override
    public boolean isBroken() {
        return state == State.BROKEN;
    }
}
