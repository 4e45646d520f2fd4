package io.quorumlog.raft;

import io.quorumlog.codec.ProtocolException;
import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.peer.EntryBatch;
import io.quorumlog.codec.peer.StartLog;
import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;

/**
 * Follows a leader, or waits for one. Its answers are derived from state when they may leave, never queued: what it
 * acknowledges is the smaller of what is durable and what this leader has verified, so one flush gives one reply.
 */
final class Follower extends Role {
    private static final long NEVER = Long.MAX_VALUE;

    private final Raft raft;
    private final RaftLog log;
    private final Crc32c crc = new Crc32c();
    private int leaderId;
    /**
     * Up to this index, the log is known to equal the leader's. Never falls, because a leader never changes its own
     * log.
     */
    private long verifiedIndex;

    private long round;
    private long repliedRound;
    private long repliedMatch;
    private boolean replyOwed;
    private boolean refusalOwed;

    private long refusedPrevIndex;
    private long refusedPrevTerm;
    /** Whether the leader hands over to this member, and has sent no entries or heartbeat since. */
    private boolean handedOver;
    /**
     * When to campaign before the election timeout, because there are signs that nobody leads; {@link #NEVER} without
     * them.
     */
    private long earlyDeadlineNs = NEVER;

    private String earlyReason;

    Follower(final Raft raft, final int leaderId) {
        super(RoleKind.FOLLOWER);
        this.raft = raft;
        this.leaderId = leaderId;
        log = raft.log();
        verifiedIndex = log.baseIndex(); // A leader's log has all that was committed.
    }

    @Override
    int leaderId() {
        return leaderId;
    }

    /** Whether the leader's process may be gone: its connection broke, and it has not been heard of since. */
    boolean hasLostLeader() {
        return earlyDeadlineNs != NEVER;
    }

    /** The consistency check and what follows from it (thesis 3.5). The message is of the current term. */
    void onAppendEntries(final int from, final AppendEntries message) {
        onLeader(from, message.round());

        final long prevIndex = message.prevIndex();
        if (prevIndex < 0 || prevIndex == 0 && message.prevTerm() != 0) {
            throw new ProtocolException("invalid previous entry " + prevIndex + "@" + message.prevTerm());
        }
        // What is below the base is committed, so every leader of a later term has it, too.
        if (prevIndex > log.lastIndex()
                || prevIndex >= log.baseIndex() && log.termAt(prevIndex) != message.prevTerm()) {
            Invariant.checkAgreement(
                    prevIndex > raft.commitIndex(),
                    "a leader contradicts a committed entry (prev, commit)",
                    prevIndex,
                    raft.commitIndex());
            refusalOwed = true;
            refusedPrevIndex = prevIndex;
            refusedPrevTerm = message.prevTerm();
            return;
        }
        refusalOwed = false;
        final long lastVerified = append(prevIndex, message);
        verifiedIndex = Math.max(verifiedIndex, lastVerified);
        if (message.entryBytes() == 0 || round > repliedRound || lastVerified <= raft.durableIndex()) {
            replyOwed = true;
        }
        raft.commitUpTo(Math.min(message.leaderCommit(), verifiedIndex));
        if (message.endsBlankness() && raft.endBlankState(leaderId)) {
            replyOwed = true;
        }
    }

    private void onLeader(final int from, final long leaderRound) {
        if (leaderId == NO_LEADER) {
            leaderId = from;
            raft.onLeaderKnown();
        }
        Invariant.checkAgreement(leaderId == from, "two leaders in one term (leader, sender)", leaderId, from);
        earlyDeadlineNs = NEVER;
        handedOver = false;
        raft.onLeaderHeard();
        round = Math.max(round, leaderRound);
    }

    /**
     * The leader's log begins behind what this one lacks. If this log holds the entry before that begin, all before it
     * agrees, and nothing changes. The message is of the current term.
     */
    void onStartLog(final int from, final StartLog message) {
        onLeader(from, message.round());
        final LogRecord state = message.state();
        final long base = state.index();
        if (!state.isIntact(crc) || base < 1 || state.term() < 1 || state.term() > message.term()) {
            throw new ProtocolException("invalid snapshot: " + message);
        }
        if (base > log.lastIndex() || base >= log.baseIndex() && log.termAt(base) != state.term()) {
            if (!log.acceptsEntries()) {
                return;
            }
            Invariant.checkAgreement(
                    base > raft.commitIndex(),
                    "a leader contradicts a committed entry (base, commit)",
                    base,
                    raft.commitIndex());
            raft.installSnapshot(state);
        }
        refusalOwed = false;
        verifiedIndex = Math.max(verifiedIndex, base);
        replyOwed = true;
    }

    /**
     * Appends the entries that are new here. An entry that we hold with the same term is passed over, so that a late or
     * repeated message cuts nothing off; only a conflict supersedes. An atomic batch is appended whole or not at all.
     *
     * @return last index that this message has verified
     */
    private long append(final long prevIndex, final AppendEntries message) {
        long index = prevIndex;
        long lastTerm = message.prevTerm();
        boolean isInBatch = false;
        final EntryBatch entries = message.entries();
        while (entries.next()) {
            final LogRecord entry = entries.entry();
            if (entry.index() != index + 1 || entry.term() < Math.max(lastTerm, 1) || entry.term() > message.term()) {
                throw new ProtocolException(
                        "entry " + entry + " cannot follow " + index + "@" + lastTerm + " in term " + message.term());
            }
            lastTerm = entry.term();
            if (index < log.baseIndex()) {
                index++;
                continue; // It was trimmed, so it was committed.
            }
            if (isInBatch) {
                isInBatch = entry.hasMore();
                raft.appendReplicated(entry);
            } else if (index + 1 > log.lastIndex() || log.termAt(index + 1) != lastTerm) {
                if (!log.acceptsEntries()) {
                    return index;
                }
                isInBatch = entry.hasMore();
                final int batchBytes = isInBatch ? entries.verifyAtomicBatch(crc) : 0;
                if (isInBatch ? batchBytes == 0 : !entry.isIntact(crc)) {
                    throw new ProtocolException("entry " + entry + " has a wrong checksum");
                }
                if (!log.hasSpaceFor(entry, batchBytes)) {
                    return index;
                }
                Invariant.checkAgreement(
                        index + 1 > raft.commitIndex(),
                        "a committed entry would be overwritten (index, commit)",
                        index + 1,
                        raft.commitIndex());
                if (index + 1 <= verifiedIndex) {
                    throw new ProtocolException("entry " + entry + " overwrites an entry from the same leader");
                }
                if (isInBatch) {
                    log.reserveBatch(batchBytes);
                }
                raft.appendReplicated(entry);
            }
            index++;
        }
        return index;
    }

    @Override
    void sendPending() {
        if (leaderId == NO_LEADER || !raft.isHardStateDurable()) {
            return;
        }
        final long match = Math.min(raft.durableIndex(), verifiedIndex);
        if (refusalOwed) {
            final long bound = Math.min(refusedPrevIndex, log.lastIndex());
            // The base is committed, so it is where the logs agree at the latest.
            final long hint = Math.max(log.baseIndex(), log.lastIndexWithTermAtMost(refusedPrevTerm, bound));
            raft.sender().sendRefusal(leaderId, match, round, refusedPrevIndex, hint, log.termAt(hint));
        } else if (replyOwed || match > repliedMatch) {
            raft.sender().sendAppendReply(leaderId, match, round);
        } else {
            return;
        }
        refusalOwed = false;
        replyOwed = false;
        repliedMatch = match;
        repliedRound = round;
    }

    @Override
    void onConnection(final int slot, final boolean up) {
        if (raft.members().id(slot) != leaderId) {
            return;
        }
        if (up) {
            repliedMatch = 0;
        } else if (earlyDeadlineNs == NEVER) {
            campaignAfter(raft.electionTimer().staggerNs(leaderId), "the leader's connection broke");
        }
    }

    /** Gives the candidate that got this member's pre-vote a head start: two that campaign at once split the votes. */
    void yieldToCandidate(final long untilNs) {
        earlyDeadlineNs = Math.max(earlyDeadlineNs, untilNs);
    }

    /** Campaigns after a delay, unless a leader is heard before. For use when there are signs that nobody leads. */
    void campaignAfter(final long delayNs, final String reason) {
        earlyDeadlineNs = raft.nowNs() + delayNs;
        earlyReason = reason;
    }

    /**
     * The leader hands over to this member. The campaign begins only when the leader's other messages have been read:
     * it may have given up long ago.
     */
    void onTimeoutNow() {
        handedOver = true;
    }

    @Override
    long deadlineNs() {
        return handedOver ? raft.nowNs() : Math.min(raft.electionTimer().deadlineNs(), earlyDeadlineNs);
    }

    @Override
    void fireTimers() {
        if (handedOver) {
            handedOver = false; // If this member can't campaign now, the leader tells it again.
            if (raft.mayCampaign() && !raft.isBlank()) {
                sendPending(); // The leader needs such answers from a majority.
                raft.becomePreCandidateInPlaceOf(leaderId);
            }
            return;
        }
        if (raft.nowNs() < deadlineNs()) {
            return;
        }
        final boolean early = raft.nowNs() >= earlyDeadlineNs;
        if (raft.mayCampaign()) {
            raft.becomePreCandidate(early ? earlyReason : "no leader heard for an election timeout");
        } else if (early) {
            earlyDeadlineNs = raft.nowNs() + raft.config().heartbeatNs();
        } else {
            raft.resetElectionTimer();
        }
    }
}
