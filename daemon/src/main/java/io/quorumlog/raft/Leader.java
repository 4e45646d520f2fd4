package io.quorumlog.raft;

import io.quorumlog.codec.ProtocolException;
import io.quorumlog.codec.peer.AppendReply;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import org.agrona.DirectBuffer;

/**
 * Leads: takes entries, replicates them while it flushes them itself, commits what a majority holds durably, and leaves
 * office when it hears from no majority. Everything that goes out, goes out in {@link #sendPending()}, once a turn:
 * what came in together travels together.
 */
final class Leader extends Role {
    private final Raft raft;
    private final RaftLog log;
    private final Members members;
    private final Progress[] followers;
    private final BlankFollower[] blankness;
    private final GroupCommit gathering;
    private final Quorum quorum;
    private final long[] perMember;
    /**
     * Index of this term's first entry. Older entries are committed only together with an entry of this term (thesis
     * 3.6.2).
     */
    private final long firstIndexOfTerm;
    /** Whether this leader won with a blank member's vote, which rests on the answers of all other members. */
    private final boolean inquired;
    /** Whether this leader and all its voters were blank: it founds a new cluster. */
    private boolean founding;

    private long heartbeatDeadlineNs;
    private long lastIndexAtHeartbeat;
    /** Whether entries were appended between the last two heartbeats. */
    private boolean isBusy;

    private long commitNoticeDeadlineNs = Long.MAX_VALUE;
    private long round;
    private boolean roundWanted;
    private boolean heartbeatWanted;
    /** The newest round that a read or a blank follower waits for. */
    private long awaitedRound;
    /** Whether anything was asked of this leader since the last heartbeat. */
    private boolean wasAsked = true;
    /** Whether nothing was asked of it between the last two heartbeats. */
    private boolean isQuiet;

    private LeadershipTransfer transfer;
    /** The member that may still win because this leader agreed to it, though the transfer is over; no slot if none. */
    private int agreedSlot = Members.NONE;
    /** Once that member answers this round, it follows this leader, and campaigns no more. */
    private long takenBackRound;

    private long appendedBytes;
    /** {@link #appendedBytes} when the mark was set: these bytes are committed once {@link #byteMarkIndex} is. */
    private long byteMark;

    /** The log's last index when the mark was set. */
    private long byteMarkIndex;
    /** Bytes of entries that are known to be committed. Rises from mark to mark, so it may lag behind. */
    private long committedBytes;

    Leader(final Raft raft, final boolean inquired) {
        this.raft = raft;
        this.inquired = inquired;
        log = raft.log();
        members = raft.members();
        followers = new Progress[members.count()];
        blankness = new BlankFollower[members.count()];
        for (int slot = 0; slot < followers.length; slot++) {
            final boolean connected = raft.isConnected(slot);
            followers[slot] = new Progress(log.lastIndex() + 1, connected, raft.isBlank(slot), raft.nowNs());
            blankness[slot] = new BlankFollower(raft.nowNs());
        }
        gathering = new GroupCommit(log.lastIndex());
        quorum = new Quorum(members.count());
        perMember = new long[members.count()];
        firstIndexOfTerm = log.lastIndex() + 1;
        byteMarkIndex = log.lastIndex();
    }

    @Override
    RoleKind kind() {
        return RoleKind.LEADER;
    }

    @Override
    int leaderId() {
        return raft.config().memberId();
    }

    /** Appends this term's first entry. Without one, entries of older terms would never be committed (thesis 6.4). */
    @Override
    void begin() {
        founding = raft.endBlankness(leaderId()) && log.lastIndex() == 0;
        if (inquired && !founding) {
            for (int slot = 0; slot < followers.length; slot++) {
                if (followers[slot].isConnected()) {
                    blankness[slot].confirmed(firstIndexOfTerm);
                }
            }
        }
        if (log.lastIndex() == 0) {
            final DirectBuffer identity = raft.config().clusterIdentity();
            append(RecordKind.CLUSTER, identity, 0, identity.capacity());
        } else {
            append(RecordKind.NO_OP, raft.config().clusterIdentity(), 0, 0);
        }
        heartbeatDeadlineNs = raft.nowNs() + raft.heartbeatNs();
    }

    /** Whether a client's entry would be taken now. */
    boolean acceptsProposals() {
        return acceptsWithin(RaftLimits.UNCOMMITTED_BYTES) && log.hasSpaceForClientEntry(false);
    }

    /** Likewise for an entry of the cluster's own. Busy clients must not keep out the entry that trims the log. */
    boolean acceptsOwn() {
        return acceptsWithin(2 * RaftLimits.UNCOMMITTED_BYTES) && knowsWhatIsCommitted();
    }

    private boolean acceptsWithin(final long uncommittedBytes) {
        return transfer == null && appendedBytes - committedBytes <= uncommittedBytes && raft.hasRoom();
    }

    long append(final byte kind, final DirectBuffer payload, final int offset, final int length) {
        raft.appendOwn(kind, payload, offset, length);
        endRest();
        appendedBytes += LogRecord.HEADER_LENGTH + length;
        return log.lastIndex();
    }

    // Answers.

    @Override
    void onAppendReply(final int slot, final AppendReply reply) {
        if (reply.matchIndex() > log.lastIndex()) {
            throw new ProtocolException(
                    "match index " + reply.matchIndex() + " is behind the leader's last " + log.lastIndex());
        }
        if (reply.round() > round) {
            throw new ProtocolException("round " + reply.round() + " is ahead of the leader's last " + round);
        }
        final Progress follower = followers[slot];
        follower.onHeard(raft.nowNs(), reply.round(), reply.isBlank());
        follower.onMatch(reply.matchIndex());
        if (reply.isRefused() && follower.isCurrentRefusal(reply.prevIndex())) {
            final long bound = Math.min(reply.conflictIndex(), Math.min(reply.prevIndex() - 1, log.lastIndex()));
            // Where the logs agree only before this one's begin, the follower is sent that begin.
            follower.probe(
                    bound < log.baseIndex()
                            ? log.baseIndex()
                            : log.lastIndexWithTermAtMost(reply.conflictTerm(), bound) + 1);
        }
        advanceCommitIndex();
        endBlankness();
    }

    /** The leader counts itself like any follower, and only for what is durable on its own disk (thesis 10.2.1). */
    @Override
    void onDurable() {
        advanceCommitIndex();
    }

    /** Commits what a majority holds durably, if it is of this term; older entries commit with it (thesis 3.6.2). */
    private void advanceCommitIndex() {
        for (int slot = 0; slot < followers.length; slot++) {
            perMember[slot] = slot == members.self() ? raft.durableIndex() : followers[slot].countedIndex();
        }
        final long index = quorum.reachedByMajority(perMember);
        if (index <= raft.commitIndex() || log.termAt(index) != raft.term()) {
            return;
        }
        raft.commitUpTo(index);
        if (index == log.lastIndex()) {
            byteMark = appendedBytes;
            byteMarkIndex = index;
        }
        if (index >= byteMarkIndex) {
            committedBytes = byteMark;
            byteMark = appendedBytes;
            byteMarkIndex = log.lastIndex();
        }
        if (commitNoticeDeadlineNs == Long.MAX_VALUE) {
            commitNoticeDeadlineNs = raft.nowNs() + raft.config().heartbeatNs() / RaftLimits.COMMIT_NOTICE_SHARE;
        }
    }

    // Reads.

    /** The round whose answers will confirm that we led after this call (ReadIndex, thesis 6.4). */
    long requestRead() {
        roundWanted = true;
        endRest();
        awaitedRound = round + 1;
        return awaitedRound;
    }

    /**
     * The newest round that a majority has answered. 0 until an entry of this term is committed: before that, this
     * leader does not know what is committed.
     */
    long confirmedRead() {
        if (!knowsWhatIsCommitted()) {
            return 0;
        }
        for (int slot = 0; slot < followers.length; slot++) {
            perMember[slot] = slot == members.self() ? round : followers[slot].round();
        }
        return quorum.reachedByMajority(perMember);
    }

    /** Whether an entry of this term is committed, and with it all that any leader before had committed. */
    boolean knowsWhatIsCommitted() {
        return raft.commitIndex() >= firstIndexOfTerm;
    }

    // Blank followers.

    /** Takes each blank follower one step further; {@link BlankFollower} describes the steps. */
    private void endBlankness() {
        for (int slot = 0; slot < followers.length; slot++) {
            if (followers[slot].isBlank() && followers[slot].isConnected() && slot != members.self()) {
                endBlankness(slot);
            }
        }
    }

    private void endBlankness(final int slot) {
        final BlankFollower follower = blankness[slot];
        if (follower.needsRound()) {
            follower.confirmBy(requestRead());
        } else if (!follower.isConfirmed()
                && raft.commitIndex() >= firstIndexOfTerm
                && isConfirmedFor(slot, follower)) {
            follower.confirmed(raft.commitIndex());
        }
    }

    private boolean isConfirmedFor(final int slot, final BlankFollower follower) {
        int confirmations = 0;
        for (int other = 0; other < followers.length; other++) {
            if (other != slot && (other == members.self() || followers[other].round() >= follower.round())) {
                confirmations++;
            }
        }
        return confirmations == followers.length - 1
                || confirmations >= Quorum.majority(followers.length)
                        && follower.majoritySuffices(raft.nowNs(), raft.everyCampaignNs());
    }

    /** Whether the next message to a follower ends its blankness. */
    private boolean endsBlankness(final int slot) {
        return founding && raft.commitIndex() < firstIndexOfTerm
                || blankness[slot].isEnding(followers[slot].matchIndex());
    }

    private boolean tellsEnd(final int slot) {
        final boolean ends = endsBlankness(slot);
        if (ends) {
            blankness[slot].told();
        }
        return ends;
    }

    // Transfer.

    /** Begins to hand over. Returns null, or the reason why this leader can't. */
    String transferTo(final int target) {
        final int slot = members.slotOf(target);
        if (slot == Members.NONE) {
            return "member " + target + " is not one of the cluster";
        }
        if (slot == members.self()) {
            return "member " + target + " leads already";
        }
        if (transfer != null) {
            return "a transfer to member " + members.id(transfer.targetSlot()) + " is under way";
        }
        if (!followers[slot].isConnected()) {
            return "member " + target + " is not connected";
        }
        if (followers[slot].isBlank()) {
            return "member " + target + " is blank: its log was empty or damaged, and it is not brought up to date yet";
        }
        transfer = new LeadershipTransfer(slot, raft.nowNs(), raft.config().electionTimeoutNs());
        agreedSlot = Members.NONE;
        return null;
    }

    /** This leader has agreed that the target campaigns. */
    void onTransferAgreed() {
        transfer.onAgreed(raft.nowNs());
    }

    private void giveUpTransfer() {
        if (transfer.isAgreed()) {
            agreedSlot = transfer.targetSlot();
            takenBackRound = requestRead();
        }
        transfer = null;
    }

    /** Whether the target of the last transfer may still take over. */
    boolean isTransferOpen() {
        return transfer != null || agreedSlot != Members.NONE && followers[agreedSlot].round() < takenBackRound;
    }

    boolean isTransferring() {
        return transfer != null;
    }

    /** A leader that slept agrees to nothing any more, though it has not noticed yet that the transfer is over. */
    boolean isTransferringTo(final int slot) {
        return transfer != null && transfer.targetSlot() == slot && raft.nowNs() < transfer.deadlineNs();
    }

    /** The connected follower that holds most of the log and is not blank; 0 if there is none. */
    int mostUpToDateFollower() {
        int best = NO_LEADER;
        long bestMatch = -1;
        for (int slot = 0; slot < followers.length; slot++) {
            if (slot != members.self()
                    && followers[slot].isConnected()
                    && !followers[slot].isBlank()
                    && followers[slot].matchIndex() > bestMatch) {
                best = members.id(slot);
                bestMatch = followers[slot].matchIndex();
            }
        }
        return best;
    }

    // Rest.

    /** Whether nothing waits for a follower's answer, and nothing has been asked for a while. */
    boolean isQuiescent() {
        if (!isQuiet
                || wasAsked
                || transfer != null
                || raft.commitIndex() < log.lastIndex()
                || confirmedRead() < awaitedRound) {
            return false;
        }
        for (int slot = 0; slot < followers.length; slot++) {
            final Progress follower = followers[slot];
            if (slot != members.self()
                    && follower.isConnected()
                    && (follower.isBlank() || follower.matchIndex() < log.lastIndex())) {
                return false;
            }
        }
        return true;
    }

    private void endRest() {
        if (!wasAsked) {
            wasAsked = true;
            heartbeatDeadlineNs = Math.min(heartbeatDeadlineNs, raft.nowNs() + raft.heartbeatNs());
        }
    }

    // Time and sending.

    /**
     * A keep-alive counts for check-quorum. A follower on a slow link answers only when a whole message of entries has
     * arrived. If it were taken for gone meanwhile, a leader that needs it would step down each time, and the two could
     * never bring each other up to date.
     */
    @Override
    void onAlive(final int slot) {
        followers[slot].onAlive(raft.nowNs());
    }

    @Override
    void onConnection(final int slot, final boolean up) {
        if (up) {
            followers[slot].onConnected(raft.isBlank(slot));
        } else {
            followers[slot].onDisconnected();
        }
        blankness[slot].reset(raft.nowNs());
    }

    @Override
    long deadlineNs() {
        final long deadlineNs = Math.min(gathering.deadlineNs(), Math.min(heartbeatDeadlineNs, commitNoticeDeadlineNs));
        return transfer == null ? deadlineNs : Math.min(deadlineNs, transfer.deadlineNs());
    }

    @Override
    void fireTimers() {
        final long nowNs = raft.nowNs();
        if (transfer != null && nowNs >= transfer.deadlineNs()) {
            giveUpTransfer();
        }
        if (nowNs >= commitNoticeDeadlineNs) {
            commitNoticeDeadlineNs = Long.MAX_VALUE;
            for (int slot = 0; slot < followers.length; slot++) {
                if (slot != members.self()
                        && !isLeftToCampaign(slot)
                        && !isGatheredFor(followers[slot])
                        && followers[slot].commitTold() < raft.commitIndex()) {
                    sendHeartbeat(slot);
                }
            }
        }
        if (nowNs >= heartbeatDeadlineNs) {
            if (raft.isDiskStalled()) {
                raft.stepDown("no flush has completed for " + RaftLimits.STALLED_DISK_TIMEOUTS + " election timeouts");
                return;
            }
            if (!hearsMajority()) {
                raft.stepDown("no majority heard for an election timeout");
                return;
            }
            isQuiet = !wasAsked;
            wasAsked = false;
            isBusy = log.lastIndex() > lastIndexAtHeartbeat;
            lastIndexAtHeartbeat = log.lastIndex();
            for (final Progress follower : followers) {
                follower.onHeartbeat(log.lastIndex());
            }
            endBlankness();
            heartbeatDeadlineNs = nowNs + heartbeatNs();
            heartbeatWanted = true;
        }
    }

    /** Time until the next heartbeat: longer at rest, if all connected followers have answered the last one in time. */
    private long heartbeatNs() {
        return isQuiescent() && hasEverybodyAnswered() ? raft.restHeartbeatNs() : raft.heartbeatNs();
    }

    private boolean hasEverybodyAnswered() {
        for (int slot = 0; slot < followers.length; slot++) {
            if (slot != members.self() && followers[slot].isConnected() && followers[slot].round() < round) {
                return false;
            }
        }
        return true;
    }

    /**
     * Check-quorum (thesis 6.2): a leader that can't hear a majority must not keep the others from an election. A blank
     * follower may have elected another leader before its disk was wiped, so it counts only once that is ruled out.
     */
    private boolean hearsMajority() {
        for (int slot = 0; slot < followers.length; slot++) {
            final Progress follower = followers[slot];
            perMember[slot] = slot == members.self()
                    ? raft.nowNs()
                    : blankness[slot].isConfirmed() ? follower.lastHeardNs() : follower.lastCountedNs();
        }
        return raft.nowNs() - quorum.reachedByMajority(perMember)
                <= raft.config().electionTimeoutNs();
    }

    @Override
    void sendPending() {
        final boolean isUrgent = roundWanted || heartbeatWanted || transfer != null || !raft.isHardStateDurable();
        gathering.onTurn(raft.nowNs(), log.lastIndex(), raft.commitIndex(), appendedBytes, isUrgent);
        if (!raft.isHardStateDurable()) {
            return; // This member was blank until now. It sends nothing before the end of its blankness is durable.
        }
        if (roundWanted || heartbeatWanted) {
            round++;
            sendToAll();
            roundWanted = false;
            heartbeatWanted = false;
        } else {
            for (int slot = 0; slot < followers.length; slot++) {
                if (slot != members.self() && !sendEntries(slot) && endsBlankness(slot) && blankness[slot].isUntold()) {
                    sendHeartbeat(slot);
                }
            }
        }
        if (transfer != null) {
            final int target = transfer.targetSlot();
            final Progress follower = followers[target];
            if (transfer.mayTell(follower.matchIndex(), log.lastIndex(), follower.messagesSent(), raft.nowNs())) {
                raft.sender().sendTimeoutNow(members.id(target));
            }
        }
    }

    /** Whether entries are held back in this turn. */
    boolean isBatching() {
        return gathering.isHolding();
    }

    /** Whether a follower's next entries are held back. One that is behind goes on catching up. */
    private boolean isGatheredFor(final Progress follower) {
        return gathering.holds(follower.nextIndex())
                && follower.isStreaming()
                && follower.nextIndex() <= log.lastIndex();
    }

    /** Sends each follower entries if there are any for it, else a heartbeat. */
    private void sendToAll() {
        for (int slot = 0; slot < followers.length; slot++) {
            if (slot != members.self() && !isLeftToCampaign(slot) && !sendEntries(slot)) {
                sendHeartbeat(slot);
            }
        }
    }

    /**
     * Whether a follower was told to campaign, and therefore gets heartbeats only. Any message from the leader cancels
     * the target's campaign, and the target must ask for votes anew. Each read wants a round of messages: under many
     * reads, the campaign would never come to an end.
     */
    private boolean isLeftToCampaign(final int slot) {
        return !heartbeatWanted && transfer != null && transfer.isTold(slot) && followers[slot].isStreaming();
    }

    private boolean sendEntries(final int slot) {
        final Progress follower = followers[slot];
        boolean sent = false;
        for (int i = 0; i < RaftLimits.MESSAGES_A_TURN; i++) {
            final long first = follower.nextIndex();
            final boolean probing = !follower.isStreaming();
            if (!follower.maySend() || first > log.lastIndex() && !probing || isGatheredFor(follower)) {
                return sent;
            }
            if (first <= log.baseIndex()) {
                return sendBegin(slot) || sent;
            }
            if (first > log.lastIndex()) {
                raft.sender().sendAppendEntries(members.id(slot), first - 1, round, tellsEnd(slot));
                follower.onSent(first - 1, raft.commitIndex(), raft.nowNs());
                return true;
            }
            if (follower.isBlank() && first > raft.durableIndex()) {
                return sent; // See bytesOfMessage.
            }
            final boolean yields = first <= raft.commitIndex() && isBusy && transfer == null && isMajorityUpToDate();
            if (yields && !follower.mayCatchUp(raft.nowNs())) {
                return sent; // Others wait for the disks and processors that a catch-up keeps busy.
            }
            final long last = raft.sender()
                    .sendAppendEntries(
                            members.id(slot), first, round, tellsEnd(slot), bytesOfMessage(follower, yields));
            if (last < first) {
                return sent; // The connection has enough to carry for now.
            }
            follower.onSent(last, raft.commitIndex(), raft.nowNs());
            sent = true;
        }
        return sent;
    }

    /** Sends a follower that lacks entries from before this log's begin what the log begins with, as a probe. */
    private boolean sendBegin(final int slot) {
        final Progress follower = followers[slot];
        follower.probe(follower.nextIndex()); // It may have been streaming when the entries that it needs went.
        final boolean sent = raft.sender().sendStartLog(members.id(slot), round);
        if (sent) {
            follower.onSent(log.baseIndex(), raft.commitIndex(), raft.nowNs());
        }
        return sent;
    }

    /**
     * Whether a connected majority holds all committed entries. If so, no commit waits for a follower that lacks some.
     */
    private boolean isMajorityUpToDate() {
        for (int slot = 0; slot < followers.length; slot++) {
            perMember[slot] = followers[slot].isConnected() ? followers[slot].countedIndex() : 0;
        }
        perMember[members.self()] = raft.commitIndex();
        return quorum.reachedByMajority(perMember) >= raft.commitIndex();
    }

    /**
     * The most bytes of entries that the next message may carry. A blank follower gets only entries that are durable on
     * the leader's own disk. If the leader lost an entry in a crash, a blank follower could be the only member that
     * knows of it. That follower could not be elected, and would let no other member be elected.
     */
    private int bytesOfMessage(final Progress follower, final boolean yields) {
        final int bytes = !follower.isStreaming()
                ? RaftLimits.PROBE_BYTES
                : yields ? RaftLimits.CATCH_UP_BYTES : RaftLimits.BATCH_BYTES;
        if (!follower.isBlank()) {
            return bytes;
        }
        // Each entry takes at least a header, so nothing behind the last durable entry fits.
        return (int) Math.min(bytes, (raft.durableIndex() - follower.nextIndex() + 1) * LogRecord.HEADER_LENGTH);
    }

    private void sendHeartbeat(final int slot) {
        final Progress follower = followers[slot];
        if (follower.isConnected()) {
            final long prevIndex = Math.max(follower.nextIndex() - 1, log.baseIndex());
            raft.sender().sendAppendEntries(members.id(slot), prevIndex, round, tellsEnd(slot));
            follower.onSent(follower.nextIndex() - 1, raft.commitIndex(), raft.nowNs());
        }
    }

    // For STATUS.

    long matchIndex(final int slot) {
        return slot == members.self() ? raft.durableIndex() : followers[slot].matchIndex();
    }

    long lastHeardNs(final int slot) {
        return slot == members.self() ? raft.nowNs() : followers[slot].lastHeardNs();
    }
}
