package io.quorumlog.command;

import io.quorumlog.auth.AuthState;
import io.quorumlog.codec.command.Command;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One connection as its command handlers see it. One thread. */
public final class CommandContext {
    private final NodeContext node;
    private final ReplicatedLog log;
    private final long connectionId;
    private final AuthState auth;
    private final ReplyOutput output;
    private final Replies replies;
    private final PendingReplies pending;
    private final Set<Command> sent = EnumSet.noneOf(Command.class);
    private @Nullable Map<Class<?>, Object> states; // most connections need none
    private @Nullable ActiveCommand active;
    private boolean isInTransaction;
    private boolean isSubscriber;
    private boolean mayBlock = true;
    private boolean hasQuit;
    private boolean wasRedirected;
    private boolean isRetry;
    private long firstSeenNs;

    public CommandContext(
            final NodeContext node,
            final long connectionId,
            final AuthState auth,
            final ReplyOutput output,
            final int maxPendingReplies) {
        this.node = node;
        this.log = node.log();
        this.connectionId = connectionId;
        this.auth = auth;
        this.output = output;
        this.replies = new Replies(output, node.traffic().errors());
        this.pending = new PendingReplies(maxPendingReplies, node.slots());
    }

    public NodeContext node() {
        return node;
    }

    public ReplicatedLog log() {
        return log;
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

    /** A handler's own state for this connection, created on first use. */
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

    // Replies.

    /** {@link Outcome#TAKEN} if a reply may be written now, or else what it must wait for. */
    public Outcome replyTurn() {
        if (!pending.isEmpty()) {
            return Outcome.AFTER_EARLIER_REPLIES;
        }
        return output.isOverfull() ? Outcome.AFTER_OUTPUT_DRAINS : Outcome.TAKEN;
    }

    /** Answers OK. Not for pipelined commands, which may have to wait for their turn. */
    public Outcome ok() {
        replies.ok();
        return Outcome.TAKEN;
    }

    /** Answers with an error, in request order. */
    public Outcome fail(final String error) {
        final Outcome turn = replyTurn();
        if (turn == Outcome.TAKEN) {
            replies.error(error);
        }
        return turn;
    }

    /** Answers NOTLEADER or NOLEADER, in request order. */
    public Outcome redirect() {
        final Outcome turn = replyTurn();
        if (turn == Outcome.TAKEN) {
            replies.notLeader(log);
            wasRedirected = true;
        }
        return turn;
    }

    /** Whether {@link #redirect} has answered since the last call. */
    public boolean takeRedirected() {
        final boolean was = wasRedirected;
        wasRedirected = false;
        return was;
    }

    /** Logs an administrative command with its user and address. */
    public void audit(final String command) {
        log.onAudit(command, auth.user(), auth.address());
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
        }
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
    }

    /** When the current request was first seen. Its timeouts count from then, even if it had to wait for its turn. */
    public long arrivedNs() {
        return isRetry ? firstSeenNs : log.nowNs();
    }

    /** To be called after each attempt to run a request. */
    public void onAttempt(final boolean isTaken) {
        if (!isTaken && !isRetry) {
            firstSeenNs = log.nowNs();
        }
        isRetry = !isTaken;
    }

    /** Until when the current request may wait for an election. */
    public long leaderDeadlineNs() {
        return arrivedNs() + log.uncertainAfterNs();
    }

    // Connection state.

    /** Whether this connection has run a command. Pipelined commands are not recorded. */
    public boolean hasSent(final Command command) {
        return sent.contains(command);
    }

    public void onSent(final Command command) {
        sent.add(command);
    }

    public boolean isInTransaction() {
        return isInTransaction;
    }

    public void setInTransaction(final boolean value) {
        isInTransaction = value;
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

    public boolean hasQuit() {
        return hasQuit;
    }
}
