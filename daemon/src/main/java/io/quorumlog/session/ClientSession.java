package io.quorumlog.session;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.AuthState;
import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.codec.command.StreamRule;
import io.quorumlog.codec.server.Request;
import io.quorumlog.codec.server.RequestParser;
import io.quorumlog.command.compat.Subscriptions;
import io.quorumlog.connection.ActiveCommand;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.PendingReplies;
import io.quorumlog.connection.RemoteClient;
import io.quorumlog.connection.ResumableReply;
import io.quorumlog.connection.reply.BlockingRead;
import io.quorumlog.log.DiskWait;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.ReplyOutput;
import io.quorumlog.request.RequestLimits;
import io.quorumlog.request.Wait;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * One client connection's protocol state: it parses requests, dispatches them, applies back-pressure, and keeps replies in
 * request order. One thread. Pipelined appends and plain XADDs do not allocate, but most other commands do.
 *
 * <p>A request that can't run yet stays unconsumed, and the connection offers it again when {@link #wantsInput()}. So waiting
 * requests stay in socket buffers and in the client's memory, not in the node's.
 *
 * <p>How a connection drives it:
 * <ul>
 *   <li>bytes arrived, or the session is ready ({@link ReplyOutput#onSessionReady}): offer all unconsumed bytes to
 *       {@link #onInput}, and repeat while something is consumed;
 *   <li>read the socket only while {@link #wantsInput()} and the buffer has room; the buffer must be able to grow to
 *       {@link #bytesNeeded()};
 *   <li>the output has drained: {@link #onProgress}, then offer the unconsumed bytes;
 *   <li>end of stream: offer all bytes, call {@link #onEndOfInput}, and continue as before;
 *   <li>after each of these: if {@link #isFinished()}, write the queued output and close.
 * </ul>
 */
public final class ClientSession {
    private final Sessions sessions;
    private final CommandContext context;
    private final PendingReplies pending;
    private final ReplyOutput output;
    private final int maxEntryBytes;
    private final RequestParser parser;
    private final LongText text;
    private final Runnable resumeNow;

    /** Of the last request. Unless it was taken, that request is the first unconsumed one. */
    private Outcome outcome = Outcome.TAKEN;

    private boolean isEchoing; // a long text passes through as it arrives
    private boolean needsMore; // the unconsumed bytes are less than a request
    private boolean inputExhausted = true; // the unconsumed bytes hold no whole request
    private boolean inputEnded;
    private long consumedTotal;
    private boolean isClosed;
    private boolean isHttp;
    private boolean isSubscriber;
    private boolean isLibrary;
    private DrainStage drain = DrainStage.SERVING;
    private boolean leavesWhenRedirected;
    private String lateError; // the reply to a consumed request, due when all earlier ones are answered

    /** The requests that were consumed, whether they are answered or not. */
    private long takenTotal;

    final ReplyWatchdog.Stall stall = new ReplyWatchdog.Stall();
    boolean isInSweep; // owned by TailSweep
    int waitingSlot = Sessions.NOT_WAITING; // owned by Sessions

    ClientSession(final Sessions sessions, final CommandContext context, final int maxEntryBytes) {
        this.sessions = sessions;
        this.context = context;
        this.pending = context.pending();
        this.output = context.output();
        this.maxEntryBytes = maxEntryBytes;
        this.parser = new RequestParser(maxEntryBytes);
        this.text = new LongText(output, context.replies());
        resumeNow = output::resumeNow;
        context.onWake(this::onNodeProgress);
        onPermission();
    }

    /** Only a client that may append needs large requests, but a reader may name many streams. */
    private void onPermission() {
        parser.holdLarge(context.auth().permission().implies(Permission.APPEND));
        final int listBytes = context.auth().permission().implies(Permission.APPEND)
                ? context.node().limits().longListBytes()
                : RequestLimits.MIB;
        parser.holdLongLists(isUnauthenticated() ? 0 : listBytes);
    }

    // Input.

    /**
     * Runs as many of the requests in {@code buffer[offset, limit)} as may run now.
     *
     * @return bytes consumed; the others must be offered again, unchanged
     */
    public int onInput(final DirectBuffer buffer, final int offset, final int limit) {
        int position = offset;
        context.request().onInput(consumedTotal + limit - offset);
        if (takesRequests()) {
            outcome = Outcome.TAKEN;
            needsMore = false;
        }
        if (isEchoing && !isClosed) {
            position += takeText(buffer, position, limit);
        }
        boolean taken = true;
        while (position < limit && taken && !needsMore && takesRequests()) {
            switch (parser.parse(buffer, position, limit)) {
                case NEED_MORE -> needsMore = true;
                case EMPTY_LINE, SKIPPING -> position += parser.consumed();
                case REQUEST -> {
                    context.request()
                            .onOffered(
                                    consumedTotal + position - offset + parser.consumed(),
                                    consumedTotal + limit - offset);
                    taken = interruptActive() && dispatch(parser.request());
                    if (!taken) {
                        parser.retain();
                    }
                    position += taken ? parser.consumed() : 0;
                    onAttempt(taken);
                }
                case TEXT -> {
                    taken = interruptActive() && isTaken(context.replyTurn());
                    onAttempt(taken);
                    if (taken) {
                        position += parser.consumed();
                        sessions.dispatcher().beginLongText(parser.request(), context, text);
                        parser.takeText();
                        position += takeText(buffer, position, limit);
                    }
                }
                case OVERSIZE -> {
                    // Its bytes are gone, so the request can't be offered again. Its reply waits instead.
                    onAttempt(true); // It may have waited, while its user still had more permissions.
                    position += parser.consumed();
                    sessions.dispatcher().onRefused(parser.request(), context);
                    failLate(
                            Errors.oversize(parser.request(), context.auth(), maxEntryBytes, parser.maxRequestBytes()));
                }
                case PROTOCOL_ERROR -> {
                    context.closing().quit();
                    failLate("ERR Protocol error: " + parser.error());
                }
                case HTTP -> {
                    isHttp = true;
                    context.closing().quit();
                    interruptActive();
                }
            }
        }
        if (context.closing().hasQuit()) {
            position = limit;
        }
        consumedTotal += position - offset;
        inputExhausted = position == limit || needsMore;
        publishChanges();
        sessions.onChange(this);
        return position - offset;
    }

    private void onAttempt(final boolean isTaken) {
        takenTotal += isTaken ? 1 : 0;
        context.request().onAttempt(isTaken);
        // A command that has become active keeps its own place.
        if (context.active() == null) {
            context.appendPlace().onAttempt(outcome, resumeNow);
        }
    }

    private boolean takesRequests() {
        final ActiveCommand active = context.active();
        return !isClosed
                && !isEchoing
                && (active == null || active.isInterruptible())
                && !context.closing().hasQuit()
                && !isStopped()
                && lateError == null
                && context.request().allowsNext(outcome);
    }

    /** Ends a command that runs until the next request. Returns whether it has nothing left to write. */
    private boolean interruptActive() {
        final ActiveCommand active = context.active();
        if (active != null) {
            active.interrupt();
            afterActive(active);
        }
        return !isClosed && context.active() == null;
    }

    private void afterActive(final ActiveCommand active) {
        if (active.isBroken()) {
            close();
        }
        context.endActiveIfOver();
    }

    private boolean isTaken(final Outcome result) {
        outcome = result;
        return result == Outcome.TAKEN;
    }

    private boolean dispatch(final Request request) {
        final Command command = request.command();
        context.profile().onRequest(command);
        if (!isTaken(sessions.dispatcher().dispatch(command, request, context))) {
            return false;
        }
        leaveIfRedirected();
        if (command != null && !command.is(CommandFlag.PIPELINED)) {
            onPermission();
            register(command);
            if (context.active() != null) {
                afterActive(context.active());
            }
        }
        return true;
    }

    private void leaveIfRedirected() {
        if (context.profile().takeRedirected() && leavesWhenRedirected) {
            context.closing().leave();
        }
    }

    /** Registers a session that is told about leader changes, or is disconnected after one. */
    private void register(final Command command) {
        if (context.profile().isSubscriber() != isSubscriber) {
            isSubscriber = !isSubscriber;
            if (isSubscriber) {
                sessions.subscribers().add(this);
            } else {
                sessions.subscribers().remove(this);
            }
        }
        if (!isLibrary
                && command.is(CommandFlag.IDENTIFIES_LIBRARY)
                && context.profile().hasSent(command)) {
            isLibrary = true;
            leavesWhenRedirected = sessions.libraries().add(this);
        }
    }

    private int takeText(final DirectBuffer buffer, final int offset, final int limit) {
        final int taken = text.take(buffer, offset, limit);
        isEchoing = !text.isOver();
        return taken;
    }

    private void failLate(final String error) {
        lateError = error;
        context.abortTransaction();
        interruptActive();
        answerLateError();
    }

    private void answerLateError() {
        if (lateError != null && isBetweenCommands() && context.replyTurn() == Outcome.TAKEN) {
            context.replies().error(lateError);
            lateError = null;
        }
    }

    private boolean isBetweenCommands() {
        return !isClosed && !isEchoing && context.active() == null;
    }

    /** Whether the connection should read. True while a command blocks, although it consumes nothing: {@link #onlyAwaitsEnd}. */
    public boolean wantsInput() {
        if (isEchoing) {
            return !isClosed && output.room() > 0;
        }
        // The rest of a pipeline shares an expired wait only if it is read in time.
        return takesRequests() && !pending.isFull() && !output.isOverfull()
                || onlyAwaitsEnd()
                || (context.request().isSharingWait() && !isClosed);
    }

    /** Whether only the end of the input matters, because it ends a blocked command. */
    public boolean onlyAwaitsEnd() {
        return !isClosed
                && context.isBlocked()
                && !inputEnded
                && (context.active() != null && !isForwarding() || !takesRequests());
    }

    /** How many bytes, from the first unconsumed one, the session needs. */
    public int bytesNeeded() {
        return needsMore ? parser.bytesNeeded() : 1;
    }

    /** See {@link RequestParser#bytesExpected}. */
    public int bytesExpected() {
        return parser.bytesExpected();
    }

    /** The client has closed its sending side. Whole requests among the unconsumed bytes still run, but none blocks. */
    public void onEndOfInput() {
        inputEnded = true;
        context.endBlocking();
        onProgress();
    }

    // Progress.

    /** Writes what can be written now. Call it when the output has room again, and then offer the unconsumed input. */
    public void onProgress() {
        if (pending.longReplies() != null) {
            pending.longReplies().first().onRoom();
        }
        if (context.active() != null) {
            context.active().onRoom();
        }
        resume();
    }

    /**
     * The node has made progress. Entries that wait for room still wait for {@link #onProgress}: otherwise every commit would
     * serve all clients that read old entries, and appends would wait for that.
     */
    void onNodeProgress() {
        resume();
        if (isReady()) {
            output.onSessionReady();
        }
    }

    private void resume() {
        if (isClosed) {
            return;
        }
        if (context.closing().isKilled()) {
            close();
            output.disconnect();
            return;
        }
        context.request().noteReadIndex();
        pending.answer(context);
        if (pending.longReplies() != null && pending.longReplies().first().isBroken()) {
            close();
            return;
        }
        final ActiveCommand active = context.active();
        if (active != null) {
            active.resume();
            leaveIfRedirected();
            afterActive(active);
        }
        if (isForwarding()) {
            context.origin().onProgress();
        }
        answerLateError();
        publishChanges();
        sessions.onChange(this);
    }

    /** Sends a subscriber its messages, between two replies. A client that does not read gets them later. */
    void publishChanges() {
        if (!isSubscriber || isFinished() || isEchoing) {
            return;
        }
        final ResumableReply active =
                pending.longReplies() != null ? pending.longReplies().first() : context.active();
        if ((active == null || !active.isMidReply()) && !output.isOverfull()) {
            Subscriptions.of(context).publishChanges();
        }
    }

    /** Whether the connection has something to do: offer its unconsumed input, or close. */
    boolean isReady() {
        return isFinished() || !inputExhausted && (takesRequests() || isEchoing && output.room() > 0);
    }

    /** When {@link #onProgress} must be called at the latest; {@link Long#MAX_VALUE} for never. */
    public long deadlineNs() {
        final ActiveCommand active = context.active();
        return Math.min(
                Math.min(pending.deadlineNs(), active == null ? Long.MAX_VALUE : active.deadlineNs()),
                context.request().deadlineNs(outcome));
    }

    /** Whether it must be called on progress, because something is unanswered or a request waits. */
    public boolean isWaiting() {
        return !isClosed
                && (!isBetweenCommands() || outcome != Outcome.TAKEN || !pending.isEmpty() || lateError != null);
    }

    /** What the oldest request waits for. */
    Wait waitsFor() {
        if (!isWaiting()) {
            return Wait.NOTHING;
        }
        if (!pending.isEmpty()) {
            return pending.waitsFor(context);
        }
        if (isEchoing || lateError != null) {
            return context.active() == null ? Wait.CLIENT : context.active().waitsFor();
        }
        return context.active() != null ? context.active().waitsFor() : outcome.waitsFor();
    }

    /** The number of requests that are answered. It changes when another request becomes the oldest. */
    long answered() {
        return takenTotal - pending.size() - (context.active() == null ? 0 : 1);
    }

    /** See {@link DiskWait#awaitedRead}. The reply that is being written is older than any request. */
    long awaitedRead() {
        final long ofReply = context.replyDiskWait().awaitedRead();
        return ofReply != 0 ? ofReply : context.diskWait().awaitedRead();
    }

    /** Gives the requests that have run an error, and closes the connection, so that its client tries another node. */
    void endStalled(final String cause) {
        if (isClosed) {
            return;
        }
        final Wait wait = waitsFor();
        pending.answerStalled(context);
        close();
        final RemoteClient remote = context.remote();
        if (remote == null) {
            output.onSessionReady();
        } else {
            remote.onStalled(wait, cause);
        }
    }

    /** Whether it waits only for something that will wake it. */
    boolean isParked() {
        return (hasParkedCommand() && pending.isEmpty() || awaitsLeader()) && pinnedIndex() == Long.MAX_VALUE;
    }

    private boolean isForwarding() {
        return context.origin() != null && context.origin().isForwarding();
    }

    private boolean awaitsLeader() {
        return isForwarding()
                && isBetweenCommands()
                && pending.longReplies() == null
                && (outcome == Outcome.TAKEN || outcome == Outcome.AFTER_EARLIER_REPLIES);
    }

    boolean hasParkedCommand() {
        return context.active() != null && context.active().isParked();
    }

    /** Whether it takes no further request because too many are in flight, here or in all sessions. */
    public boolean isFull() {
        return pending.isFull();
    }

    boolean awaitsOtherThread() {
        return context.active() != null && context.active().waitsFor() == Wait.THREAD;
    }

    /** See {@link ResumableReply#pinnedIndex}. */
    long pinnedIndex() {
        final long ofReplies = Math.min(
                pending.longReplies() == null
                        ? Long.MAX_VALUE
                        : pending.longReplies().pinnedIndex(),
                context.active() == null ? Long.MAX_VALUE : context.active().pinnedIndex());
        return context.origin() == null
                ? ofReplies
                : Math.min(ofReplies, context.origin().pinnedIndex());
    }

    boolean hasNewEntries() {
        return context.active() != null && context.active().hasNewEntries();
    }

    ReplyOutput output() {
        return output;
    }

    // The end.

    /** Whether everything is answered, and the connection is to be closed once the output is written. */
    public boolean isFinished() {
        if (isClosed || isEchoing) {
            return isClosed || inputEnded && inputExhausted;
        }
        return context.active() == null
                && pending.isEmpty()
                && lateError == null
                && (context.closing().hasQuit()
                        || (inputEnded || context.closing().isLeaving()) && inputExhausted
                        || isDrained());
    }

    private boolean isDrained() {
        return isStopped()
                || drain == DrainStage.WHEN_IDLE && inputExhausted && !needsMore && !context.isInTransaction();
    }

    /** A request that runs in parts must still finish. */
    private boolean isStopped() {
        return drain == DrainStage.GIVEN_UP
                || drain == DrainStage.NO_REQUESTS && context.request().parts().changedParts() == 0;
    }

    void drain(final DrainStage stage) {
        drain = stage;
        context.closing().onDrain();
        final ActiveCommand active = context.active();
        // Readers of the plain log expect a disconnect, and continue on another node.
        if (active != null && active.outlivesLeadership() && !(context.profile().isLibrary() && active.isParked())) {
            if (active.isBlocked() || active.isInterruptible()) {
                close();
            }
        } else {
            context.endBlocking();
        }
        if (stage == DrainStage.GIVEN_UP && !isClosed && context.origin() != null) {
            context.origin().abandon();
        }
        onNodeProgress();
    }

    public CommandContext context() {
        return context;
    }

    /**
     * This node has stopped leading, and the client is a library, which looks for the leader only after a disconnect. One that
     * reads, forwards or discovers the leader may stay until it is redirected.
     */
    void onLeadershipLost() {
        if (context.active() != null && context.active().outlivesLeadership()
                || CommandDispatcher.isForDiscovery(context)
                || context.forwards()) {
            leavesWhenRedirected = true;
            return;
        }
        context.closing().leave();
        if (isReady()) {
            output.onSessionReady();
        }
    }

    /** Tells the client why it is not served, and ends. */
    void deny() {
        context.replies().error(AccessPolicy.DENIAL);
        context.closing().quit();
    }

    /**
     * Applies a changed policy. As in Redis, a removed user's connection is closed once the requests that have arrived are
     * answered, because libraries log in only when they connect. Nothing blocks or streams any more.
     */
    void onPolicy(final AccessPolicy policy) {
        final List<StreamRule> oldRights = context.auth().rights();
        context.auth().apply(policy);
        final List<StreamRule> rights = context.auth().rights();
        onPermission();
        final boolean hasLostRights = rights != null && (oldRights == null || !rights.containsAll(oldRights));
        if (isForwarding() && (hasLostRights || !context.auth().permission().implies(Permission.APPEND))) {
            context.origin().unblock(false);
        }
        // TAIL, READ and EVENTS never look at their user again.
        final boolean mustEnd = rights != null
                && oldRights == null
                && context.active() != null
                && !(context.active() instanceof BlockingRead);
        if (!context.auth().isRemoved() && !mustEnd) {
            return;
        }
        context.closing().leave();
        if (context.active() != null && context.active().isInterruptible()) {
            interruptActive();
        }
        context.endBlocking();
        onNodeProgress();
    }

    /** The connection is gone, so nothing is answered any more. */
    public void close() {
        if (!isClosed) {
            isClosed = true;
            context.close();
            sessions.onClose(this);
        }
    }

    // For the node's log and its limits.

    /** Whether the client may do nothing but log in. */
    public boolean isUnauthenticated() {
        return context.auth().permission() == Permission.NONE;
    }

    /** See {@link AuthState#isUnidentified}. */
    public boolean isUnidentified() {
        return context.auth().isUnidentified();
    }

    /** Whether a TLS handshake finished the session. */
    public boolean isTlsHello() {
        return parser.isTlsHello();
    }

    /** Whether a line of HTTP finished the session. */
    public boolean isHttp() {
        return isHttp;
    }

    /** Whether a PROXY protocol header finished the session. */
    public boolean isProxied() {
        return parser.isProxyHeader();
    }
}
