package io.quorumlog.raft;

/**
 * Group commit: decides when a leader releases new entries as one batch, to its followers and to its own disk.
 *
 * <p>However small a batch is, it costs each member a flush and several wake-ups, and many clients with one append each
 * would produce many small batches. So entries are held while the previous batch is uncommitted. The clients that its
 * commit answers are about to append again, so entries are held for them too, but only while each loop iteration brings
 * more.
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
    /** The latest time at which held entries are released. */
    private long untilNs = NEVER;

    private long deadlineNs = NEVER;

    GroupCommit(final long lastIndex) {
        releasedIndex = lastIndex;
    }

    /**
     * Called once per loop iteration, before anything is sent.
     *
     * @param appendedBytes the total size of all entries that this leader has appended
     * @param isUrgent true if another message must be sent now
     */
    void onIteration(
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
        final boolean isBatchInFlight = commitIndex < releasedIndex;
        if (isWorthIt && !isUrgent && nowNs < untilNs && (isBatchInFlight || hasMoved && lastIndex < expectedIndex)) {
            deadlineNs = isBatchInFlight ? untilNs : nowNs;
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

    /** Returns the latest time for the next loop iteration. */
    long deadlineNs() {
        return deadlineNs;
    }
}
