package io.quorumlog.raft;

import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.codec.peer.StartLog;
import io.quorumlog.codec.peer.VoteRequest;

/**
 * Tracks which members are blank, and holds the rules for bootstrapping a cluster.
 *
 * <p>A blank member has no trustworthy state (crash amnesia): its disk was empty at startup, so it is either new or has
 * lost its promises, or its log was damaged. Until a leader has brought it up to date ({@link BlankFollowers}), it
 * marks every message as blank, and those messages do not count for commits, reads or check-quorum.
 *
 * <p>No election relies on a blank member's memory. It needs all votes to become leader, also to bootstrap a cluster,
 * because any member that it passed over could hold the log. It votes for a candidate that is not blank only after every
 * other member has agreed ({@link VoteInquiries}). A member that knows it has lost entries does not vote at all.
 */
final class BlankState {
    private final RaftConfig config;
    private final MemberSlots members;
    private final RaftLog log;
    private final Connections connections;
    /** By slot, what the other members report. The handshake sets a flag; replies can only clear it. */
    private final boolean[] others;

    /** Never changes back to true. */
    private boolean blank;
    /** True if any member is known to have a log, which forbids bootstrapping. Matters only while blank. */
    private boolean logExists;
    /** True if this or another log is known to have held a {@code MEMBERS} entry. */
    private boolean haveMembersChanged;
    /** Sequence number of the record that ended the blank state; 0 if this process has not written one. */
    private long endSeq;

    BlankState(
            final RaftConfig config,
            final MemberSlots members,
            final RaftLog log,
            final Connections connections,
            final boolean blank) {
        this.config = config;
        this.members = members;
        this.log = log;
        this.connections = connections;
        this.blank = blank;
        others = new boolean[MemberSlots.CAPACITY];
        logExists = log.lastIndex() > 0;
    }

    boolean isBlank() {
        return blank;
    }

    /** A member reports itself as blank until the end of its blank state is durable. */
    boolean isReportedBlank(final long durableSeq) {
        return blank || durableSeq < endSeq;
    }

    void end() {
        blank = false;
    }

    void onEndPersisted(final long recordSeq) {
        endSeq = recordSeq;
    }

    boolean isOtherBlank(final int slot) {
        return others[slot];
    }

    void onHandshake(final int slot, final boolean isBlank) {
        others[slot] = isBlank;
    }

    /** Within one connection, a member can leave the blank state but cannot enter it. */
    void onReply(final int slot, final boolean isBlank) {
        others[slot] &= isBlank;
    }

    static boolean provesThatLogExists(final PeerMessage message) {
        return message instanceof AppendEntries
                || message instanceof StartLog
                || (message instanceof VoteRequest request && !isBootstrap(request));
    }

    /** Records that some member has a log. Returns true the first time. */
    boolean onLogExists() {
        final boolean isNew = !logExists;
        logExists = true;
        return isNew;
    }

    void onMembersChanged() {
        haveMembersChanged = true;
    }

    /**
     * A blank member relies on asking all other members. Once members have changed it cannot know who they are, so only a
     * leader can bring it back.
     */
    boolean isExcludedFromElections() {
        return blank && (haveMembersChanged || config.membership().isJoining());
    }

    /** Only a blank member that knows of no log may vote for a candidate that wants to bootstrap a cluster. */
    boolean allowsVoteFor(final VoteRequest request) {
        return !isBootstrap(request) || (blank && !logExists);
    }

    /** A blank candidate that has a log is not bootstrapping. It needs all votes, so any member may vote for it. */
    private static boolean isBootstrap(final VoteRequest request) {
        return request.isBlank() && request.lastIndex() <= 0;
    }

    /** Returns true if this member must ask all others before it votes for the candidate. */
    boolean needsInquiry(final VoteRequest request) {
        return blank && !request.isBlank();
    }

    /**
     * Returns the vote tally for a new election. A majority normally suffices, because it intersects every majority
     * that has promised anything. A blank member has forgotten its own promises, so it needs all votes. Its pre-vote
     * then proves that no member has entered the new term; in an earlier term it may already have led or campaigned.
     */
    Quorum newVotes() {
        final int[] voters = members.voterSlots();
        return blank ? new Quorum(voters, voters.length) : new Quorum(voters);
    }

    boolean allowsCampaign() {
        if (!blank) {
            return true;
        }
        final boolean couldLead = log.lastIndex() > 0 ? !log.hasLostEntries() : !logExists;
        return couldLead && !isExcludedFromElections() && connections.areAllUp();
    }

    /** Whether this member takes itself for a member of a new cluster. */
    boolean awaitsBootstrap() {
        return blank && !logExists && !isExcludedFromElections();
    }
}
