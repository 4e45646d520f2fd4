package io.quorumlog.raft;

/**
 * Decides when a leader's new entries leave as a batch, for the followers and for its own disk.
 *
 * <p>A batch costs each member a flush and several wake-ups, however small it is. Many clients with one append each would
 * make many small ones. So their entries are held while the batch before is uncommitted. The clients that its commit
 * answers are about to append again. Entries are held for these, too, but only for as long as each turn brings more.
 */
final class GroupCommit {
    private static final long NEVER = Long.MAX_VALUE;

    /** The end of the last batch. */
    private long releasedIndex;

    private long releasedBytes;
    private long lastBatchEntries;
    private long seenLastIndex;
    private long seenCommitIndex;
    /** The log's end once each client that the last commit answered has appended again. */
    private long expectedIndex;
    /** When the entries that are held leave at the latest. */
    private long untilNs = NEVER;

    private long deadlineNs = NEVER;

    GroupCommit(final long lastIndex) {
        releasedIndex = lastIndex;
    }

    /**
     * To be called once a turn, before anything is sent.
     *
     * @param appendedBytes of all entries that this leader has appended
     * @param isUrgent whether something else must leave now
     */
    void onTurn(
            final long nowNs,
            final long lastIndex,
            final long commitIndex,
            final long appendedBytes,
            final boolean isUrgent) {
        final boolean hasMoved = lastIndex != seenLastIndex || commitIndex != seenCommitIndex;
        if (commitIndex != seenCommitIndex) {
            expectedIndex = lastIndex + Math.min(commitIndex - seenCommitIndex, lastBatchEntries);
        }
        seenLastIndex = lastIndex;
        seenCommitIndex = commitIndex;
        final long entries = lastIndex - releasedIndex;
        if (entries == 0) {
            return;
        }
        untilNs = Math.min(untilNs, nowNs + RaftLimits.GATHER_NS);
        final boolean isWorthIt = lastBatchEntries + entries >= RaftLimits.GATHER_FROM_ENTRIES
                && appendedBytes - releasedBytes < RaftLimits.GATHER_BYTES;
        final boolean isBatchUnderWay = commitIndex < releasedIndex;
        if (isWorthIt && !isUrgent && nowNs < untilNs && (isBatchUnderWay || hasMoved && lastIndex < expectedIndex)) {
            deadlineNs = isBatchUnderWay ? untilNs : nowNs;
            return;
        }
        releasedIndex = lastIndex;
        releasedBytes = appendedBytes;
        lastBatchEntries = entries;
        untilNs = NEVER;
        deadlineNs = NEVER;
    }

    /** Whether any entry is held. */
    boolean isHolding() {
        return untilNs != NEVER;
    }

    /** Whether the entry of this index is held. */
    boolean holds(final long index) {
        return isHolding() && index > releasedIndex;
    }

    /** When the next turn is due at the latest. */
    long deadlineNs() {
        return deadlineNs;
    }
}
