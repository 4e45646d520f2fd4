package io.quorumlog.command.reply;

import io.quorumlog.codec.command.Command;
import io.quorumlog.command.BlockedReaders;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.CommandError;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.Replies;
import io.quorumlog.command.Result;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * XREAD and XREADGROUP, until their reply is decided. It repeats an attempt, and is parked in between, because only a reader
 * that {@link BlockedReaders} wakes may append.
 *
 * <p>XREAD runs on any member, and blocks only after a committed state has had no messages. XREADGROUP needs the leader.
 * Frameworks may stop a consumer for good after an error, but they reconnect, so a library's connection is closed when
 * another member leads.
 */
public final class BlockingRead extends FreshReply {
    public static final CommandError NO_MEMORY_FOR_DELIVERY =
            CommandError.limit("OOM too many long replies are in progress; try again, or ask for fewer messages");

    /** An attempt's result when there are no messages. */
    public static final Result.Reply EMPTY = Replies::nullArray;

    /** One request's attempts. {@link #poll} needs a table that is ready, and returns a reply, {@link #EMPTY} or a retry. */
    public interface Attempts extends Result.Blocking {
        List<UnsafeBuffer> names();

        /** Null for XREAD. */
        byte @Nullable [] group();

        /** An estimate of its heap while it is parked. */
        int bytes();

        /** When it stops waiting for a message. */
        long untilNs(long arrivedNs);

        /** The state that the last attempt saw is committed, or else replaced. */
        default void onDecided(final boolean isCommitted) {}

        @Override
        default Outcome block(final CommandContext context) {
            return new BlockingRead(this, context).start();
        }
    }

    private final Attempts attempts;
    private final boolean isGroup;
    private final Command command;
    private final long untilNs;
    private BlockedReaders.@Nullable Reader reader;
    private boolean mayPark;
    private boolean isEmpty;

    /** This node does not lead, and the connection's earlier replies are not written yet. */
    private boolean isLeaving;

    private long electionDeadlineNs = NEVER;

    private BlockingRead(final Attempts attempts, final CommandContext context) {
        super(context);
        this.attempts = attempts;
        isGroup = attempts.group() != null;
        command = isGroup ? Command.XREADGROUP : Command.XREAD;
        mayPark = isGroup;
        untilNs = attempts.untilNs(context.arrivedNs());
    }

    private Outcome start() {
        if (!hold(attempts.bytes())) {
            return context.fail(isGroup ? NO_MEMORY_FOR_DELIVERY.text() : NO_MEMORY);
        }
        context.node().traffic().countRead();
        context.continueWith(this);
        attempt();
        super.resume();
        return Outcome.TAKEN;
    }

    private void attempt() {
        isEmpty = false;
        if (isGroup && !consensus.isLeader()) {
            park(NEVER);
            return;
        }
        final Result result = context.node().newResult();
        // The user's role may have been lowered meanwhile.
        final String denial = isGroup ? context.auth().refusal(command, 1) : null;
        if (denial != null) {
            result.error(denial);
        } else if (context.streams().isReady()) {
            attempts.poll(result);
        } else {
            result.outcome(Outcome.POLL);
        }
        ReplyStage.endBatch(command, result, context);
        isEmpty = result.value() == EMPTY;
        final boolean isRetry = result.outcome() != Outcome.TAKEN;
        if (!isGroup && mayPark && (isEmpty || isRetry) && isTimeUp()) {
            context.replies().nullArray();
            cancel();
        } else if (isRetry) {
            park(consensus.nowNs() + (result.outcome() == Outcome.YIELD ? 1 : Outcome.POLL_NS));
        } else if (isEmpty && mayPark && !isTimeUp()) {
            park(untilNs);
        } else {
            answer(result);
        }
    }

    private boolean isTimeUp() {
        return !context.mayBlock() || consensus.nowNs() >= untilNs;
    }

    private void answer(final Result result) {
        if (isGroup) {
            cancel();
            ReplyStage.sendPlan(result, context.isLibrary(), context);
        } else {
            unpark();
            electionDeadlineNs = NEVER;
            adopt(result.toPlan(context), attempts.bytes());
        }
    }

    @Override
    void onDecided(final boolean isCommitted) {
        attempts.onDecided(isCommitted);
        mayPark |= isCommitted;
        if (isCommitted && (!isEmpty || isTimeUp())) {
            startWriting();
        } else {
            releaseFiles();
            attempt();
        }
    }

    /** Waits for a change of its streams or of the leader. Without a leader that serves it, it waits only for an election. */
    private void park(final long deadlineNs) {
        final boolean isServed = isGroup ? consensus.isLeader() : consensus.leaderId() != 0;
        electionDeadlineNs =
                isServed ? NEVER : Math.min(electionDeadlineNs, consensus.nowNs() + consensus.uncertainAfterNs());
        if (!isServed && (consensus.reachableLeaderId() != 0 || consensus.nowNs() >= electionDeadlineNs)) {
            unpark();
            isLeaving = true;
            return;
        }
        if (reader == null) {
            reader = context.node().blockedReaders().newReader(attempts.names(), attempts.group(), () -> {
                attempt();
                context.wake();
            });
        }
        reader.park(Math.min(deadlineNs, electionDeadlineNs));
    }

    private void unpark() {
        if (reader != null) {
            reader.leave();
        }
    }

    @Override
    public void resume() {
        super.resume();
        if (isLeaving && isWaiting() && context.pending().isEmpty()) {
            if (isGroup && context.isLibrary()) {
                end(State.BROKEN);
            } else {
                fail(context.node().notLeader());
            }
        }
    }

    /** The client is probably gone, or has lost its permission, so its group gives it no further message. */
    @Override
    public void onBlockingEnded() {
        if (isParked() && !isGroup) {
            attempt();
        } else if (isParked() && isEmpty && consensus.isLeader()) {
            answer(context.node().newResult().reply(EMPTY));
        }
    }

    @Override
    public void end(final State last) {
        super.end(last);
        unpark();
    }

    @Override
    public boolean isBlocked() {
        return isParked();
    }

    @Override
    public boolean isParked() {
        return reader != null && reader.isParked();
    }

    /** One message can wake many readers, which must not all be served before the writers. */
    @Override
    public boolean hasNewEntries() {
        return reader != null && awaitsCommit() && isPlanCommitted();
    }

    @Override
    public boolean outlivesLeadership() {
        return !isGroup;
    }
}
