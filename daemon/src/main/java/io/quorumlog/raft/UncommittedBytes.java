package io.quorumlog.raft;

/**
 * An upper bound on the bytes that a leader has appended but not committed, for back-pressure. It remembers one mark
 * instead of every entry's size, so the bound falls in steps.
 */
final class UncommittedBytes {
    private long appended;
    private long committed;
    /** The value of {@link #appended} when the log ended at {@link #markIndex}. */
    private long mark;

    private long markIndex;

    UncommittedBytes(final long lastIndex) {
        markIndex = lastIndex;
    }

    void onAppend(final int bytes) {
        appended += bytes;
    }

    void onCommit(final long commitIndex, final long lastIndex) {
        if (commitIndex >= markIndex) {
            committed = commitIndex == lastIndex ? appended : mark;
            mark = appended;
            markIndex = lastIndex;
        }
    }

    long appended() {
        return appended;
    }

    long uncommitted() {
        return appended - committed;
    }
}
