package io.quorumlog.raft;

/** A leader's {@link Progress} for every follower, and the answers to all questions about a majority of them. */
final class ProgressTracker {
    private final Raft raft;
    private final MemberSlots members;
    private final int self;
    private final Progress[] followers;
    private final long[] perMember = new long[MemberSlots.CAPACITY];
    private Quorum quorum;

    ProgressTracker(final Raft raft) {
        this.raft = raft;
        self = raft.selfSlot();
        members = raft.members();
        followers = new Progress[MemberSlots.CAPACITY];
        for (int slot = 0; slot < members.size(); slot++) {
            onNewPeer(slot);
        }
        onVotersChanged();
    }

    void onNewPeer(final int slot) {
        followers[slot] = new Progress(
                raft.log().lastIndex() + 1,
                raft.connections().isUp(slot),
                raft.blankState().isOtherBlank(slot),
                raft.nowNs());
    }

    void onVotersChanged() {
        quorum = new Quorum(members.voterSlots());
    }

    Progress of(final int slot) {
        return followers[slot];
    }

    /** Returns the highest index that is durable on a majority. The leader counts like a follower (thesis 10.2.1). */
    long durableOnMajority() {
        for (int slot = 0; slot < members.size(); slot++) {
            perMember[slot] = slot == self ? raft.durableIndex() : followers[slot].countedIndex();
        }
        return quorum.reachedByMajority(perMember);
    }

    /** Returns the latest round that a majority has answered. */
    long roundOfMajority(final long ownRound) {
        for (int slot = 0; slot < members.size(); slot++) {
            perMember[slot] = slot == self ? ownRound : followers[slot].round();
        }
        return quorum.reachedByMajority(perMember);
    }

    /**
     * Check-quorum (thesis 6.2): a leader that cannot hear a majority must not prevent an election. A blank follower
     * may have elected another leader before its disk was wiped, so it counts only once that is ruled out.
     */
    boolean hearsMajority(final BlankFollowers blankFollowers) {
        for (int slot = 0; slot < members.size(); slot++) {
            final Progress follower = followers[slot];
            perMember[slot] = blankFollowers.isConfirmed(slot) ? follower.lastHeardNs() : follower.lastCountedNs();
        }
        perMember[self] = raft.nowNs();
        return raft.nowNs() - quorum.reachedByMajority(perMember)
                <= raft.config().electionTimeoutNs();
    }

    /** Returns true if a majority that answers has all committed entries, so no commit waits for a lagging follower. */
    boolean isMajorityUpToDate() {
        final long sinceNs = raft.nowNs() - raft.config().electionTimeoutNs();
        for (int slot = 0; slot < members.size(); slot++) {
            final Progress follower = followers[slot];
            perMember[slot] = follower.isConnected() && follower.lastHeardNs() >= sinceNs ? follower.countedIndex() : 0;
        }
        perMember[self] = raft.commitIndex();
        return quorum.reachedByMajority(perMember) >= raft.commitIndex();
    }

    /** Returns true if all voters but one member, or if allowed a majority without that one, have answered a round. */
    boolean isRoundConfirmedWithout(final int exceptSlot, final long round, final boolean majoritySuffices) {
        final int voters = members.voterSlots().length;
        int confirmations = 0;
        for (final int slot : members.voterSlots()) {
            if (slot != exceptSlot && (slot == self || followers[slot].round() >= round)) {
                confirmations++;
            }
        }
        return confirmations == voters - (members.isVoter(exceptSlot) ? 1 : 0)
                || (majoritySuffices && confirmations >= Quorum.majority(voters));
    }

    /** Returns true if each follower of a majority has the entry after an index, or has all before it and has yet to answer a round. */
    boolean isInFlight(final long index, final long round, final boolean countsKeepAlives) {
        final long sinceNs = raft.nowNs() - raft.config().electionTimeoutNs();
        for (int slot = 0; slot < members.size(); slot++) {
            final Progress follower = followers[slot];
            final long heardNs = countsKeepAlives ? follower.lastHeardNs() : follower.roundAnsweredNs();
            final boolean isAwaited = follower.isConnected() && follower.round() < round && heardNs >= sinceNs;
            perMember[slot] = slot == self ? Long.MAX_VALUE : follower.countedIndex() + (isAwaited ? 1 : 0);
        }
        return quorum.reachedByMajority(perMember) > index;
    }

    boolean haveAllConnectedAnswered(final long round) {
        for (int slot = 0; slot < members.size(); slot++) {
            if (isConnectedFollower(slot) && followers[slot].round() < round) {
                return false;
            }
        }
        return true;
    }

    boolean areAllConnectedUpToDate() {
        for (int slot = 0; slot < members.size(); slot++) {
            final Progress follower = followers[slot];
            if (isConnectedFollower(slot)
                    && (follower.isBlank() || follower.matchIndex() < raft.log().lastIndex())) {
                return false;
            }
        }
        return true;
    }

    /** Returns the ID of the connected, non-blank voter with the longest log, or {@link Raft#NONE}. */
    int mostUpToDateFollower() {
        int best = Raft.NONE;
        long bestMatch = -1;
        for (final int slot : members.voterSlots()) {
            if (isConnectedFollower(slot) && !followers[slot].isBlank() && followers[slot].matchIndex() > bestMatch) {
                best = raft.members().id(slot);
                bestMatch = followers[slot].matchIndex();
            }
        }
        return best;
    }

    /** Returns true for every other member, voter or learner. */
    boolean isFollower(final int slot) {
        return slot != self && members.isMember(slot);
    }

    boolean isConnectedFollower(final int slot) {
        return isFollower(slot) && followers[slot].isConnected();
    }

    void onHeartbeat() {
        for (int slot = 0; slot < members.size(); slot++) {
            followers[slot].onHeartbeat(raft.log().lastIndex());
            followers[slot].sampleLag(raft.log().lastIndex(), raft.nowNs());
        }
    }

    boolean isUpToDate(final int slot) {
        return slot == self
                || followers[slot].isUpToDate(
                        raft.commitIndex(), raft.nowNs() - raft.config().electionTimeoutNs());
    }

    long matchIndex(final int slot) {
        return slot == self ? raft.durableIndex() : followers[slot].matchIndex();
    }

    long lastHeardNs(final int slot) {
        return slot == self ? raft.nowNs() : followers[slot].lastHeardNs();
    }
}
