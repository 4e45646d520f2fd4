package io.quorumlog.connection;

import io.quorumlog.auth.AuthState;
import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.log.DiskWait;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Replies;
import io.quorumlog.request.ReplyOutput;
import io.quorumlog.request.RequestPart;
import io.quorumlog.stream.Streams;
import io.quorumlog.table.Proposer;
import io.quorumlog.transaction.Transaction;
import io.quorumlog.writer.Writers;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One connection as its command handlers see it. One thread. */
public final class CommandContext {
    private final NodeContext node;
    private final Ports ports;
    private final DiskWait diskWait;
    private final DiskWait replyDiskWait;
    private final long connectionId;
    private final AuthState auth;
    private final ReplyOutput output;
    private final Replies replies;
    private final PendingReplies pending;
    private final Set<Command> sent = EnumSet.noneOf(Command.class);
    private @Nullable Map<Class<?>, Object> states; // most connections need none
    private final RequestState request = new RequestState();
    private @Nullable ActiveCommand active;
    private final WriterOrder writerOrder = new WriterOrder();
    private @Nullable Transaction transaction; // kept for reuse
    private @Nullable Origin origin;
    private @Nullable RemoteClient remote;
    private boolean mayForward = true;
    private Runnable onWake = () -> {};

    private final long openedNs;
    private long lastRequestNs;
    private @Nullable Command lastCommand;
    private String name = "";
    private boolean isSubscriber;
    private boolean mayBlock = true;

    private boolean isDraining;
    private boolean isKilled;
    private boolean hasQuit;
    private boolean isLeaving;
    private boolean wasRedirected;
    private boolean isLibrary;
    private boolean hasFoundLeader;

    private long waitsAgainNs = Long.MIN_VALUE;

    public CommandContext(
            final NodeContext node,
            final long connectionId,
            final AuthState auth,
            final ReplyOutput output,
            final int maxPendingReplies) {
        this.node = node;
        diskWait = new DiskWait(node.reads());
        replyDiskWait = new DiskWait(node.reads());
        this.ports = node.ports();
        this.connectionId = connectionId;
        this.auth = auth;
        this.output = output;
        this.replies = new Replies(output, node.traffic().errors());
        this.pending = new PendingReplies(maxPendingReplies, node);
        openedNs = ports.consensus().nowNs();
        lastRequestNs = openedNs;
    }

    public NodeContext node() {
        return node;
    }

    public Consensus consensus() {
        return ports.consensus();
    }

    public Admin admin() {
        return ports.admin();
    }

    public LogView log() {
        return ports.log();
    }

    public Proposer proposer() {
        return ports.proposer();
    }

    public Writers writers() {
        return ports.writers();
    }

    public Streams streams() {
        return ports.streams();
    }

    public long connectionId() {
        return connectionId;
    }

    public AuthState auth() {
        return auth;
    }

    public ReplyOutput output() {
        return output;
    }

    public Replies replies() {
        return replies;
    }

    public PendingReplies pending() {
        return pending;
    }

    /** A handler's own state for this connection, created on first use. It outlives requests, unlike {@link #request}. */
    public <T> T state(final Class<T> type, final Function<CommandContext, T> create) {
        if (states == null) {
            states = new HashMap<>(4);
        }
        Object state = states.get(type);
        if (state == null) {
            state = create.apply(this);
            states.put(type, state);
        }
        return type.cast(state);
    }

    /** Of the current request or active command. */
    public DiskWait diskWait() {
        return diskWait;
    }

    /** Of the reply that is being written. */
    public DiskWait replyDiskWait() {
        return replyDiskWait;
    }

    public RequestState request() {
        return request;
    }

    // Forwarding.

    /** False for a client of another member, and for one that has used the plain log and so finds the leader itself. */
    public boolean mayForward() {
        return mayForward;
    }

    public boolean forwards() {
        return mayForward && node.forwards();
    }

    /** All its requests must be answered. */
    public void stopForwarding() {
        mayForward = false;
        if (origin != null) {
            origin.close();
            origin = null;
        }
    }

    /** Null unless the connection forwards, and has sent a request for the leader. */
    public @Nullable Origin origin() {
        return origin;
    }

    public void setOrigin(final Origin newOrigin) {
        origin = newOrigin;
    }

    /** Null unless this is the leader's session for a client of another member. */
    public @Nullable RemoteClient remote() {
        return remote;
    }

    public void setRemote(final RemoteClient client) {
        remote = client;
        mayForward = false;
    }

    /** Hands the request of an active command that can't continue to the next leader. Returns false if it was not kept. */
    public boolean forwardActive() {
        if (origin == null) {
            return false;
        }
        pending.addForwarded();
        origin.forward(1);
        return true;
    }

    /** Makes the next change leave room for a reply or part of this size. */
    public void expectReply(final int bytes) {
        if (remote != null) {
            proposer().expectReply(RemoteClient.SHORT_REPLY_BYTES + bytes);
        }
    }

    /** To be called after a part's change, before its batch ends. A transaction is atomic, and has no parts. */
    public void onPart(final RequestPart part) {
        if (proposer().staged().isOpen()) {
            return;
        }
        if (remote != null) {
            remote.onPart(part);
        } else if (origin != null) {
            origin.onPart(part);
        }
    }

    /** Whether there is memory for a long reply, here and on the client's own node. */
    public boolean hasRoomForReply(final long bytes) {
        return node.readMemory().fits(bytes)
                && (remote == null || bytes <= Math.max(ReadMemory.GUARANTEED_BYTES, remote.replyRoom()));
    }

    /** When a stream command stops waiting for a leader. */
    public long failoverDeadlineNs(final long startNs) {
        return forwards()
                ? node.failoverDeadlineNs(startNs)
                : startNs + consensus().uncertainAfterNs();
    }

    // Replies.

    /** {@link Outcome#TAKEN} if a reply may be written now, or else what it must wait for. */
    public Outcome replyTurn() {
        if (!pending.isEmpty()) {
            return Outcome.AFTER_EARLIER_REPLIES;
        }
        return output.isOverfull() ? Outcome.AFTER_OUTPUT_DRAINS : Outcome.TAKEN;
    }

    /** Answers with an error, in request order. */
    public Outcome fail(final String error) {
        final Outcome turn = replyTurn();
        if (turn == Outcome.TAKEN) {
            replies.error(error);
            abortTransaction();
        }
        return turn;
    }

    /** Answers NOTLEADER or NOLEADER, in request order. */
    Outcome redirect() {
        final Outcome turn = replyTurn();
        if (turn == Outcome.TAKEN) {
            replies.error(node.notLeader());
            wasRedirected = true;
        }
        return turn;
    }

    /** The same, but first waits for an election, because frameworks may stop for good at an error. */
    Outcome redirectAfterElection() {
        if (ports.consensus().reachableLeaderId() == 0 && ports.consensus().nowNs() >= waitsAgainNs) {
            if (ports.consensus().nowNs() < leaderDeadlineNs()) {
                return Outcome.AFTER_ELECTION;
            }
            // The rest of a pipeline must not wait as long again for each request.
            waitsAgainNs = ports.consensus().nowNs() + ports.consensus().uncertainAfterNs();
        }
        return redirect();
    }

    /** Whether {@link #redirect} has answered since the last call. */
    public boolean takeRedirected() {
        final boolean was = wasRedirected;
        wasRedirected = false;
        return was;
    }

    /** Logs an administrative command with its user and address. */
    public void audit(final String command) {
        ports.admin().onAudit(command, auth.user(), auth.address());
    }

    // Commands that take time.

    /** Lets a command that has just started continue, unless it is already over. */
    public Outcome continueWith(final ActiveCommand command) {
        active = command.isOver() ? null : command;
        return Outcome.TAKEN;
    }

    public @Nullable ActiveCommand active() {
        return active;
    }

    /** Forgets the active command if it is over. */
    public void endActiveIfOver() {
        if (active != null && active.isOver()) {
            active = null;
            if (origin != null) {
                origin.onProgress();
            }
        }
    }

    /** Makes the session continue, after its {@linkplain ActiveCommand#isParked parked} command was woken. */
    public void wake() {
        onWake.run();
    }

    public void onWake(final Runnable action) {
        onWake = action;
    }

    /** False once the client has closed its sending side or its user was removed. */
    public boolean mayBlock() {
        return mayBlock;
    }

    public void endBlocking() {
        mayBlock = false;
        if (active != null) {
            active.onBlockingEnded();
        }
        if (origin != null) {
            origin.unblock(false);
        }
    }

    /** Ends a wait for messages. Returns false if there is none. */
    public boolean unblock(final boolean withError) {
        return active != null
                ? active.unblock(withError ? "UNBLOCKED client unblocked via CLIENT UNBLOCK" : null)
                : origin != null && origin.unblock(withError);
    }

    public void onDrain() {
        isDraining = true;
    }

    /** Whether the node is shutting down. A read with BLOCK 0 then gets no null, which its client does not expect, but a disconnect. */
    public boolean isDraining() {
        return isDraining;
    }

    public void allowBlocking() {
        mayBlock = true;
    }

    /** When the current request was first seen. Its timeouts count from then, even if it had to wait for its turn. */
    public long arrivedNs() {
        return request.isRetry ? request.firstSeenNs : ports.consensus().nowNs();
    }

    /** Whether the request may wait for an obstacle to pass: for as long as a transfer may take, from the first call. */
    public boolean mayRetry() {
        final long nowNs = ports.consensus().nowNs();
        if (request.retriesEndNs == Long.MIN_VALUE) {
            request.retriesEndNs = nowNs + node.transferTimeoutNs();
        }
        return nowNs < request.retriesEndNs;
    }

    /** To be called after each attempt to run a request. */
    public void onAttempt(final boolean isTaken) {
        if (isTaken) {
            request.freshRead = isFresh() ? request.freshRead : 0;
            request.ownsFreshRead = false;
            request.retriesEndNs = Long.MIN_VALUE;
            request.restart();
            if (origin != null) {
                origin.onTaken();
            }
        } else {
            request.firstSeenNs = arrivedNs();
            request.lastAttemptNs = ports.consensus().nowNs();
        }
        request.isRetry = !isTaken;
    }

    /** Whether this node has all entries that were committed anywhere before the current request. */
    public boolean isFresh() {
        return request.freshRead > 0 && ports.consensus().freshRead() >= request.freshRead;
    }

    /** To be called whenever the leader may have answered a fresh read, because its next answer replaces that. */
    public void noteReadIndex() {
        if (request.readIndex == 0 && request.freshRead > 0 && consensus().answeredFreshRead() >= request.freshRead) {
            request.readIndex = consensus().answeredReadIndex();
        }
    }

    public long freshDeadlineNs() {
        return Math.min(
                sharedDeadlineNs(),
                request.isStreamRead
                        ? failoverDeadlineNs(request.freshStartNs)
                        : request.freshStartNs + consensus().uncertainAfterNs());
    }

    /**
     * A request has waited for a leader in vain. The rest of its pipeline must not wait as long again, and may still be in the socket,
     * so that is whatever is read within an election timeout.
     */
    public void onWaitExpired() {
        if (!request.sharesWait) {
            request.sharedWaitEndNs = consensus().nowNs() + consensus().electionTimeoutNs();
        }
    }

    /** When the current request stops waiting for a leader, if it shares an expired wait; otherwise {@link Long#MAX_VALUE}. */
    public long sharedDeadlineNs() {
        if (!request.sharesWait) {
            return Long.MAX_VALUE;
        }
        // The last request may be a retry, which deserves a chance.
        return request.hasSuccessor && consensus().reachableLeaderId() == 0
                ? consensus().nowNs()
                : request.sharedWaitEndNs;
    }

    /** Until when the current request may wait for an election. */
    public long leaderDeadlineNs() {
        return arrivedNs() + ports.consensus().uncertainAfterNs();
    }

    // Connection state.

    public void onRequest(final @Nullable Command command) {
        lastCommand = command;
        lastRequestNs = ports.consensus().nowNs();
    }

    public @Nullable Command lastCommand() {
        return lastCommand;
    }

    public long lastRequestNs() {
        return lastRequestNs;
    }

    public long openedNs() {
        return openedNs;
    }

    /** Empty if the client has set none. */
    public String name() {
        return name;
    }

    public void setName(final String newName) {
        name = newName;
    }

    public boolean isBlocked() {
        return (active != null && active.isBlocked()) || (origin != null && origin.isBlocked());
    }

    /** Whether this connection has run a command. Pipelined commands are not recorded. */
    public boolean hasSent(final Command command) {
        return sent.contains(command);
    }

    public void onSent(final Command command) {
        sent.add(command);
        isLibrary |= command.is(CommandFlag.IDENTIFIES_LIBRARY);
        hasFoundLeader =
                hasFoundLeader || (sent.contains(Command.STATUS) && consensus().isLeader());
    }

    /** Whether the client chose this node as the leader by STATUS, like the Java client, which stays until NOTLEADER. */
    public boolean expectsRedirect() {
        return hasFoundLeader && !isLibrary;
    }

    /** Whether the client is a Redis library, which looks for the leader only after a disconnect. */
    public boolean isLibrary() {
        return isLibrary;
    }

    public WriterOrder writerOrder() {
        return writerOrder;
    }

    /** Notes that the client has been told to repeat a writer's number. The writer is 0 if the request has none. */
    public void onRefused(final long writer, final long seq) {
        if (writer != 0) {
            writerOrder.onRefused(writer, seq);
            hasQuit |= writerOrder.isOverflowed();
        }
    }

    /** Whether a writer's append must wait for the replies to requests of an earlier term. */
    public boolean mayHaveLostRequests() {
        return writerOrder.mustWait(ports.consensus().term(), pending);
    }

    /** Whether the connection is between MULTI and EXEC. */
    public boolean isInTransaction() {
        return transaction != null && transaction.isOpen();
    }

    public Transaction transaction() {
        if (transaction == null) {
            transaction = new Transaction(node);
        }
        return transaction;
    }

    /** Makes EXEC fail, because a command of the open transaction has failed. */
    public void abortTransaction() {
        if (isInTransaction()) {
            transaction().abort("Transaction discarded because of previous errors.");
        }
    }

    /** Releases what the connection holds. */
    public void close() {
        node.connections().remove(connectionId);
        pending.release();
        stopForwarding();
        if (active != null) {
            active.onClose();
        }
        if (transaction != null) {
            transaction.end();
        }
    }

    public boolean isSubscriber() {
        return isSubscriber;
    }

    public void setSubscriber(final boolean value) {
        isSubscriber = value;
    }

    /** In RESP2 a client can't tell a message from a reply, so a subscriber's commands are restricted. */
    public boolean isResp2Subscriber() {
        return isSubscriber && !replies.isResp3();
    }

    /** Takes no more requests, and closes the connection when all are answered. */
    public void quit() {
        hasQuit = true;
    }

    /** Closes the connection now, without the replies that are due. */
    public void kill() {
        isKilled = true;
        wake();
    }

    public boolean isKilled() {
        return isKilled;
    }

    /** Closes the connection as soon as all requests that have arrived are answered. */
    public void leave() {
        isLeaving = true;
    }

    public boolean isLeaving() {
        return isLeaving;
    }

    public boolean hasQuit() {
        return hasQuit;
    }
}
