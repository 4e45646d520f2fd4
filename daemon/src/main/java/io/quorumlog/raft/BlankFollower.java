package io.quorumlog.raft;

/**
 * How far a leader is with ending one follower's blankness. A blank follower may have forgotten votes, acknowledged
 * entries and terms. It is counted again once its blankness ends, so all of that must have become harmless by then.
 * {@code docs/internals/blank-members.md} has the steps, and the reason for each.
 *
 * <p>One object a follower. It begins anew with each connection, because the follower may have a new disk.
 */
final class BlankFollower {
    private static final long NONE = 0;

    private long connectedNs;
    private long round;
    private long endIndex;
    private boolean told;

    BlankFollower(final long nowNs) {
        connectedNs = nowNs;
    }

    /** A connection begins, or ends. */
    void reset(final long nowNs) {
        connectedNs = nowNs;
        round = NONE;
        endIndex = NONE;
        told = false;
    }

    /** Whether a round that confirms this leader has yet to begin. */
    boolean needsRound() {
        return round == NONE && endIndex == NONE;
    }

    void confirmBy(final long newRound) {
        round = newRound;
    }

    /** The round whose answers confirm that this leader led after the follower was wiped. */
    long round() {
        return round;
    }

    boolean isConfirmed() {
        return endIndex != NONE;
    }

    /** The follower's blankness ends when it holds all entries up to {@code index}. */
    void confirmed(final long index) {
        endIndex = index;
    }

    /**
     * Whether a majority's answers are enough by now, in place of every other member's. Matters with more than three
     * members, some of them away. A candidate of a later term may have the follower's vote from before the wipe and
     * still collect others. How long it does so is not for the leader's own settings to say.
     *
     * @param campaignNs after which every candidate has given up
     */
    boolean majoritySuffices(final long nowNs, final long campaignNs) {
        return nowNs - connectedNs >= campaignNs;
    }

    /** Whether the follower holds what it must, so that the leader's messages end its blankness. */
    boolean isEnding(final long matchIndex) {
        return endIndex != NONE && matchIndex >= endIndex;
    }

    /** Whether the follower is yet to be told that its blankness ends. */
    boolean isUntold() {
        return !told;
    }

    void told() {
        told = true;
    }
}
