package io.quorumlog.space;

import io.quorumlog.codec.command.DiskUse;

/** One member's disk and memory, and the free space at which each kind of write stops there. */
final class Capacity {
    static final long NO_REQUEST = -1;

    private static final long MIB = 1 << 20;
    /** Space is reclaimed one file at a time, so a file takes at most this fraction of a small disk. */
    private static final int FILES_PER_DISK = 32;

    private static final long MAX_FILE_BYTES = 64 * MIB;

    /** How far a leader can rely on a voter's report. */
    enum State {
        /** The voter has reported recently, on its current connection. */
        CURRENT,
        /**
         * The voter is silent or disconnected, and may have freed its disk since. Its report may delay a write, but
         * must not cause a deletion.
         */
        LAST_SEEN,
        UNKNOWN
    }

    final int member;

    State state = State.UNKNOWN;
    boolean isLowOnMemory;
    /** The term of the last report on the disk; 0 if there was none, or if the member has been disconnected since. */
    long term;

    /** Until when the member's last report is current, unless its connection ends. */
    long currentUntilNs = Long.MIN_VALUE;

    long reportedFreeBytes;
    long matchIndex;
    long diskBytes;
    long largestFileBytes;
    long tableBytes;
    long logBytes;
    /** The free space that remains once the member has stored all of the leader's log. */
    long freeBytes;
    // When the member was last sent entries while its disk was full, and its match index then.
    long offeredNs;
    long offeredAtIndex = -1;

    // The match index at which a voter has asked for space, because of either retention setting.
    long belowFreeBytesAt = NO_REQUEST;
    long overSizeLimitAt = NO_REQUEST;
    boolean isNearlyFull;
    /** Whether a member without a vote has reported that its disk is too small for the log. */
    boolean lacksSpace;

    Capacity(final int member) {
        this.member = member;
    }

    void forgetRequests() {
        belowFreeBytesAt = NO_REQUEST;
        overSizeLimitAt = NO_REQUEST;
        isNearlyFull = false;
    }

    long fileBytes() {
        return Math.min(MAX_FILE_BYTES, diskBytes / FILES_PER_DISK);
    }

    /**
     * The free space that a kind of write needs. Cleaning needs space for two checkpoints and the copies of two files,
     * and the margin covers preallocation.
     */
    long neededBytes(final DiskUse use, final long checkpointBytes) {
        final long margin = Math.min(32 * MIB, diskBytes / 32);
        final long floor = margin + Math.min(2 * checkpointBytes, diskBytes / 8);
        final long copies = Math.min(2 * Math.max(fileBytes(), largestFileBytes), diskBytes / 4);
        return switch (use) {
            case MESSAGES -> floor + copies + 3 * margin;
            case FOLLOW_UPS -> floor + copies + 7 * margin / 4;
            case MOVES -> floor + copies + 3 * margin / 2;
            case DELIVERIES -> floor + copies + margin;
            case UPDATES -> floor + copies + margin / 2;
            case COPIES -> floor;
            case DELETIONS, CONTROL, NONE -> 0;
        };
    }
}
