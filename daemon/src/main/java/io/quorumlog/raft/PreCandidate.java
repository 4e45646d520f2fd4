package io.quorumlog.raft;

import io.quorumlog.codec.peer.VoteReply;

/**
 * Asks whether a majority would vote for it, before it raises its term (thesis 9.6). So a member that was cut off comes
 * back without deposing anyone. Promises nothing, changes nothing.
 *
 * <p>A member that a leader hands over to asks first, too. The other members then need not stick to that leader, but
 * the leader itself must agree, and it agrees only while the transfer lasts. So a target that was cut off or asleep
 * after it was told to campaign does not depose the leader later.
 */
final class PreCandidate extends Role {
    private final Raft raft;
    /** The leader that hands over, {@link #NO_LEADER} if none does. */
    private final int predecessor;

    private final Quorum votes;
    private final long sinceNs;

    PreCandidate(final Raft raft, final int predecessor) {
        super(RoleKind.PRE_CANDIDATE);
        this.raft = raft;
        this.predecessor = predecessor;
        sinceNs = raft.nowNs();
        votes = raft.blankState().newVotes();
    }

    /** When this round of pre-votes began. */
    long sinceNs() {
        return sinceNs;
    }

    @Override
    int leaderId() {
        return predecessor;
    }

    @Override
    void begin() {
        votes.vote(raft.selfSlot(), true);
        if (isWon()) {
            campaign("the only member");
        } else {
            raft.sender().requestVotes(true, isTransfer());
        }
    }

    private boolean isTransfer() {
        return predecessor != NO_LEADER;
    }

    void ask(final int slot) {
        raft.sender().requestVote(slot, true, isTransfer());
    }

    @Override
    void onVoteReply(final int slot, final VoteReply reply) {
        if (!reply.isPreVote() || reply.requestedTerm() != raft.term() + 1 || reply.isTransfer() != isTransfer()) {
            return; // Late: from an earlier round or term.
        }
        if (raft.nowNs() >= endNs()) {
            return; // This member slept. The voter may follow a leader by now, whose messages wait behind this reply.
        }
        votes.vote(slot, reply.isGranted());
        if (isWon() && !isTransfer()) {
            campaign("pre-" + votes.votes(raft.members()));
        }
    }

    private boolean isWon() {
        return votes.isWon()
                && (!isTransfer() || votes.hasGranted(raft.members().slotOf(predecessor)));
    }

    @Override
    void onConnection(final int slot, final boolean up) {
        if (up && raft.members().isVoter(slot)) {
            ask(slot);
        } else if (!up && raft.members().id(slot) == predecessor) {
            raft.becomePreCandidate("the leader's connection broke");
        }
    }

    /**
     * Once a transfer is agreed to, the campaign waits until the leader's other messages are read: it may have given up
     * since.
     */
    @Override
    long deadlineNs() {
        return isWon() ? raft.nowNs() : endNs();
    }

    /**
     * When this round of pre-votes ends. In a transfer it lasts one election timeout, as long as the leader's attempt,
     * which began earlier.
     */
    private long endNs() {
        return isTransfer()
                ? sinceNs + raft.config().electionTimeoutNs()
                : raft.electionTimer().deadlineNs();
    }

    @Override
    void fireTimers() {
        if (isWon()) {
            campaign("pre-" + votes.votes(raft.members()));
        } else if (raft.nowNs() >= endNs()) {
            raft.becomePreCandidate("no majority answered the pre-vote");
        }
    }

    /** Campaigns if this member still may: its disk may have worked when the round began, and hang now. */
    private void campaign(final String reason) {
        if (raft.mayCampaign()) {
            raft.becomeCandidate(isTransfer(), reason);
        } else {
            raft.campaignAgainSoon("won the pre-vote, but could write nothing now");
        }
    }
}
