package io.quorumlog.connection.reply;

import static io.quorumlog.connection.ConnectionCall.NO_MEMORY_FOR_DELIVERY;
import static io.quorumlog.request.LongRequest.EMPTY;

import io.quorumlog.auth.AuditKind;
import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.command.StreamRule;
import io.quorumlog.connection.Admission;
import io.quorumlog.connection.BlockedReaders;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.Prefetch;
import io.quorumlog.request.Errors;
import io.quorumlog.request.LongRequest;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Result;
import io.quorumlog.request.StreamAccess;
import io.quorumlog.request.Wait;
import io.quorumlog.stream.index.RequestCache;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link LongRequest}, such as a read or a claim, until its reply is decided. The request is parked between its
 * attempts, because an attempt may append, and only a reader that {@link BlockedReaders} wakes may do that: it runs
 * before the iteration's entries are sent.
 *
 * <p>XREAD runs on any member, and blocks only after a committed state has had no messages. XREADGROUP needs the
 * leader. Unless it is forwarded, a leader change ends it. Frameworks may stop a consumer permanently after an error,
 * but they reconnect, so a library's connection is closed when another member leads.
 */
public final class BlockingRead extends FreshReply {

    private final LongRequest attempts;
    private final boolean isGroup;
    private final Command command;
    private final boolean blocksForever;
    private long untilNs;
    private long term;
    private boolean hasChangedParts;
    private BlockedReaders.@Nullable Reader reader;
    private @Nullable RequestCache cache;
    private @Nullable List<StreamRule> checkedRights;
    private boolean mayPark;
    private boolean isEmpty;
    private boolean hasBlocked;

    /** Whether the request must be forwarded or failed, as soon as the connection's earlier replies are written. */
    private boolean isLeaving;

    private long electionStartNs = NEVER;
    /** What the request waits for while it is parked. */
    private Wait parkedFor = Wait.CLIENT;

    private final Runnable retry = this::retry;

    BlockingRead(final LongRequest attempts, final CommandContext context) {
        super(context);
        this.attempts = attempts;
        command = attempts.command();
        isGroup = command.is(CommandFlag.LEADER_ONLY);
        mayPark = isGroup;
        untilNs = attempts.untilNs(context.request().arrivedNs());
        blocksForever = untilNs == NEVER;
        checkedRights = context.auth().rights();
        term = consensus.term();
    }

    Outcome start() {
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
        final String denial = attempts.partial() == null ? denial() : null;
        if (denial != null) {
            context.audit(AuditKind.REFUSAL, denial);
            result.error(denial);
        } else if (!context.streams().isReady()) {
            result.outcome(Admission.awaitTable(context));
        } else if (isGroup && context.appendPlace().mustWait()) {
            result.outcome(Outcome.AFTER_APPENDS_RESUME);
        } else {
            poll(result);
        }
        context.proposer().expectReply(0);
        isEmpty = EMPTY.equals(result.value());
        final boolean isRetry = result.outcome() != Outcome.TAKEN;
        context.appendPlace().onAttempt(result.outcome(), retry);
        parkedFor = isRetry ? result.outcome().waitsFor() : Wait.CLIENT;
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
            park(consensus.nowNs() + retryAfterNs(result.outcome()));
        } else if (waits) {
            hasBlocked = true;
            hasChangedParts = false;
            park(untilNs);
            if (isGroup && isParked()) {
                reader().wakeWhenDue(attempts);
            }
        } else {
            answer(result);
        }
    }

    private long retryAfterNs(final Outcome outcome) {
        if (outcome == Outcome.AFTER_APPENDS_RESUME) {
            return consensus.electionTimeoutNs(); // The append queue wakes it sooner, unless the disk is full.
        }
        return outcome == Outcome.YIELD ? 1 : Outcome.POLL_NS;
    }

    private void retry() {
        attempt();
        context.wake();
    }

    /** The error if the user's role or rights no longer allow the request; otherwise null. */
    private @Nullable String denial() {
        final List<StreamRule> rights = context.auth().rights();
        if (rights == null) {
            return isGroup ? context.auth().refusal(command, 1) : null;
        }
        if (rights.equals(checkedRights)) {
            return null;
        }
        final StreamAccess access = context.node().access.of(rights, command);
        attempts.names().forEach(name -> access.require(command.right(), name));
        checkedRights = access.denial() == null ? rights : null;
        return access.denial();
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
        return (command == Command.XREADGROUP || blocksForever)
                && context.profile().isLibrary();
    }

    @Override
    void giveUp() {
        if (closesOnFailover()) {
            cancel();
            context.closing().quit();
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

    /**
     * Whether the request waits for a message. That includes a woken group read that has taken nothing yet, because it
     * waits for the disk or the table.
     */
    private boolean awaitsMessage() {
        return isParked() && (isEmpty || (isGroup && hasBlocked && attempts.partial() == null));
    }

    private boolean isTimeUp() {
        return !context.mayBlock() || consensus.nowNs() >= untilNs;
    }

    /** While the node shuts down, ends a read with BLOCK 0 by a disconnect instead of a null reply. Returns whether it did. */
    private boolean quitIfDraining() {
        if (!blocksForever || !context.closing().isDraining()) {
            return false;
        }
        cancel();
        context.closing().quit();
        return true;
    }

    private void answer(final Result result) {
        if (EMPTY.equals(result.value()) && quitIfDraining()) {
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
            adopt(result.toPlan(context.call()), attempts.bytes());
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

    /** Parks the request until its streams or the leader change. If no leader can serve it, it waits only for an election. */
    private void park(final long deadlineNs) {
        final boolean isServed = isGroup ? consensus.isLeader() : consensus.leaderId() != 0;
        parkedFor = isServed ? parkedFor : Wait.LEADER;
        electionStartNs = isServed ? NEVER : Math.min(electionStartNs, consensus.nowNs());
        final long electionDeadlineNs = isServed ? NEVER : context.request().failoverDeadlineNs(electionStartNs);
        if (!isServed && (consensus.reachableLeaderId() != 0 || consensus.nowNs() >= electionDeadlineNs)) {
            if (consensus.nowNs() >= electionDeadlineNs) {
                context.request().onWaitExpired();
            }
            unpark();
            isLeaving = true;
            return;
        }
        reader().park(Math.min(deadlineNs, electionDeadlineNs));
    }

    private BlockedReaders.Reader reader() {
        if (reader == null) {
            reader = context.node().blockedReaders().newReader(attempts.names(), attempts.group(), retry);
        }
        return reader;
    }

    private void unpark() {
        context.appendPlace().leave();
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
                fail(
                        hasChangedParts
                                ? Errors.UNCERTAIN
                                : isGroup ? context.node().notLeader() : context.staleReadError());
            }
        }
    }

    /**
     * Ends the wait. The client is probably gone or has lost its permission, so its group must deliver no further
     * message to it.
     */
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
    public Wait waitsFor() {
        return isParked() ? parkedFor : super.waitsFor();
    }

    @Override
    public boolean isParked() {
        return reader != null && reader.isParked();
    }

    /**
     * Puts a woken reader into the {@code TailSweep}, because one message can wake many readers, and producers must not
     * wait for all of them.
     */
    @Override
    public boolean hasNewEntries() {
        return reader != null && awaitsCommit() && isPlanCommitted();
    }

    @Override
    public boolean outlivesLeadership() {
        return !isGroup;
    }
}
