package io.quorumlog.raft;

/** A leader's {@link Progress} for every follower, and the answers to all questions about a majority of them. */
final class ProgressTracker {
    private final Raft raft;
    private final int self;
    private final Progress[] followers;
    private final Quorum quorum;
    private final long[] perMember;

    ProgressTracker(final Raft raft) {
        this.raft = raft;
        self = raft.selfSlot();
        followers = new Progress[raft.members().size()];
        for (int slot = 0; slot < followers.length; slot++) {
            followers[slot] = new Progress(
                    raft.log().lastIndex() + 1,
                    raft.connections().isUp(slot),
                    raft.blankState().isOtherBlank(slot),
                    raft.nowNs());
        }
        quorum = new Quorum(followers.length);
        perMember = new long[followers.length];
    }

    Progress of(final int slot) {
        return followers[slot];
    }

    /** Returns the highest index that is durable on a majority. The leader counts like a follower (thesis 10.2.1). */
    long durableOnMajority() {
        for (int slot = 0; slot < followers.length; slot++) {
            perMember[slot] = slot == self ? raft.durableIndex() : followers[slot].countedIndex();
        }
        return quorum.reachedByMajority(perMember);
    }

    /** Returns the latest round that a majority has answered. */
    long roundOfMajority(final long ownRound) {
        for (int slot = 0; slot < followers.length; slot++) {
            perMember[slot] = slot == self ? ownRound : followers[slot].round();
        }
        return quorum.reachedByMajority(perMember);
    }

    /**
     * Check-quorum (thesis 6.2): a leader that cannot hear a majority must not prevent an election. A blank follower
     * may have elected another leader before its disk was wiped, so it counts only once that is ruled out.
     */
    boolean hearsMajority(final BlankFollowers blankFollowers) {
        for (int slot = 0; slot < followers.length; slot++) {
            final Progress follower = followers[slot];
            perMember[slot] = blankFollowers.isConfirmed(slot) ? follower.lastHeardNs() : follower.lastCountedNs();
        }
        perMember[self] = raft.nowNs();
        return raft.nowNs() - quorum.reachedByMajority(perMember)
                <= raft.config().electionTimeoutNs();
    }

    /** Returns true if a connected majority has all committed entries, so no commit waits for a lagging follower. */
    boolean isMajorityUpToDate() {
        for (int slot = 0; slot < followers.length; slot++) {
            perMember[slot] = followers[slot].isConnected() ? followers[slot].countedIndex() : 0;
        }
        perMember[self] = raft.commitIndex();
        return quorum.reachedByMajority(perMember) >= raft.commitIndex();
    }

    /** Returns true if all members but one, or if allowed a majority without that one, have answered a round. */
    boolean isRoundConfirmedWithout(final int exceptSlot, final long round, final boolean majoritySuffices) {
        int confirmations = 0;
        for (int slot = 0; slot < followers.length; slot++) {
            if (slot != exceptSlot && (slot == self || followers[slot].round() >= round)) {
                confirmations++;
            }
        }
        return confirmations == followers.length - 1
                || (majoritySuffices && confirmations >= Quorum.majority(followers.length));
    }

    boolean haveAllConnectedAnswered(final long round) {
        for (int slot = 0; slot < followers.length; slot++) {
            if (isConnectedFollower(slot) && followers[slot].round() < round) {
                return false;
            }
        }
        return true;
    }

    boolean areAllConnectedUpToDate() {
        for (int slot = 0; slot < followers.length; slot++) {
            final Progress follower = followers[slot];
            if (isConnectedFollower(slot)
                    && (follower.isBlank() || follower.matchIndex() < raft.log().lastIndex())) {
                return false;
            }
        }
        return true;
    }

    /** Returns the ID of the connected, non-blank follower with the longest log, or {@link Raft#NONE}. */
    int mostUpToDateFollower() {
        int best = Raft.NONE;
        long bestMatch = -1;
        for (int slot = 0; slot < followers.length; slot++) {
            if (isConnectedFollower(slot) && !followers[slot].isBlank() && followers[slot].matchIndex() > bestMatch) {
                best = raft.members().id(slot);
                bestMatch = followers[slot].matchIndex();
            }
        }
        return best;
    }

    boolean isConnectedFollower(final int slot) {
        return slot != self && followers[slot].isConnected();
    }

    void onHeartbeat() {
        for (final Progress follower : followers) {
            follower.onHeartbeat(raft.log().lastIndex());
        }
    }

    long matchIndex(final int slot) {
        return slot == self ? raft.durableIndex() : followers[slot].matchIndex();
    }

    long lastHeardNs(final int slot) {
        return slot == self ? raft.nowNs() : followers[slot].lastHeardNs();
    }
}
