package io.quorumlog.raft;

/** Readmits a leader's blank followers. {@link BlankFollower} holds the state of each, and describes the steps. */
final class BlankFollowers {
    private final Raft raft;
    private final Leader leader;
    private final ProgressTracker progress;
    private final BlankFollower[] followers;
    /** True if this leader and all its voters were blank, so this term bootstraps the cluster. */
    private boolean isBootstrap;

    BlankFollowers(final Raft raft, final Leader leader, final ProgressTracker progress) {
        this.raft = raft;
        this.leader = leader;
        this.progress = progress;
        followers = new BlankFollower[MemberSlots.CAPACITY];
        for (int slot = 0; slot < raft.members().size(); slot++) {
            onNewPeer(slot);
        }
    }

    void onNewPeer(final int slot) {
        followers[slot] = new BlankFollower(raft.nowNs());
    }

    void onBootstrap() {
        isBootstrap = true;
    }

    /** After an election that all members agreed to, connected followers need no further confirmation round. */
    void confirmConnected(final long firstIndexOfTerm) {
        for (int slot = 0; slot < raft.members().size(); slot++) {
            if (progress.of(slot).isConnected()) {
                followers[slot].confirmed(firstIndexOfTerm);
            }
        }
    }

    /** The follower may have a new disk on each connection, so readmission starts over. */
    void onConnection(final int slot) {
        followers[slot].reset(raft.nowNs());
    }

    /** Takes each blank follower one step further. */
    void advance() {
        for (int slot = 0; slot < raft.members().size(); slot++) {
            if (progress.of(slot).isBlank() && progress.isConnectedFollower(slot)) {
                advance(slot);
            }
        }
    }

    private void advance(final int slot) {
        final BlankFollower follower = followers[slot];
        if (follower.needsRound()) {
            follower.confirmBy(leader.requestRead());
        } else if (!follower.isConfirmed() && leader.hasCommittedInCurrentTerm() && raft.isMembershipCommitted()) {
            // Until a change is committed, the previous voters may have elected another leader.
            final boolean majoritySuffices = follower.majoritySuffices(
                    raft.nowNs(), raft.memberTimeouts().maxCampaignNs(raft.membership()));
            if (progress.isRoundConfirmedWithout(slot, follower.round(), majoritySuffices)) {
                follower.confirmed(raft.commitIndex());
            }
        }
    }

    boolean isConfirmed(final int slot) {
        return followers[slot].isConfirmed();
    }

    /** Returns true if the follower can be readmitted but no message has told it yet. */
    boolean needsNotice(final int slot) {
        return isReadmitted(slot) && followers[slot].isUntold();
    }

    /** Returns the flag that ends the blank state for a message that is about to be sent, and records it as sent. */
    boolean takeReadmissionFlag(final int slot) {
        final boolean isReadmitted = isReadmitted(slot);
        if (isReadmitted) {
            followers[slot].told();
        }
        return isReadmitted;
    }

    private boolean isReadmitted(final int slot) {
        return (isBootstrap && !leader.hasCommittedInCurrentTerm())
                || followers[slot].isEnding(progress.of(slot).matchIndex());
    }
}
