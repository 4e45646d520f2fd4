package io.quorumlog.forward;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.ActiveCommand;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.Consensus;
import io.quorumlog.connection.LongReplies;
import io.quorumlog.connection.Origin;
import io.quorumlog.connection.PendingReplies;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.LongRequest;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Presence;
import io.quorumlog.request.RequestPart;
import io.quorumlog.transaction.Transactions;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides where one connection's stream requests run, and keeps them until they are answered. They run either all on this
 * node, as the leader of one term, or all through the channel, so none can overtake another.
 */
final class OriginConnection implements Origin {
    private static final String STOPPING =
            "UNCERTAIN this node is shutting down before the command was decided: it may or may not take effect";

    /**
     * A read counts as canceled if its client closes the sending side at least this long after sending it. A script
     * closes that side sooner, and still wants the messages.
     */
    private static final long CANCELS_AFTER_NS = TimeUnit.MILLISECONDS.toNanos(20);

    final CommandContext context;
    final KeptRequests requests;
    final PartHistory parts = new PartHistory();
    /** Null until the connection has sent something on the newest channel. */
    @Nullable
    OriginSession session;

    // Owned by the forwarder.
    boolean isQueuedToSend;
    boolean isQueuedToWake;
    long expiryTick;

    /** The number of the oldest request, from 0. */
    long answered;
    /** How many of the oldest requests go through the channel. */
    int forwarded;
    /** When the newest request with a long reply arrived. */
    long arrivedNs;

    int unblock = Unblock.NO;

    private final Forwarder forwarder;
    private final Consensus consensus;
    private final PendingReplies pending;
    /** How many of the kept requests have been consumed from the input. */
    private int taken;
    /** Whether the newest request is not yet consumed. */
    private boolean hasCurrent;
    /** The number of the newest request with IDMP. */
    private long lastIdmp = -1;
    /** The term in which this node last ran one of the requests itself. */
    private long term;

    /** Whether the newest request with a long reply is a read with BLOCK 0. */
    private boolean blocksForever;

    /** Whether the client has left while that request was waiting. */
    private boolean isCanceled;

    OriginConnection(final Forwarder forwarder, final KeptRequests.Budget budget, final CommandContext context) {
        this.forwarder = forwarder;
        this.context = context;
        consensus = context.consensus();
        pending = context.pending();
        requests = new KeptRequests(budget);
    }

    /** Keeps a request, and decides whether to forward it. Returns null if it is to run on this node now. */
    @Nullable
    Outcome admit(final Command command, final Request request, final Handler handler) {
        final boolean isLeader = consensus.isLeader();
        final boolean isSameTerm = isLeader && consensus.term() == term;
        if (!pending.isEmpty() && !mayPipeline(isLeader, isSameTerm)) {
            return Outcome.AFTER_EARLIER_REPLIES;
        }
        if (pending.isFull()) {
            return Outcome.AFTER_FREE_SLOT;
        }
        final Outcome wait = hasCurrent ? null : keep(command, request, handler);
        if (wait != null || isSameTerm) {
            return wait;
        }
        context.request().parts().restart();
        if (isLeader && !parts.has(answered + taken)) {
            term = consensus.term();
            context.request().onLeaderReached();
            return null;
        }
        if (command == Command.EXEC) {
            context.transaction().end();
        }
        hasCurrent = false;
        taken++;
        pending.addForwarded();
        forward(1);
        // The rest of a pipeline must not wait as long again.
        if (forwarded == 1 && consensus.nowNs() >= context.request().sharedDeadlineNs()) {
            failAll(notRun(forwarder.causeOfNoLeader()), Errors.UNCERTAIN);
        } else if (context.request().sharedDeadlineNs() != Long.MAX_VALUE) {
            forwarder.shortenWait(this);
        }
        return Outcome.TAKEN;
    }

    boolean hasCurrent() {
        return hasCurrent;
    }

    private boolean mayPipeline(final boolean isLeader, final boolean isSameTerm) {
        if (forwarded == 0) {
            return taken > 0 && isSameTerm;
        }
        // An outdated session is replaced only when it is idle.
        return !isLeader && !requests.lastIs(KeptRequests.LONG_REPLY) && (session == null || !session.isOutdated());
    }

    private @Nullable Outcome keep(final Command command, final Request request, final Handler handler) {
        if (taken == 0 && context.output().isOverfull()) {
            return Outcome.AFTER_OUTPUT_DRAINS;
        }
        if (command == Command.EXEC) {
            final Transactions.Outgoing transaction = forwarder.transactions.outgoing(context);
            if (transaction.hasWatches() && context.streams().isLoading()) {
                return Outcome.POLL_TABLE;
            }
            hasCurrent = requests.add(transaction, context.log().commitIndex());
        } else {
            final int restriction =
                    context.call().changeDenial(handler, request) == null ? 0 : KeptRequests.REPEAT_ONLY;
            hasCurrent = requests.add(
                    request, restriction | (command.is(CommandFlag.LONG_REPLY) ? flags(command, handler) : 0));
        }
        lastIdmp = hasCurrent && context.request().hasIdmp ? answered + taken : lastIdmp;
        return hasCurrent ? null : awaitMemory(command);
    }

    /**
     * Waits for memory to keep the request. During an outage, this wait counts toward the failover deadline, because
     * the connections of clients that have given up would otherwise pile up.
     */
    private Outcome awaitMemory(final Command command) {
        final long deadlineNs = Math.min(
                context.request().sharedDeadlineNs(),
                context.request().failoverDeadlineNs(context.request().arrivedNs()));
        if (!pending.isEmpty() || consensus.nowNs() < deadlineNs || !forwarder.isOutOfReach()) {
            return Outcome.POLL_SPACE;
        }
        if (command == Command.EXEC) {
            context.transaction().end();
        }
        context.replies().error(notRun(forwarder.causeOfNoLeader()));
        onGivenUp();
        return Outcome.TAKEN;
    }

    private int flags(final Command command, final Handler handler) {
        arrivedNs = context.request().arrivedNs();
        unblock = context.mayBlock() ? Unblock.NO : Unblock.WITH_NULL;
        final boolean blocks = !(handler instanceof LongRequest read) || read.untilNs(0) > 0;
        blocksForever = handler instanceof LongRequest attempts && attempts.untilNs(arrivedNs) == Long.MAX_VALUE;
        isCanceled = false;
        return KeptRequests.LONG_REPLY
                | (blocks ? KeptRequests.BLOCKS : 0)
                | (command == Command.XREADGROUP ? KeptRequests.GROUP_READ : 0);
    }

    @Override
    public void onTaken() {
        if (hasCurrent) {
            hasCurrent = false;
            taken++;
            onProgress();
        }
    }

    @Override
    public void onProgress() {
        if (taken > 0 && pending.isEmpty() && context.active() == null) {
            removeOldest(); // The request was answered directly, without PendingReplies.
        } else if (forwarded > 0) {
            forwarder.wantsToSend(this);
        }
    }

    @Override
    public void onPart(final RequestPart part) {
        parts.add(answered + taken - (hasCurrent ? 0 : 1), context.log().lastIndex() + 1, consensus.term(), part);
    }

    @Override
    public void onAnswered(final boolean isCommitted) {
        removeOldest();
        if (!isCommitted) {
            onGivenUp();
        }
    }

    private int removeOldest() {
        taken--;
        parts.onAnswered(answered++);
        return requests.removeFirst();
    }

    @Override
    public void forward(final int count) {
        if (forwarded == 0) {
            forwarder.onBusy(this);
        }
        forwarded += count;
        forwarder.wantsToSend(this);
    }

    /** Removes the oldest forwarded request, and returns its length. The caller writes its reply. */
    int beginReply() {
        pending.removeForwarded(context);
        forwarder.wake(this);
        if (--forwarded == 0) {
            forwarder.onIdle();
        }
        return removeOldest();
    }

    /** Whether the newest forwarded request is a blocked XREADGROUP that must not be sent, because nobody would get its messages. */
    boolean withholdsNewest() {
        return isCanceled && forwarded == taken && isNewestBlockedGroupRead() && !parts.has(answered + forwarded - 1);
    }

    private boolean isNewestBlockedGroupRead() {
        return requests.lastIs(KeptRequests.GROUP_READ) && requests.lastIs(KeptRequests.BLOCKS);
    }

    /**
     * Answers a withheld XREADGROUP once it is the only forwarded request, and returns whether it did. The channel must
     * be open.
     */
    boolean endIfCanceled() {
        final boolean ends = forwarded == 1
                && withholdsNewest()
                && (session == null || session.sentRequests() == 0)
                && pending.longReplies() == null;
        if (ends) {
            final boolean quits = quitsAtNull();
            beginReply();
            if (quits) {
                quitWithoutReply();
            } else {
                context.replies().nullArray();
            }
        }
        return ends;
    }

    /**
     * Whether sending must wait or stop, because an unsent request has IDMP, and its client may have left while this
     * node was stalled.
     */
    boolean withholdsAfterStall() {
        if (lastIdmp < answered + (session == null ? 0 : session.sentRequests()) || pending.longReplies() != null) {
            return false;
        }
        final Presence presence = context.output().presence();
        if (presence == Presence.GONE) {
            failAll(Presence.REFUSAL, Errors.UNCERTAIN);
            context.closing().quit();
        }
        return presence != Presence.PRESENT;
    }

    /** Whether the oldest request gets a disconnect in place of a reply without messages. */
    boolean quitsAtNull() {
        return context.closing().isDraining() && blocksForever && taken == 1 && isNewestBlockedGroupRead();
    }

    /**
     * Closes the connection and drops its pending replies. Otherwise the client would take the reply to a later MULTI
     * for the missing one.
     */
    void quitWithoutReply() {
        pending.release();
        context.closing().quit();
    }

    /**
     * Answers all forwarded requests with an error, because their outcome can't be learned in time.
     *
     * @param cause a clause such as "the leader can't commit"
     */
    void giveUp(final String cause) {
        if (failAll(notRun(cause), "UNCERTAIN " + cause + "; the command may or may not have taken effect")) {
            onGivenUp();
        }
    }

    private static String notRun(final String cause) {
        return "NOLEADER " + cause + "; the command did not run, so try again";
    }

    @Override
    public void abandon() {
        final LongReplies writing = pending.longReplies();
        if (requests.isEmpty() || (writing != null && writing.first().isMidReply())) {
            return;
        }
        if (forwarded == 0 && taken > 0 && pending.size() > 0) {
            pending.forwardAll(this);
        }
        failAll(STOPPING, STOPPING);
        final ActiveCommand active = context.active();
        if (active != null) {
            active.onClose();
        }
        if (!requests.isEmpty() && parts.has(answered)) {
            context.replies().error(STOPPING);
        }
    }

    /**
     * Fails all forwarded requests, and returns whether it failed any. Those that may have run get {@code uncertain},
     * and the others {@code error}.
     */
    boolean failAll(final String error, final String uncertain) {
        int sent = session == null ? 0 : session.sentRequests();
        forwarder.endSession(this);
        // During a long reply, nothing is sent and nothing can be written.
        if (forwarded == 0 || pending.longReplies() != null) {
            return false;
        }
        for (; forwarded > 0; sent--) {
            final boolean mayHaveRun = sent > 0 || parts.has(answered);
            // Frameworks may stop a consumer permanently after an error, but they reconnect.
            final boolean isSilent = context.profile().isLibrary()
                    && taken == 1
                    && pending.size() == 1
                    && error.startsWith("NOLEADER")
                    && (KeptRequests.flagsAt(requests.bytes, 0) & KeptRequests.GROUP_READ) != 0;
            beginReply();
            if (isSilent) {
                context.closing().quit();
            } else {
                context.replies().error(mayHaveRun ? uncertain : error);
            }
        }
        return true;
    }

    /** Disconnects a Redis library after its replies, because it tries another node only after a disconnect. */
    private void onGivenUp() {
        context.request().onWaitExpired();
        if (context.profile().isLibrary()) {
            context.closing().leave();
        }
    }

    @Override
    public boolean hasRequests() {
        return taken > 0;
    }

    @Override
    public boolean isForwarding() {
        return forwarded > 0;
    }

    @Override
    public boolean isBlocked() {
        return forwarded > 0 && requests.lastIs(KeptRequests.BLOCKS) && unblock == Unblock.NO;
    }

    @Override
    public boolean unblock(final boolean withError) {
        final boolean wasBlocked = isBlocked();
        isCanceled |= unblock == Unblock.NO && !context.mayBlock() && consensus.nowNs() - arrivedNs >= CANCELS_AFTER_NS;
        unblock = withError ? Unblock.WITH_ERROR : Unblock.WITH_NULL;
        forwarder.wantsToSend(this);
        return wasBlocked;
    }

    @Override
    public long pinnedIndex() {
        return parts.pinnedIndex() <= context.log().baseIndex() ? Long.MAX_VALUE : parts.pinnedIndex();
    }

    @Override
    public void close() {
        forwarder.endSession(this);
        if (forwarded > 0) {
            forwarder.onIdle();
        }
        forwarded = 0;
        requests.clear();
    }
}
