package io.quorumlog.connection.reply;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.connection.BlockedReaders;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.Prefetch;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Replies;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.stream.index.RequestCache;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A read or claim that may take several iterations, until its reply is decided.
 * It repeats an attempt, and is parked in between, because only a reader
 * that {@link BlockedReaders} wakes may append.
 *
 * <p>XREAD runs on any member, and blocks only after a committed state has had no messages. XREADGROUP needs the leader.
 * Unless it is forwarded, a leader change ends it. Frameworks may stop a consumer for good after an error, but they
 * reconnect, so a library's connection is closed when another member leads.
 */
public final class BlockingRead extends FreshReply {
    public static final CommandError NO_MEMORY_FOR_DELIVERY = CommandError.limit(
            Errors.REDIS_OOM + "too many long replies are in progress; try again, or ask for fewer messages");

    /** An attempt's result when there are no messages. */
    public static final Result.Reply EMPTY = Replies::nullArray;

    /** One request's attempts. {@link #poll} needs a table that is ready, and returns a reply, {@link #EMPTY} or a retry. */
    public interface Attempts extends Result.Blocking {
        Command command();

        /** The streams that wake it. */
        default List<UnsafeBuffer> names() {
            return List.of();
        }

        /** How long after an attempt without messages one may be due, although its streams do not change. */
        default long dueInMs() {
            return Long.MAX_VALUE;
        }

        /** Null unless it waits for the messages of a group. Equal for readers that take the same messages. */
        default byte @Nullable [] group() {
            return null;
        }

        /** What it has planned so far, while it runs in parts; otherwise null. */
        default @Nullable ReplyPlan partial() {
            return null;
        }

        /** An estimate of its heap while it is parked. */
        int bytes();

        /** When it stops waiting for a message. */
        default long untilNs(final long arrivedNs) {
            return arrivedNs;
        }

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
    private final boolean blocksForever;
    private long untilNs;
    private long term;
    private boolean hasChangedParts;
    private BlockedReaders.@Nullable Reader reader;
    private @Nullable RequestCache cache;
    private boolean mayPark;
    private boolean isEmpty;
    private boolean hasBlocked;

    /** This node does not lead, and the connection's earlier replies are not written yet. */
    private boolean isLeaving;

    private long electionStartNs = NEVER;

    private BlockingRead(final Attempts attempts, final CommandContext context) {
        super(context);
        this.attempts = attempts;
        command = attempts.command();
        isGroup = command.is(CommandFlag.LEADER_ONLY);
        mayPark = isGroup;
        untilNs = attempts.untilNs(context.arrivedNs());
        blocksForever = untilNs == NEVER;
        term = consensus.term();
    }

    private Outcome start() {
        if (!hold(attempts.bytes())) {
            return context.fail(isGroup ? NO_MEMORY_FOR_DELIVERY.text() : NO_MEMORY);
        }
        if (!isGroup || command == Command.XREADGROUP) {
            context.node().traffic().countRead();
        }
        attempt();
        super.resume();
        return context.continueWith(this);
    }

    private void attempt() {
        isEmpty = false;
        final boolean isKept = isGroup && context.origin() != null;
        if ((attempts.partial() != null || isKept) && !leadsSameTerm()) {
            unpark();
            isLeaving = true;
            return;
        }
        term = consensus.term();
        if (isGroup && !consensus.isLeader()) {
            park(NEVER);
            return;
        }
        final Result result = context.node().newResult();
        // The user's role may have been lowered meanwhile.
        final String denial =
                isGroup && attempts.partial() == null ? context.auth().refusal(command, 1) : null;
        if (denial != null) {
            result.error(denial);
        } else if (context.streams().isReady()) {
            poll(result);
        } else {
            result.outcome(Outcome.POLL);
        }
        context.proposer().expectReply(0);
        isEmpty = result.value() == EMPTY;
        final boolean isRetry = result.outcome() != Outcome.TAKEN;
        pin(attempts.partial());
        take(attempts.bytes());
        hasChangedParts |= isRetry && result.changes() > 0 && !isKept;
        final boolean waits = isEmpty && mayPark && !isTimeUp();
        if (isRetry || waits) {
            ReplyStage.endBatch(command, result, context);
        }
        if (!isGroup && mayPark && (isEmpty || isRetry) && isTimeUp()) {
            if (!quitIfDraining()) {
                context.replies().nullArray();
                cancel();
            }
        } else if (isRetry && context.diskWait().isWaiting() && consensus.isLeader()) {
            reader().parkFor(context.diskWait(), result.changes() == 0);
        } else if (isRetry) {
            park(consensus.nowNs() + (result.outcome() == Outcome.YIELD ? 1 : Outcome.POLL_NS));
        } else if (waits) {
            hasBlocked = true;
            hasChangedParts = false;
            park(Math.min(
                    untilNs,
                    attempts.dueInMs() == Long.MAX_VALUE
                            ? NEVER
                            : consensus.nowNs() + TimeUnit.MILLISECONDS.toNanos(attempts.dueInMs())));
        } else {
            answer(result);
        }
    }

    private void poll(final Result result) {
        context.streams().reader().serve(cache, null);
        Prefetch.poll(attempts, result, context);

        context.streams().reader().serve(null, null);
        if (result.outcome() == Outcome.TAKEN || result.changes() > 0) {
            releaseCache();
        }
        if (cache == null && result.outcome() == Outcome.AFTER_DISK_READ) {
            cache = context.node().newRequestCache();
        }
    }

    private void releaseCache() {
        if (cache != null) {
            cache.release();
            cache = null;
        }
    }

    private boolean leadsSameTerm() {
        return consensus.isLeader() && consensus.term() == term;
    }

    private boolean closesOnFailover() {
        return (command == Command.XREADGROUP || blocksForever) && context.isLibrary();
    }

    @Override
    void giveUp() {
        if (closesOnFailover()) {
            cancel();
            context.quit();
        } else {
            super.giveUp();
        }
    }

    @Override
    public boolean unblock(final @Nullable String error) {
        if (!awaitsMessage() || (isGroup && !leadsSameTerm())) {
            return false;
        }
        untilNs = consensus.nowNs();
        final Result result = context.node().newResult();
        answer(error == null ? result.reply(EMPTY) : result.error(error));
        context.wake();
        return true;
    }

    /** Also after it was woken, as long as it has taken nothing because it waits for the disk or the table. */
    private boolean awaitsMessage() {
        return isParked() && (isEmpty || (isGroup && hasBlocked && attempts.partial() == null));
    }

    private boolean isTimeUp() {
        return !context.mayBlock() || consensus.nowNs() >= untilNs;
    }

    /** Returns whether it has ended the connection in place of a reply without messages. */
    private boolean quitIfDraining() {
        if (!blocksForever || !context.isDraining()) {
            return false;
        }
        cancel();
        context.quit();
        return true;
    }

    private void answer(final Result result) {
        if (result.value() == EMPTY && quitIfDraining()) {
            ReplyStage.endBatch(command, result, context);
            return;
        }
        if (isGroup) {
            cancel();
            final boolean isSent = ReplyStage.sendToOrigin(result, context);
            ReplyStage.endBatch(command, result, context);
            if (!isSent) {
                ReplyStage.sendPlan(hasChangedParts ? result.changes(2) : result, closesOnFailover(), context);
            }
        } else {
            unpark();
            electionStartNs = NEVER;
            adopt(result.toPlan(context), attempts.bytes());
        }
    }

    @Override
    void onDecided(final boolean isCommitted) {
        attempts.onDecided(isCommitted);
        mayPark |= isCommitted;
        if (isCommitted && (!isEmpty || isTimeUp())) {
            if (!isEmpty || !quitIfDraining()) {
                startWriting();
            }
        } else {

            attempt();
        }
    }

    /** Waits for a change of its streams or of the leader. Without a leader that serves it, it waits only for an election. */
    private void park(final long deadlineNs) {
        final boolean isServed = isGroup ? consensus.isLeader() : consensus.leaderId() != 0;
        electionStartNs = isServed ? NEVER : Math.min(electionStartNs, consensus.nowNs());
        final long electionDeadlineNs = isServed ? NEVER : context.failoverDeadlineNs(electionStartNs);
        if (!isServed && (consensus.reachableLeaderId() != 0 || consensus.nowNs() >= electionDeadlineNs)) {
            if (consensus.nowNs() >= electionDeadlineNs) {
                context.onWaitExpired();
            }
            unpark();
            isLeaving = true;
            return;
        }
        reader().park(Math.min(deadlineNs, electionDeadlineNs));
    }

    private BlockedReaders.Reader reader() {
        if (reader == null) {
            reader = context.node().blockedReaders().newReader(attempts.names(), attempts.group(), () -> {
                attempt();
                context.wake();
            });
        }
        return reader;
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
            if (isGroup && context.forwardActive()) {
                cancel();
            } else if (closesOnFailover()) {
                end(State.BROKEN);
            } else {
                fail(hasChangedParts ? Errors.UNCERTAIN : context.node().notLeader());
            }
        }
    }

    /** The client is probably gone, or has lost its permission, so its group gives it no further message. */
    @Override
    public void onBlockingEnded() {
        if (isParked() && !isGroup) {
            attempt();
        } else if (awaitsMessage() && leadsSameTerm()) {
            answer(context.node().newResult().reply(EMPTY));
        }
    }

    @Override
    public void end(final State last) {
        super.end(last);
        context.diskWait().cancel();
        releaseCache();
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
