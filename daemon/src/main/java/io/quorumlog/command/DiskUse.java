package io.quorumlog.command;

import io.quorumlog.codec.command.Command;

/** The kinds of writes, in the order in which they stop as a disk fills. */
public enum DiskUse {
    MESSAGES,
    /** Deliveries, claims and plain entries. */
    DELIVERIES,
    /** Acknowledgments and other small changes, including XDEL, which may write more than it frees. */
    UPDATES,
    /** The cleaner's. */
    COPIES,
    /** Deletions of streams and of ranges, and whatever writes nothing. These never stop. */
    DELETIONS;

    public static DiskUse of(final Command command) {
        return switch (command) {
            case XADD -> MESSAGES;
            // MULTI stands for a transaction's appends.
            case XREADGROUP, XCLAIM, XAUTOCLAIM, APPEND, APPENDIF, APPENDONCE, APPENDIFONCE, MULTI -> DELIVERIES;
            case XACK,
                    XNACK,
                    XACKDEL,
                    XDELEX,
                    XDEL,
                    XGROUP,
                    XSETID,
                    XCFGSET,
                    EXPIRE,
                    PEXPIRE,
                    EXPIREAT,
                    PEXPIREAT,
                    PERSIST -> UPDATES;
            default -> DELETIONS;
        };
    }
}
