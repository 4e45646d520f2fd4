package io.quorumlog.raft;

import io.quorumlog.codec.peer.VoteReply;

/**
 * Campaigns in a term of its own (thesis 3.4). It asks for votes only when its own vote and every entry that the
 * request speaks of would survive a crash. If it asked earlier, a crash could lose the end of the log that the request
 * claims. Votes given for the longer log would then count for the shorter one.
 */
final class Candidate extends Role {
    private final Raft raft;
    private final boolean transfer;
    private final Quorum votes;
    private long askedNs;
    private boolean asked;
    private boolean inquired;

    Candidate(final Raft raft, final boolean transfer) {
        super(RoleKind.CANDIDATE);
        this.raft = raft;
        this.transfer = transfer;
        votes = raft.blankState().newVotes();
    }

    @Override
    void begin() {
        onDurable();
    }

    @Override
    void onDurable() {
        if (asked || !raft.isHardStateDurable()) {
            return;
        }
        asked = true;
        askedNs = raft.nowNs();
        votes.vote(raft.selfSlot(), true);
        if (votes.isWon()) {
            raft.becomeLeader(false, votes.votes(raft.members()));
            return;
        }
        raft.resetElectionTimer(); // The voters' time begins when they are asked; our own disk may have been slow.
        raft.sender().requestVotes(false, transfer);
    }

    @Override
    void onVoteReply(final int slot, final VoteReply reply) {
        if (reply.isPreVote() || reply.requestedTerm() != raft.term()) {
            return; // Late: from the pre-vote, or from an earlier term.
        }
        if (raft.nowNs() >= deadlineNs()) {
            return; // Too late: the voter may have been wiped since, and count in another term. See BlankFollower.
        }
        if (reply.isBlank() && raft.membership().isChanged()) {
            return; // It did not know of the change, so it may have consulted the wrong members.
        }
        votes.vote(slot, reply.isGranted());
        inquired |= reply.isGranted() && reply.isBlank();
        if (votes.isWon()) {
            raft.becomeLeader(inquired, votes.votes(raft.members()));
        } else if (hasNoChance()) {
            raft.campaignAgainSoon("lost the election");
        }
    }

    /** Whether waiting is of no use: too few of the connected members have not refused. */
    private boolean hasNoChance() {
        int possible = 0;
        for (final int slot : raft.members().voterSlots()) {
            if (!votes.hasRefused(slot)
                    && (slot == raft.selfSlot() || raft.connections().isUp(slot))) {
                possible++;
            }
        }
        return !votes.wouldWinWith(possible);
    }

    @Override
    void onConnection(final int slot, final boolean up) {
        if (up && asked && raft.members().isVoter(slot)) {
            raft.sender().requestVote(slot, false, transfer);
        }
    }

    @Override
    long deadlineNs() {
        final long deadlineNs = raft.electionTimer().deadlineNs();
        return asked ? Math.min(deadlineNs, askedNs + raft.config().longestCampaignNs()) : deadlineNs;
    }

    @Override
    void fireTimers() {
        if (raft.nowNs() < deadlineNs()) {
            return;
        }
        if (asked) {
            raft.becomePreCandidate("no majority answered");
        } else {
            raft.resetElectionTimer(); // Our own disk is the one that is late.
        }
    }
}
