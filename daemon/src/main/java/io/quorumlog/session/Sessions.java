package io.quorumlog.session;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.AuthState;
import io.quorumlog.auth.ClientInfo;
import io.quorumlog.auth.Credentials;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.ForwardMode;
import io.quorumlog.connection.NodeContext;
import io.quorumlog.connection.Ports;
import io.quorumlog.connection.ReplySlots;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.request.ReplyOutput;
import io.quorumlog.status.ErrorCounts;
import io.quorumlog.transaction.Transactions;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * All sessions of a node. When the node has made progress, only the sessions that wait for something are visited. One
 * thread, that of the log. Allocates per session, not per request or turn.
 */
public final class Sessions {
    static final int NOT_WAITING = -1;

    // A connection's ID ends with the member's, so it is unique in the cluster. JavaScript needs it to be below 2^53.
    private static final long IDS_PER_CONNECTION = 100_000;
    private static final long MAX_OPENED = (1L << 53) / IDS_PER_CONNECTION - 1;

    private final Ports ports;
    private final SessionSettings settings;
    private final NodeContext node;
    private final CommandDispatcher dispatcher;
    private final TailSweep tails = new TailSweep();

    private final ReplyWatchdog watchdog;
    private final Subscribers subscribers;
    private final RedisClientSessions libraries;
    /** In an order that does not depend on addresses in memory. */
    private final Set<ClientSession> open = new LinkedHashSet<>();

    private AccessPolicy policy = AccessPolicy.OPEN;
    private ClientSession[] waiting = new ClientSession[16];
    private int waitingCount;
    private long openedTotal;
    private long deadlineNs = Long.MAX_VALUE; // at or before that of each waiting session
    private boolean isTextAwaited; // a waiting session may be waiting for a text from another thread

    // The node as it was when the waiting sessions were visited last.
    private RoleKind seenRole = RoleKind.FOLLOWER;
    private long seenTerm;
    private int seenLeaderId;
    private long seenCommitIndex;
    private long seenConfirmedRead;
    private long seenFreshRead;
    private long seenAnsweredRead;

    private boolean seenTransferring;
    private long seenEvent;
    private long seenDiskRead;

    /** @param settings the same for all sessions */
    public Sessions(final Ports ports, final SessionSettings settings) {
        this.ports = ports;
        this.settings = settings;
        this.node = new NodeContext(ports, settings.transferTimeoutNs(), settings.limits());
        this.dispatcher = new CommandDispatcher(node);
        this.watchdog = new ReplyWatchdog(ports, open);
        this.subscribers = new Subscribers(node);
        this.libraries = new RedisClientSessions(ports);
    }

    /** A client has connected. Its connection calls {@link ClientSession#close} in the end. */
    public ClientSession open(final ReplyOutput output, final ClientInfo client) {
        openedTotal = openedTotal % MAX_OPENED + 1;
        final long id = openedTotal * IDS_PER_CONNECTION + ports.consensus().memberId();
        final CommandContext context =
                new CommandContext(node, id, new AuthState(client, policy), output, settings.maxPendingReplies());
        final ClientSession session = new ClientSession(this, context, settings.maxEntryBytes());
        open.add(session);
        node.connections().put(id, context);
        if (policy.denies(client)) {
            session.deny();
        }
        return session;
    }

    /** Opens a session for a client of another member. */
    public ClientSession openRemote(final ReplyOutput output, final Credentials credentials) {
        final CommandContext context =
                new CommandContext(node, 0, new AuthState(credentials, policy), output, settings.maxPendingReplies());
        final ClientSession session = new ClientSession(this, context, settings.maxEntryBytes());
        open.add(session);
        return session;
    }

    /** The open sessions of other members' clients. */
    public int remoteCount() {
        return open.size() - node.connections().size();
    }

    public NodeContext node() {
        return node;
    }

    public void forwardWith(final Router router, final ForwardMode mode) {
        node.setForwardMode(mode);
        dispatcher.routeWith(router);
    }

    public Transactions transactions() {
        return dispatcher.transactions();
    }

    /** Tells this node's own clients that its shutdown has reached a stage. */
    public void drain(final DrainStage stage) {
        List.copyOf(open).stream()
                .filter(session -> session.context().remote() == null)
                .forEach(session -> session.drain(stage));
    }

    /**
     * Says who is served. To be called in each turn before any input is read, so that a change counts from then on for
     * connected clients, too. Costs next to nothing if there is none.
     */
    public void setPolicy(final AccessPolicy current) {
        if (current != policy) {
            policy = current;
            // A copy: a connection that is closed at once leaves the set.
            List.copyOf(open).forEach(session -> session.onPolicy(current));
        }
    }

    /**
     * To be called once a turn, when inputs and timers are done. If anything has changed for which a session may wait,
     * or a deadline has passed, the waiting sessions answer and go on. Costs next to nothing otherwise.
     */
    public void onProgress() {
        visitWaiting();
        tails.onIteration(ports.consensus().nowNs());
        watchdog.onIteration();
    }

    public ReplyWatchdog watchdog() {
        return watchdog;
    }

    /** To be called once a turn, after the requests and before the log's new entries are sent. */
    public void wakeBlockedReaders() {
        node.blockedReaders().onIteration();
    }

    /** The number of blocked XREAD and XREADGROUP requests. */
    public int blockedReaders() {
        return node.blockedReaders().count();
    }

    private void visitWaiting() {
        final boolean due = isTextAwaited || ports.consensus().nowNs() >= Math.min(deadlineNs, libraries.deadlineNs());
        final boolean haveMembersChanged = subscribers.haveMembersChanged();
        if (!hasChanged() && !haveMembersChanged && !due) {
            return;
        }
        deadlineNs = Long.MAX_VALUE;
        isTextAwaited = false;
        // From the end: a session that does not wait any more is replaced by the last one, which has had its turn. A
        // session that begins to wait meanwhile has just looked for itself.
        for (int i = waitingCount - 1; i >= 0; i--) {
            if (i >= waitingCount) {
                continue; // a connection that was ready has closed others
            }
            final ClientSession session = waiting[i];
            if (session.hasNewEntries()) {
                tails.add(session);
            } else {
                session.onNodeProgress();
            }
        }
        if (haveMembersChanged) {
            subscribers.publishChanges();
        }
        libraries.onProgress();
    }

    /** Runs the writes that wait for the log, oldest first. To be called once per iteration, before the new entries are sent. */
    public void serveAppendQueue() {
        node.appendQueue().serve();
    }

    /** The lowest index of an entry that a client is being sent, or was promised; {@link Long#MAX_VALUE} if none is. */
    public long lowestIndexBeingWritten() {
        long lowest = Long.MAX_VALUE;
        for (int i = 0; i < waitingCount; i++) {
            lowest = Math.min(lowest, waiting[i].pinnedIndex());
        }
        return lowest;
    }

    /**
     * Cuts off clients that are being sent entries below this index, because such an entry can't be deleted meanwhile.
     *
     * @param isUrgent whether all of them are cut off, or only those that have taken nothing for long
     */
    public void cutOffReaders(final long index, final boolean isUrgent) {
        for (int i = waitingCount - 1; i >= 0; i--) {
            if (waiting[i].pinnedIndex() < index) {
                waiting[i].output().cutOff(isUrgent); // then the last one, which has had its turn, is in its place
            }
        }
    }

    /** When {@link #onProgress} must be called at the latest; {@link Long#MAX_VALUE}: never. May be too early. */
    public long deadlineNs() {
        if (node.appendQueue().isDue()) {
            return ports.consensus().nowNs();
        }
        return Math.min(
                Math.min(deadlineNs, Math.min(watchdog.deadlineNs(), libraries.deadlineNs())),
                Math.min(tails.deadlineNs(), node.blockedReaders().deadlineNs()));
    }

    /** Sessions that are visited whenever the node makes progress. */
    public int waitingCount() {
        return waitingCount;
    }

    /** Sessions that are open. */
    public int openCount() {
        return open.size();
    }

    /** Entries whose index was answered, since the node started. */
    public long appendsTotal() {
        return node.traffic().appends();
    }

    /** The messages of streams among them. */
    public long messagesTotal() {
        return node.traffic().messages();
    }

    /** Sessions that wait in a read with BLOCK. */
    public int blockedCount() {
        int count = blockedReaders();
        for (int i = 0; i < waitingCount; i++) {
            count += waiting[i].onlyAwaitsEnd() && !waiting[i].hasParkedCommand() ? 1 : 0;
        }
        return count;
    }

    /** READ, TAIL and LAST requests taken, since the node started. */
    public long readsTotal() {
        return node.traffic().reads();
    }

    /** Replies with an error since the node started, in the order of {@link ErrorCounts#CODES}. */
    public long[] errorsTotal() {
        return node.traffic().errors().copy();
    }

    CommandDispatcher dispatcher() {
        return dispatcher;
    }

    Subscribers subscribers() {
        return subscribers;
    }

    RedisClientSessions libraries() {
        return libraries;
    }

    /** What all sessions have taken for pending replies. */
    ReplySlots slots() {
        return node.slots();
    }

    /** To be called when a session may have begun or ceased to wait, or has another deadline. */
    void onChange(final ClientSession session) {
        final boolean isWaiting = session.isWaiting();
        if (isWaiting) {
            watchdog.onWaiting(session);
        }
        if (!isWaiting || session.isParked()) {
            remove(session);
            return;
        }
        if (session.waitingSlot == NOT_WAITING) {
            if (waitingCount == waiting.length) {
                waiting = Arrays.copyOf(waiting, 2 * waitingCount);
            }
            session.waitingSlot = waitingCount;
            waiting[waitingCount++] = session;
        }
        deadlineNs = Math.min(deadlineNs, session.deadlineNs());
        isTextAwaited |= session.awaitsOtherThread();
    }

    void onClose(final ClientSession session) {
        open.remove(session);
        subscribers.remove(session);
        libraries.remove(session);
        remove(session);
    }

    private void remove(final ClientSession session) {
        final int slot = session.waitingSlot;
        if (slot == NOT_WAITING) {
            return;
        }
        final ClientSession last = waiting[--waitingCount];
        waiting[waitingCount] = null;
        if (last != session) {
            waiting[slot] = last;
            last.waitingSlot = slot;
        }
        session.waitingSlot = NOT_WAITING;
    }

    private boolean hasChanged() {
        final RoleKind role = ports.consensus().role();
        final long term = ports.consensus().term();
        final int leaderId = ports.consensus().leaderId();
        final long commitIndex = ports.log().commitIndex();
        final long confirmedRead = ports.consensus().confirmedRead();
        final long freshRead = ports.consensus().freshRead();

        final boolean transferring = ports.admin().isTransferring();
        final long event = ports.admin().events().last();
        final boolean changed = role != seenRole
                || term != seenTerm
                || leaderId != seenLeaderId
                || commitIndex != seenCommitIndex
                || confirmedRead != seenConfirmedRead
                || freshRead != seenFreshRead
                || ports.consensus().answeredFreshRead() != seenAnsweredRead
                || transferring != seenTransferring
                || event != seenEvent
                || node.reads().finished() != seenDiskRead;
        seenDiskRead = node.reads().finished();
        if (seenRole == RoleKind.LEADER && (role != RoleKind.LEADER || term != seenTerm)) {
            node.lostTerms().sinceNs(seenTerm, ports.consensus().nowNs());
        }
        if (seenRole == RoleKind.LEADER && role != RoleKind.LEADER) {
            libraries.onLeadershipLost();
        }
        seenRole = role;
        seenTerm = term;
        seenLeaderId = leaderId;
        seenCommitIndex = commitIndex;
        seenConfirmedRead = confirmedRead;
        seenFreshRead = freshRead;
        seenAnsweredRead = ports.consensus().answeredFreshRead();

        seenTransferring = transferring;
        seenEvent = event;
        return changed;
    }
}
