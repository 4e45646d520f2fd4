package io.quorumlog.raft;

import io.quorumlog.codec.ProtocolException;
import io.quorumlog.codec.peer.AppendReply;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The leader role. Appends entries, replicates them while it flushes them, commits what is durable on a majority, and
 * steps down when it no longer hears a majority. Sends once per loop iteration, in {@link #sendPending()}, so entries
 * that arrive together are replicated together.
 */
final class Leader extends Role {
    /** The payload of a {@code LEVEL} entry: the level in two little-endian bytes, and no compaction mode. */
    private static final DirectBuffer RAISE = new UnsafeBuffer(new byte[] {Level.OLDEST, 0});

    private final Raft raft;
    private final RaftLog log;
    private final MemberSlots members;
    private final int self;
    private final ProgressTracker progress;
    private final BlankFollowers blankFollowers;
    private final GroupCommit groupCommit;
    private final ReadIndex readIndex = new ReadIndex();
    private final Replicator replicator;
    private final Heartbeats heartbeats;
    private final UncommittedBytes bytes;
    private final long firstIndexOfTerm;
    /** True if a blank member's vote counted, which implies the consent of all other members. */
    private final boolean inquired;

    /** When followers are told the commit index if no other message has carried it by then. */
    private long commitNoticeDeadlineNs = Long.MAX_VALUE;

    private boolean areProposalsPaused;

    private LeadershipTransfer transfer;
    /** The target of an aborted transfer that already has this leader's consent, and so can still win. */
    private int abortedTargetSlot = Membership.NO_SLOT;
    /** Once that member answers this round, it follows this leader again and no longer campaigns. */
    private long abortRound;

    Leader(final Raft raft, final boolean inquired) {
        super(RoleKind.LEADER);
        this.raft = raft;
        this.inquired = inquired;
        log = raft.log();
        members = raft.members();
        self = raft.selfSlot();
        progress = new ProgressTracker(raft);
        blankFollowers = new BlankFollowers(raft, this, progress);
        groupCommit = new GroupCommit(log.lastIndex());
        replicator = new Replicator(raft, progress, blankFollowers, groupCommit, readIndex);
        heartbeats = new Heartbeats(raft.memberTimeouts());
        bytes = new UncommittedBytes(log.lastIndex());
        firstIndexOfTerm = log.lastIndex() + 1;
    }

    @Override
    int leaderId() {
        return raft.config().memberId();
    }

    ProgressTracker progress() {
        return progress;
    }

    // Appending and committing.

    /**
     * Appends this term's first entry. Without one, entries of older terms would never be committed (thesis 6.4). In a log
     * of an older release, that entry raises the feature level, because nothing that this version writes may precede the raise.
     */
    @Override
    void begin() {
        if (raft.endBlankState(leaderId()) && log.lastIndex() == 0) {
            blankFollowers.onBootstrap();
        } else if (inquired) {
            blankFollowers.confirmConnected(firstIndexOfTerm);
        }
        if (log.lastIndex() == 0) {
            final DirectBuffer identity = raft.config().clusterIdentity();
            append(RecordKind.CLUSTER, identity, 0, identity.capacity());
        } else if (log.needsRaise()) {
            append(RecordKind.LEVEL, RAISE, 0, RAISE.capacity());
        } else {
            append(RecordKind.NO_OP, raft.config().clusterIdentity(), 0, 0);
        }
        heartbeats.start(raft.nowNs());
    }

    boolean acceptsProposals() {
        return !areProposalsPaused && acceptsWithin(RaftLimits.UNCOMMITTED_BYTES) && log.hasSpaceForClientEntry();
    }

    boolean awaitsCatchUp() {
        return !progress.isMajorityUpToDate() && progress.hearsMajority(blankFollowers);
    }

    long round() {
        return readIndex.round();
    }

    void pauseProposalsUntilCommit() {
        areProposalsPaused = true;
    }

    /** The limit is higher than for clients, so that heavy load cannot block the entry that trims the log. */
    boolean acceptsControlEntries() {
        return hasRoomForControlEntry() && hasCommittedInCurrentTerm();
    }

    long appendedBytes() {
        return bytes.appended();
    }

    boolean hasRoomForControlEntry() {
        return acceptsWithin(2 * RaftLimits.UNCOMMITTED_BYTES);
    }

    private boolean acceptsWithin(final long maxUncommittedBytes) {
        return transfer == null && bytes.uncommitted() <= maxUncommittedBytes && log.acceptsEntries();
    }

    long append(final byte kind, final DirectBuffer payload, final int offset, final int length) {
        return append(kind, false, payload, offset, length);
    }

    long append(
            final byte kind, final boolean hasMore, final DirectBuffer payload, final int offset, final int length) {
        raft.appendAsLeader(kind, hasMore, payload, offset, length);
        heartbeats.onRequest(raft.nowNs());
        bytes.onAppend(LogRecord.HEADER_LENGTH + length);
        return log.lastIndex();
    }

    @Override
    void onAppendReply(final int slot, final AppendReply reply) {
        if (reply.matchIndex() > log.lastIndex()) {
            throw new ProtocolException(
                    "match index " + reply.matchIndex() + " exceeds the leader's last index " + log.lastIndex());
        }
        if (reply.round() > readIndex.round()) {
            throw new ProtocolException(
                    "round " + reply.round() + " exceeds the leader's last round " + readIndex.round());
        }
        replicator.onAppendReply(slot, reply);
        advanceCommitIndex();
        blankFollowers.advance();
    }

    @Override
    void onDurable() {
        advanceCommitIndex();
    }

    /** Only an entry of this term is committed by counting replicas; older entries commit with it (thesis 3.6.2). */
    private void advanceCommitIndex() {
        final long index = progress.durableOnMajority();
        if (index <= raft.commitIndex() || log.termAt(index) != raft.term()) {
            return;
        }
        areProposalsPaused = false;
        raft.commitUpTo(index);
        bytes.onCommit(index, log.lastIndex());
        if (commitNoticeDeadlineNs == Long.MAX_VALUE) {
            commitNoticeDeadlineNs = raft.nowNs() + raft.config().heartbeatNs() / RaftLimits.COMMIT_NOTICE_SHARE;
        }
    }

    /** Until this is true, the leader does not know which entries earlier leaders have committed. */
    boolean hasCommittedInCurrentTerm() {
        return raft.commitIndex() >= firstIndexOfTerm;
    }

    // Membership.

    @Override
    void onNewPeer(final int slot) {
        progress.onNewPeer(slot);
        blankFollowers.onNewPeer(slot);
    }

    /** Called when this leader has appended a membership change. */
    void onMembershipChanged() {
        progress.onVotersChanged();
        if (abortedTargetSlot != Membership.NO_SLOT && !members.isMember(abortedTargetSlot)) {
            abortedTargetSlot = Membership.NO_SLOT;
        }
    }

    // Reads.

    /** Returns the round whose replies will confirm that this member was still leader after this call. */
    long requestRead() {
        heartbeats.onRequest(raft.nowNs());
        return readIndex.request();
    }

    /** Returns the latest round that a majority has answered; 0 until an entry of this term is committed. */
    long confirmedRead() {
        if (!hasCommittedInCurrentTerm()) {
            return 0;
        }
        return progress.roundOfMajority(readIndex.round());
    }

    // Leadership transfer.

    /** Starts a transfer. Returns null, or the reason why it cannot start. */
    String transferTo(final int target) {
        final int slot = members.slotOf(target);
        if (slot == Membership.NO_SLOT || !members.isMember(slot)) {
            return "member " + target + " is not in the cluster";
        }
        if (slot == self) {
            return "member " + target + " is already the leader";
        }
        if (!members.isVoter(slot)) {
            return "member " + target + " is a learner";
        }
        if (transfer != null) {
            return "a transfer to member " + members.id(transfer.targetSlot()) + " is in progress";
        }
        if (!progress.of(slot).isConnected()) {
            return "member " + target + " is not connected";
        }
        if (progress.of(slot).isBlank()) {
            return "member " + target + " is blank: its log was empty or damaged, and it has not caught up yet";
        }
        transfer = new LeadershipTransfer(slot, raft.nowNs(), raft.config().electionTimeoutNs());
        abortedTargetSlot = Membership.NO_SLOT;
        return null;
    }

    /** Records that this leader has granted the target's pre-vote. */
    void onTransferAgreed() {
        transfer.onAgreed(raft.nowNs());
    }

    private void abortTransfer() {
        if (transfer.isAgreed()) {
            abortedTargetSlot = transfer.targetSlot();
            abortRound = requestRead();
        }
        transfer = null;
    }

    /** Returns true if the target of the last transfer can still take over. */
    boolean isTransferOpen() {
        return transfer != null
                || (abortedTargetSlot != Membership.NO_SLOT
                        && progress.of(abortedTargetSlot).round() < abortRound);
    }

    boolean isTransferring() {
        return transfer != null;
    }

    /** Checks the deadline too: a leader that was paused may not have noticed yet that the transfer has expired. */
    boolean isTransferringTo(final int slot) {
        return transfer != null && transfer.targetSlot() == slot && raft.nowNs() < transfer.deadlineNs();
    }

    /**
     * Returns true if the follower was told to campaign, and so gets only regular heartbeats. Any message from the
     * leader cancels its campaign, and each read triggers a round of messages, so under heavy reads the campaign would
     * never finish.
     */
    private boolean isCampaigning(final int slot) {
        return !heartbeats.isDue()
                && transfer != null
                && transfer.isTold(slot)
                && progress.of(slot).isStreaming();
    }

    // Connections and timers.

    /**
     * A keep-alive counts for check-quorum. A follower on a slow link replies only after a whole message has arrived.
     * If it counted as absent until then, a leader that needs it would step down every time, and replication would
     * never finish.
     */
    @Override
    void onAlive(final int slot) {
        progress.of(slot).onAlive(raft.nowNs());
    }

    @Override
    void onConnection(final int slot, final boolean up) {
        if (up) {
            progress.of(slot).onConnected(raft.blankState().isOtherBlank(slot));
        } else {
            progress.of(slot).onDisconnected();
        }
        blankFollowers.onConnection(slot);
    }

    /** Returns true if there has been no request for a while and nothing waits for a follower's reply. */
    boolean isQuiescent() {
        return heartbeats.isIdle()
                && transfer == null
                && raft.commitIndex() >= log.lastIndex()
                && confirmedRead() >= readIndex.awaitedRound()
                && progress.areAllConnectedUpToDate();
    }

    @Override
    long deadlineNs() {
        final long deadlineNs =
                Math.min(groupCommit.deadlineNs(), Math.min(heartbeats.deadlineNs(), commitNoticeDeadlineNs));
        return transfer == null ? deadlineNs : Math.min(deadlineNs, transfer.deadlineNs());
    }

    @Override
    void fireTimers() {
        final long nowNs = raft.nowNs();
        if (transfer != null && nowNs >= transfer.deadlineNs()) {
            abortTransfer();
        }
        if (nowNs >= commitNoticeDeadlineNs) {
            sendCommitNotices();
        }
        if (nowNs >= heartbeats.deadlineNs()) {
            onHeartbeatTimer();
        }
    }

    private void onHeartbeatTimer() {
        if (raft.isDiskStalled()) {
            raft.stepDown("no write to the disk has completed for " + RaftLimits.STALLED_DISK_TIMEOUTS
                    + " election timeouts");
        } else if (!progress.hearsMajority(blankFollowers)) {
            raft.stepDown("no majority heard for an election timeout");
        } else {
            heartbeats.endInterval(log.lastIndex());
            progress.onHeartbeat();
            blankFollowers.advance();
            raft.electionTimer().onHeartbeatSent(raft.nowNs());
            heartbeats.fire(raft.nowNs(), isQuiescent() && progress.haveAllConnectedAnswered(readIndex.round()));
        }
    }

    // Sending.

    @Override
    void sendPending() {
        final boolean startsRound = readIndex.isRequested() || heartbeats.isDue();
        final boolean isUrgent = startsRound || transfer != null || !raft.isHardStateDurable();
        groupCommit.onIteration(raft.nowNs(), log.lastIndex(), raft.commitIndex(), bytes.appended(), isUrgent);
        if (!raft.isHardStateDurable()) {
            return; // This member was blank, and sends nothing until the end of that state is durable.
        }
        if (startsRound) {
            sendRound();
        } else {
            for (int slot = 0; slot < members.size(); slot++) {
                if (progress.isFollower(slot) && !sendEntries(slot) && blankFollowers.needsNotice(slot)) {
                    replicator.sendHeartbeat(slot);
                }
            }
        }
        if (transfer != null) {
            final int target = transfer.targetSlot();
            final Progress follower = progress.of(target);
            if (transfer.mayTell(follower.matchIndex(), log.lastIndex(), follower.messagesSent(), raft.nowNs())) {
                raft.sender().sendTimeoutNow(members.id(target));
            }
        }
    }

    /** Sends every follower a message of a new round: entries if it lacks any, otherwise a heartbeat. */
    private void sendRound() {
        readIndex.startRound();
        for (int slot = 0; slot < members.size(); slot++) {
            if (progress.isFollower(slot) && !isCampaigning(slot) && !sendEntries(slot)) {
                replicator.sendHeartbeat(slot);
            }
        }
        heartbeats.onSent();
    }

    private boolean sendEntries(final int slot) {
        return replicator.sendEntries(slot, heartbeats.isBusy() && transfer == null);
    }

    private void sendCommitNotices() {
        commitNoticeDeadlineNs = Long.MAX_VALUE;
        for (int slot = 0; slot < members.size(); slot++) {
            if (progress.isFollower(slot)
                    && !isCampaigning(slot)
                    && !replicator.isBatchingFor(slot)
                    && progress.of(slot).commitTold() < raft.commitIndex()) {
                replicator.sendHeartbeat(slot);
            }
        }
    }

    boolean isBatching() {
        return groupCommit.isHolding();
    }
}
