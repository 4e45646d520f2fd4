package io.quorumlog.session;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.raft.RoleKind;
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

    private final ReplicatedLog log;
    private final SessionSettings settings;
    private final LostTerms lostTerms = new LostTerms();
    private final Traffic traffic = new Traffic();
    private final ReplySlots slots = new ReplySlots(ReplySlots.MAX_SLOTS);
    private final TailSweep tails = new TailSweep();
    private final LogRecord view = new LogRecord();
    private final ReadOptions readOptions = new ReadOptions();

    private final Subscribers subscribers;
    private final LibrarySessions libraries;
    /** In an order that does not depend on addresses in memory. */
    private final Set<ClientSession> open = new LinkedHashSet<>();

    private Guard guard = Guard.NONE;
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
    private boolean seenAcceptsAppends;
    private boolean seenTransferring;
    private long seenEvent;

    /** @param settings the same for all sessions */
    public Sessions(final ReplicatedLog log, final SessionSettings settings) {
        this.log = log;
        this.settings = settings;
        this.subscribers = new Subscribers(log);
        this.libraries = new LibrarySessions(log);
    }

    /** A client has connected. Its connection calls {@link ClientSession#close} in the end. */
    public ClientSession open(final ReplyOutput output, final Visitor visitor) {
        openedTotal++;
        final Login login = new Login(visitor, guard, log);
        final ClientSession session = new ClientSession(this, log, output, settings, login, openedTotal);
        open.add(session);
        if (guard.denies(visitor)) {
            session.deny();
        }
        return session;
    }

    /**
     * Says who is served. To be called in each turn before any input is read, so that a change counts from then on for
     * connected clients, too. Costs next to nothing if there is none.
     */
    public void guard(final Guard current) {
        if (current != guard) {
            guard = current;
            // A copy: a connection that is closed at once leaves the set.
            List.copyOf(open).forEach(session -> session.onGuard(current));
        }
    }

    /**
     * To be called once a turn, when inputs and timers are done. If anything has changed for which a session may wait,
     * or a deadline has passed, the waiting sessions answer and go on. Costs next to nothing otherwise.
     */
    public void onProgress() {
        visitWaiting();
        tails.onTurn(log.nowNs());
    }

    private void visitWaiting() {
        final boolean due = isTextAwaited || log.nowNs() >= Math.min(deadlineNs, libraries.deadlineNs());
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
            subscribers.tellNews();
        }
        libraries.onProgress();
    }

    /** The lowest index of an entry that a client is being sent, or was promised; {@link Long#MAX_VALUE} if none is. */
    public long lowestIndexBeingWritten() {
        long lowest = Long.MAX_VALUE;
        for (int i = 0; i < waitingCount; i++) {
            lowest = Math.min(lowest, waiting[i].indexBeingWritten());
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
            if (waiting[i].indexBeingWritten() < index) {
                waiting[i].output().cutOff(isUrgent); // then the last one, which has had its turn, is in its place
            }
        }
    }

    /** When {@link #onProgress} must be called at the latest; {@link Long#MAX_VALUE}: never. May be too early. */
    public long deadlineNs() {
        return Math.min(Math.min(deadlineNs, libraries.deadlineNs()), tails.deadlineNs());
    }

    /** Sessions that are open. */
    public int openCount() {
        return open.size();
    }

    /** Entries whose index was answered, since the node started. */
    public long appendsTotal() {
        return traffic.appends();
    }

    /** READ, TAIL and LAST requests taken, since the node started. */
    public long readsTotal() {
        return traffic.reads();
    }

    /** Replies with an error since the node started, in the order of {@link ErrorCounts#CODES}. */
    public long[] errorsTotal() {
        return traffic.errors().copy();
    }

    Subscribers subscribers() {
        return subscribers;
    }

    LibrarySessions libraries() {
        return libraries;
    }

    LostTerms lostTerms() {
        return lostTerms;
    }

    Traffic traffic() {
        return traffic;
    }

    /** What all sessions have taken for pending replies. */
    ReplySlots slots() {
        return slots;
    }

    LogRecord view() {
        return view;
    }

    /** The options of the READ that is being parsed. */
    ReadOptions readOptions() {
        return readOptions;
    }

    /** To be called when a session may have begun or ceased to wait, or has another deadline. */
    void onChange(final ClientSession session) {
        if (!session.isWaiting()) {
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
        isTextAwaited |= session.awaitsText();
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
        final RoleKind role = log.role();
        final long term = log.term();
        final int leaderId = log.leaderId();
        final long commitIndex = log.commitIndex();
        final long confirmedRead = log.confirmedRead();
        final boolean acceptsAppends = log.acceptsAppends();
        final boolean transferring = log.isTransferring();
        final long event = log.events().last();
        final boolean changed = role != seenRole
                || term != seenTerm
                || leaderId != seenLeaderId
                || commitIndex != seenCommitIndex
                || confirmedRead != seenConfirmedRead
                || acceptsAppends != seenAcceptsAppends
                || transferring != seenTransferring
                || event != seenEvent;
        if (seenRole == RoleKind.LEADER && (role != RoleKind.LEADER || term != seenTerm)) {
            lostTerms.sinceNs(seenTerm, log.nowNs());
        }
        if (seenRole == RoleKind.LEADER && role != RoleKind.LEADER) {
            libraries.onLeadershipLost();
        }
        seenRole = role;
        seenTerm = term;
        seenLeaderId = leaderId;
        seenCommitIndex = commitIndex;
        seenConfirmedRead = confirmedRead;
        seenAcceptsAppends = acceptsAppends;
        seenTransferring = transferring;
        seenEvent = event;
        return changed;
    }
}
