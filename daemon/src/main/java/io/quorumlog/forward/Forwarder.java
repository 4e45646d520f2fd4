package io.quorumlog.forward;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.codec.peer.ForwardMessage;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.Segment;
import io.quorumlog.codec.record.SegmentWriter;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.Consensus;
import io.quorumlog.connection.ForwardMode;
import io.quorumlog.connection.LogView;
import io.quorumlog.connection.NodeContext;
import io.quorumlog.log.LogListener;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Outcome;
import io.quorumlog.session.Router;
import io.quorumlog.transaction.Transactions;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * This node's channel to the leader. The leader logs each reply in the batch of its change, so the committed log says which
 * requests have run. A channel starts with an entry of its own, the <em>barrier</em>. A request without a reply before the
 * newest barrier has had no effect and never will, so it is sent again.
 */
final class Forwarder implements LogListener, Router {
    private static final String NO_MAJORITY = "this node has not reached a leader with a majority for "
            + NodeContext.FAILOVER_TIMEOUTS + " election timeouts";
    private static final String BEHIND =
            "this node has not kept up with the leader, because its disk is full or slow, or it is catching up";
    private static final String REFUSED =
            "the leader can't commit, because of its own disk or that of a follower, or a follower is catching up";

    private static final long NONE = 0;
    private static final int TICKS_PER_TIMEOUT = 2;
    private static final int MAX_SILENT_TICKS = TICKS_PER_TIMEOUT * NodeContext.FAILOVER_TIMEOUTS;
    /** Beyond this number, sessions are closed when they become idle, because each takes memory on the leader. */
    private static final int MAX_IDLE_SESSIONS = 1024;

    final Transactions transactions;
    private final NodeContext node;
    private final Consensus consensus;
    private final LogView log;
    private final PeerChannels transport;
    private final KeptRequests.Budget budget;
    private final Long2ObjectHashMap<OriginSession> sessions = new Long2ObjectHashMap<>();
    private final ArrayDeque<OriginConnection> toSend = new ArrayDeque<>();
    private final ArrayDeque<OriginConnection> toWake = new ArrayDeque<>();
    private final LongArrayQueue toClose = new LongArrayQueue();
    private final LoggedReplies entries;
    private final Segment segment = new Segment();
    private long lastId;
    /** The number of connections with forwarded requests. */
    private int busy;
    /** Whether a connection must try again at the next tick. */
    private boolean hasWithheld;

    private int leader;
    private boolean isOwnLeader;
    private long term;
    /** The ID of the barrier that is awaited. */
    private long opening = NONE;

    private long channel = NONE;
    private long framesSent;
    private long framesReceived;

    /** No connection gives up before this tick. */
    private long earliestExpiryTick;

    private long tickNs;
    private long ticks;
    private long lastSuccessTick = -MAX_SILENT_TICKS;
    /** The tick of the last successful probe, or the one at which a connection became busy while no other was. */
    private long probedTick;
    /** A fresh read, which succeeds if the leader has a majority and this member's log and disk keep up. */
    private long probe = NONE;
    /** The index up to which the disk must store the log for the probe; {@link #NONE} until the fresh read has succeeded. */
    private long probeIndex = NONE;

    /** The seed for the IDs of channels and sessions must differ between members, and at every start. */
    Forwarder(final NodeContext node, final Transactions transactions, final PeerChannels transport, final long seed) {
        this.node = node;
        this.transactions = transactions;
        this.transport = transport;
        consensus = node.ports().consensus();
        log = node.ports().log();
        budget = new KeptRequests.Budget(node.limits());
        entries = new LoggedReplies(node.limits());
        lastId = (seed * 0x9E37_79B9_7F4A_7C15L) >>> 2;
    }

    @Override
    public @Nullable Outcome admit(
            final Command command, final Request request, final Handler handler, final CommandContext context) {
        if (usesPlainLog(command, request, context) || mustRedirect(context)) {
            if (context.origin() != null && !context.pending().isEmpty()) {
                return Outcome.AFTER_EARLIER_REPLIES;
            }
            context.stopForwarding();
            return null;
        }
        if (command == Command.EXEC ? !transactions.needsLeader(context) : !command.is(CommandFlag.AS_IN_REDIS)) {
            return null;
        }
        if (context.origin() == null && !node.forwards()) {
            final boolean maySoonForward = node.forwardMode() != ForwardMode.OFF
                    && (log.lastIndex() == 0 || consensus.nextLevel() >= Level.OLDEST);
            return maySoonForward && consensus.nowNs() < context.request().leaderDeadlineNs()
                    ? Outcome.POLL_CLUSTER
                    : null;
        }
        if (command == Command.WATCH) {
            return null;
        }
        if (context.origin() == null && context.request().parts().changedParts() == 0) {
            context.setOrigin(new OriginConnection(this, budget, context));
        }
        return context.origin() instanceof OriginConnection connection
                ? connection.admit(command, request, handler)
                : null;
    }

    private boolean usesPlainLog(final Command command, final Request request, final CommandContext context) {
        return command == Command.EXEC
                ? transactions.hasAppends(context)
                : !command.is(CommandFlag.AS_IN_REDIS)
                        && command.permission(request.argumentCount()) != Permission.ADMIN;
    }

    /**
     * Whether the client must be sent to the leader. A request that has already started is still finished through the
     * next leader.
     */
    private boolean mustRedirect(final CommandContext context) {
        return context.profile().expectsRedirect()
                && !consensus.isLeader()
                && !(context.origin() instanceof OriginConnection connection && connection.hasCurrent());
    }

    // Connections.

    void onBusy(final OriginConnection connection) {
        if (busy++ == 0) {
            restartTimer();
        }
        connection.expiryTick = ticks + MAX_SILENT_TICKS + (busy > 1 ? 1 : 0);
        if (connection.session != null && connection.session.isOutdated()) {
            endSession(connection);
        }
    }

    /** Limits a connection's wait to one election timeout, because an earlier request of its pipeline has already waited. */
    void shortenWait(final OriginConnection connection) {
        connection.expiryTick = Math.min(connection.expiryTick, ticks + TICKS_PER_TIMEOUT);
        earliestExpiryTick = Math.min(earliestExpiryTick, connection.expiryTick);
        requestProbe();
    }

    /** Whether there is no leader, or none has confirmed a majority for two election timeouts. */
    boolean isOutOfReach() {
        return consensus.reachableLeaderId() == 0 || (busy > 0 && ticks - probedTick > 2 * TICKS_PER_TIMEOUT);
    }

    private void requestProbe() {
        probe = probe <= 0 ? consensus.requestFreshRead() : probe;
    }

    void onIdle() {
        busy--;
    }

    void wantsToSend(final OriginConnection connection) {
        if (!connection.isQueuedToSend && connection.forwarded > 0 && channel != NONE) {
            connection.isQueuedToSend = true;
            toSend.add(connection);
        }
    }

    void wake(final OriginConnection connection) {
        if (!connection.isQueuedToWake) {
            connection.isQueuedToWake = true;
            toWake.add(connection);
        }
    }

    void endSession(final OriginConnection connection) {
        final OriginSession session = connection.session;
        if (session != null) {
            connection.session = null;
            session.close();
            sessions.remove(session.id);
            if (channel != NONE) {
                toClose.addLong(session.id);
            }
        }
    }

    private void forEachConnection(final Consumer<OriginConnection> action) {
        for (final CommandContext context : List.copyOf(node.connections().values())) {
            if (context.origin() instanceof OriginConnection connection) {
                action.accept(connection);
            }
        }
    }

    // Replies.

    @Override
    public void onReplicated(final LogRecord entry) {
        if (entry.kind() == RecordKind.REPLIES) {
            onReplies(
                    entry.index(),
                    entry.buffer(),
                    LogRecord.HEADER_LENGTH + Long.BYTES,
                    entry.payloadLength() - Long.BYTES);
        }
    }

    /** Called when an entry with replies has been appended. */
    void onReplies(final long index, final DirectBuffer segments, final int offset, final int length) {
        if (busy > 0 || opening != NONE) {
            entries.add(index, segments, offset, length);
        }
    }

    @Override
    public void onTruncated(final long index) {
        entries.truncateFrom(index);
        if (index == 0) {
            // A snapshot replaces the log, and may have skipped entries with replies.
            closeChannel();
            forEachConnection(connection -> {
                if (connection.session != null) {
                    connection.giveUp(BEHIND);
                }
            });
        }
    }

    void onMessage(final int from, final ForwardMessage message) {
        if (opening != NONE && message.type() == ForwardMessage.RESET && message.channel() == opening) {
            onRefused();
        }
        if (channel == NONE || from != leader || message.term() != term || message.channel() != channel) {
            return;
        }
        if (message.type() == ForwardMessage.RESET || message.number() > framesReceived + 1) {
            closeChannel();
        } else if (message.number() > framesReceived) {
            framesReceived++;
            // Raft announces a commit only after some milliseconds, so this uses the frame's commit index. That is safe
            // if the entry there has the leader's term, which shows that the logs match.
            final long index = Math.min(message.commitIndex(), log.lastIndex());
            readLog(Math.max(log.commitIndex(), index >= log.baseIndex() && log.termAt(index) == term ? index : 0));
            if (consensus.term() == term) {
                receive(message.segments(segment), OriginSession.NOT_LOGGED);
            }
        }
    }

    /** Fails the forwarded requests. The leader cannot commit the barrier, because its disk hangs or its majority is behind. */
    private void onRefused() {
        closeChannel();
        forEachConnection(connection -> {
            if (connection.forwarded > 0) {
                connection.giveUp(REFUSED);
            }
        });
    }

    private void readLog(final long commitIndex) {
        while (entries.firstIndex() <= commitIndex) {
            receive(entries.first(segment), entries.firstIndex());
            entries.removeFirst();
        }
    }

    private void receive(final Segment in, final long index) {
        OriginSession session = null;
        while (in.next()) {
            if (in.type() == Segment.SESSION) {
                session = sessions.get(in.number());
            } else if (in.type() == Segment.OPEN) {
                if (index != OriginSession.NOT_LOGGED && in.number() == opening) {
                    onBarrier(index);
                }
            } else if (session != null) {
                session.connection.expiryTick = ticks + MAX_SILENT_TICKS + 1;
                session.connection.context.request().onLeaderReached();
                wake(session.connection);
                if (!session.receive(in, index)) {
                    closeChannel();
                    return;
                }
            }
        }
    }

    private void onBarrier(final long index) {
        forEachConnection(this::endSession);
        opening = NONE;
        channel = index;
        framesSent = 0;
        framesReceived = 0;
        forEachConnection(this::wantsToSend);
    }

    /** Passes the committed replies to their clients. It must run before files are deleted. */
    void answerClients() {
        readLog(log.commitIndex());
        while (!toWake.isEmpty()) {
            final OriginConnection connection = toWake.remove();
            connection.isQueuedToWake = false;
            if (connection.forwarded == 0 && sessions.size() > MAX_IDLE_SESSIONS) {
                endSession(connection);
            }
            connection.context.wake();
        }
    }

    // The channel.

    /** Called when a connection to a member has been opened or closed. */
    void onConnection(final int member) {
        if (member == leader) {
            closeChannel();
        }
    }

    /** Closes the channel. The sessions stay, because their replies may still arrive in the log. */
    private void closeChannel() {
        if (channel != NONE) {
            // Without this message, the channel's blocked consumers would still get deliveries.
            transport.send(leader, ForwardMessage.CLOSE, channel, 0);
        }
        opening = NONE;
        channel = NONE;
        toClose.clear();
        while (!toSend.isEmpty()) {
            toSend.remove().isQueuedToSend = false;
        }
    }

    /** To be called once per iteration, after the clients' requests. */
    void sendPending() {
        // A term has one leader, so the channel outlives a pre-vote, unless this node was that leader.
        if (term != consensus.term()
                || (leader != consensus.leaderId() && (consensus.leaderId() != 0 || isOwnLeader))) {
            closeChannel();
            leader = consensus.leaderId();
            term = consensus.term();
            isOwnLeader = consensus.isLeader();
        }
        if (busy > 0 && consensus.nowNs() >= tickNs) {
            onTick();
        }
        if (mustOpen()) {
            opening = ++lastId;
            transport.send(leader, ForwardMessage.OPEN, opening, 0);
        }
        while (hasOutput() && transport.hasRoom(leader)) {
            sendFrame();
        }
    }

    private boolean mustOpen() {
        return busy > 0 && channel == NONE && opening == NONE && consensus.reachableLeaderId() != 0 && hasAllMessages();
    }

    /** Whether this member's files have all live messages, which replies refer to. After a snapshot, they may not. */
    private boolean hasAllMessages() {
        final long neededFrom = node.ports().streams().neededFrom();
        return neededFrom == 0 || neededFrom > log.baseIndex();
    }

    private boolean hasOutput() {
        return !toSend.isEmpty() || !toClose.isEmpty();
    }

    private void sendFrame() {
        final SegmentWriter out = transport.segments();
        while (!toClose.isEmpty() && !out.isFull()) {
            out.session(toClose.pollLong()).begin(Segment.CLOSE);
        }
        while (!toSend.isEmpty() && !out.isFull()) {
            final OriginConnection connection = toSend.remove();
            connection.isQueuedToSend = false;
            if (connection.session == null && connection.parts.pinnedIndex() <= log.baseIndex()) {
                connection.giveUp(BEHIND);
            } else if (connection.forwarded > 0 && connection.withholdsAfterStall()) {
                hasWithheld = true;
            } else if (connection.forwarded > 0
                    && !connection.endIfCanceled()
                    && sessionOf(connection).send(out)) {
                wantsToSend(connection);
            }
        }
        if (!out.isEmpty()) {
            transport.send(leader, ForwardMessage.REQUESTS, channel, ++framesSent);
        }
    }

    private OriginSession sessionOf(final OriginConnection connection) {
        if (connection.session == null) {
            connection.session = new OriginSession(++lastId, connection);
            sessions.put(lastId, connection.session);
        }
        return connection.session;
    }

    private void restartTimer() {
        restartProbe();
        tickNs = consensus.nowNs() + consensus.electionTimeoutNs() / TICKS_PER_TIMEOUT;
    }

    private void restartProbe() {
        probedTick = ticks;
        probe = NONE;
        probeIndex = NONE;
    }

    /**
     * The probe includes this member's disk, because the leader sends an unlogged reply only once this member has
     * stored the entries that the reply depends on.
     */
    private boolean hasProbeSucceeded() {
        if (probeIndex == NONE && probe > 0 && consensus.freshRead() >= probe) {
            probeIndex = log.commitIndex();
        }
        return probeIndex != NONE && (isOwnLeader || consensus.durableIndex() >= probeIndex) && hasAllMessages();
    }

    /** Whether the leader has confirmed its majority for the probe, so that only this member's log is missing. */
    private boolean isBehind() {
        return probe > 0 && consensus.answeredFreshRead() >= probe && consensus.reachableLeaderId() != 0;
    }

    /** A clause that says why no leader has answered. */
    String causeOfNoLeader() {
        final String obstacle = consensus.electionObstacle();
        return obstacle.isEmpty() ? NO_MAJORITY : obstacle;
    }

    /**
     * Fails the connections that have waited too long. A wait counts from the connection's first request, its last
     * reply, or the last successful probe, whichever is latest.
     */
    private void expireConnections() {
        earliestExpiryTick = ticks + MAX_SILENT_TICKS;
        forEachConnection(connection -> {
            connection.expiryTick = Math.max(connection.expiryTick, lastSuccessTick + MAX_SILENT_TICKS);
            if (connection.forwarded > 0 && ticks >= connection.expiryTick) {
                connection.expiryTick = ticks + MAX_SILENT_TICKS;
                connection.giveUp(isBehind() ? BEHIND : causeOfNoLeader());
            } else if (connection.forwarded > 0) {
                earliestExpiryTick = Math.min(earliestExpiryTick, connection.expiryTick);
            }
        });
    }

    /** Waits are counted in ticks instead of time, so that a pause of this process fails no request. */
    private void onTick() {
        tickNs = consensus.nowNs() + consensus.electionTimeoutNs() / TICKS_PER_TIMEOUT;
        if (hasWithheld) {
            hasWithheld = false;
            forEachConnection(this::wantsToSend);
        }
        if (hasProbeSucceeded()) {
            restartProbe();
            earliestExpiryTick = ticks + MAX_SILENT_TICKS;
            lastSuccessTick = ticks;
        }
        final long silentTicks = ++ticks - probedTick;
        if (silentTicks % MAX_SILENT_TICKS == 0) {
            closeChannel();
        }
        if (ticks >= earliestExpiryTick) {
            expireConnections();
        }
        if (silentTicks >= TICKS_PER_TIMEOUT) {
            requestProbe();
        }
        if (opening != NONE) {
            transport.send(leader, ForwardMessage.OPEN, opening, 0);
        } else if (channel != NONE) {
            transport.send(leader, ForwardMessage.REQUESTS, channel, ++framesSent);
        }
    }

    long deadlineNs() {
        if (!toWake.isEmpty() || mustOpen()) {
            return consensus.nowNs();
        }
        if (hasOutput()) {
            return consensus.nowNs() + (transport.hasRoom(leader) ? 0 : Outcome.POLL_NS);
        }
        return busy > 0 ? tickNs : Long.MAX_VALUE;
    }
}
