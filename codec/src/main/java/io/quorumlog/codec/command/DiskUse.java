package io.quorumlog.codec.command;

/** The kinds of writes, in the order in which they stop as a disk fills. */
public enum DiskUse {
    MESSAGES,
    /**
     * Small messages of a transaction that finishes a job. They get most of the room for moves, but not all of it, so
     * that they can't block another queue's recurring job.
     */
    FOLLOW_UPS,
    /** Scheduled messages that are due, and dead letters. */
    MOVES,
    /** Deliveries, claims and plain entries. */
    DELIVERIES,
    /** Acknowledgments and other small changes, including XDEL, which may write more than it frees. */
    UPDATES,
    /** The cleaner's. */
    COPIES,
    /** Deletions of streams and of ranges. They never stop. */
    DELETIONS,
    /** The few small entries of administrative commands and of writers' registrations. They never stop. */
    CONTROL,
    /** No write at all. */
    NONE;

    /** Whether a full disk stops it. */
    public boolean isLimited() {
        return this != DELETIONS && this != CONTROL && this != NONE;
    }
}
