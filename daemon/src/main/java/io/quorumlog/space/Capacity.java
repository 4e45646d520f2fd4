package io.quorumlog.space;

import io.quorumlog.codec.command.DiskUse;

/** One member's disk and memory, and the free space at which each kind of write stops there. */
final class Capacity {
    private static final long MIB = 1 << 20;
    /** Space comes back a file at a time, so a file takes at most this share of a small disk. */
    private static final int FILES_PER_DISK = 32;

    private static final long MAX_FILE_BYTES = 64 * MIB;

    /** How far a leader can rely on a voter's report. */
    enum State {
        /** It has reported on its present connection, a moment ago. */
        CURRENT,
        /** It is silent or away, and may have freed its disk since. Its report may delay a write, but must not delete anything. */
        LAST_SEEN,
        UNKNOWN
    }

    final int member;

    State state = State.UNKNOWN;
    boolean isLowOnMemory;
    /** In which the following were reported; 0 if they never were, or if the member was disconnected since. */
    long term;

    /** Until when its last report is current, unless its connection ends. */
    long currentUntilNs = Long.MIN_VALUE;

    long reportedFreeBytes;
    long matchIndex;
    long diskBytes;
    long largestFileBytes;
    long tableBytes;
    long logBytes;
    /** What is left once it has stored all of the leader's log. */
    long freeBytes;
    // When it was last sent entries while it was full, and its match index then.
    long offeredNs;
    long offeredAtIndex = -1;

    Capacity(final int member) {
        this.member = member;
    }

    long fileBytes() {
        return Math.min(MAX_FILE_BYTES, diskBytes / FILES_PER_DISK);
    }

    /** Cleaning needs room for two checkpoints and the copies of two files. The rest covers preallocation. */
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
