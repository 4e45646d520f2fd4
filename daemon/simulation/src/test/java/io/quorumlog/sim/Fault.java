package io.quorumlog.sim;

import java.util.Locale;

/**
 * What goes wrong on purpose, by kind. {@link Simulation#happens} is asked each time that one is about to, and counts
 * it: so a run can leave a kind out, or one single occurrence, and else stay as it is up to there.
 */
enum Fault {
    // The network between members.
    LOSS,
    DUPLICATE,
    /** A frame is held up for long, and with it all behind it. */
    STALL,
    /** Members are far apart: a frame may take several election timeouts, and each way another time. */
    LONG_WAYS,
    /** A frame arrives before one that was sent earlier. */
    OVERTAKING,
    /** A frame arrives though its connection broke meanwhile. */
    LATE_FRAME,
    /** A bit of an entry is flipped on its way. */
    DAMAGED_FRAME,
    /** A member's way to another takes nothing now. */
    FULL_QUEUE,
    PARTITION,
    /** Two members can't reach each other; others reach both. */
    PARTIAL_CUT,
    /** Two halves that can't reach each other have one member in common that reaches all. */
    BRIDGE,
    /** Each member reaches its two neighbours in a ring. */
    RING,
    /** One member reaches all, and they nobody else. */
    STAR,
    /** Of what is cut, one direction stays. */
    ONE_WAY_CUT,
    /** A connection is gone, and nobody is told. */
    HALF_OPEN,
    /** A leader is cut off or paused until there is another one, and then that one. */
    DEPOSITION,
    /** Members are cut off for longer than any request may wait. */
    LONG_PARTITION,

    // Processes and machines.
    CRASH_BETWEEN_STEPS,
    CRASH_WITHIN_STEP,
    CRASH_WITHIN_FLUSH,
    CRASH_OF_ALL,
    /** A member is asked to hand over and end. */
    STOP,
    PAUSE,
    /** A member's clock runs too fast or too slow. */
    DRIFT,
    WALL_CLOCK_JUMP,
    /** A member's wall clock is wrong by years, for a while. */
    CLOCK_LIE,

    /** A member starts with another election timeout than the others. */
    CHANGED_TIMEOUT,
    /** A member starts with other retention settings than the others. */
    CHANGED_RETENTION,
    /** A member starts without what it had learned of the others' settings. */
    LOST_PEERS_FILE,
    /** One member goes down for the rest of the faults, and the others restart without it. */
    LONG_ABSENCE,
    /** A member starts with another program than before, newer or older. */
    OTHER_PROGRAM,
    /** Just when a leader raises the level, it or all others go down, and perhaps come back with the old program. */
    UPGRADE_BROKEN_OFF,

    // Disks.
    SLOW_FLUSH,
    FAILED_FLUSH,
    /** No flush or read of a disk ends for longer than any request may wait. */
    HUNG_DISK,
    /** The next file is not ready when the log wants it. */
    SLOW_FILE,
    FULL_DISK,
    /** While the disk hangs, the room that is reserved on it runs out. */
    UNRESERVED_ROOM,
    /** A record that no flush covered is gone after a crash. */
    LOST_RECORD,
    /** A record survives a crash behind one that does not. */
    HOLE,
    /** Of a record the first bytes survive a crash. */
    TORN_RECORD,
    /** Of a record the last bytes survive a crash, or some at its end. */
    LOST_BEGIN,
    /** A record that no flush covered has a wrong bit after a crash. */
    SPOILED_RECORD,
    /** A bit of a record that had been flushed is not what it was. */
    FLIPPED_BIT,
    /** Somebody deletes one of a log's files. */
    LOST_FILE,
    WIPED_DISK,
    /** A member's disk is replaced by an older copy of it. */
    RESTORED_COPY,
    /** After a crash the oldest of several files that were being deleted is back, and a younger one is gone. */
    DELETED_OUT_OF_ORDER,
    /** A member's disk has little room left, and says so. */
    SHORT_DISK,

    // Operators.
    /** ADD, REMOVE or REPLACE. */
    MEMBERSHIP_CHANGE,
    WRONG_ADDRESS,
    /** A fault is timed to hit a membership change, or a change to hit a readmission. */
    DISRUPTED_CHANGE,
    /** A leader pauses or crashes while a transaction is staged. */
    DISRUPTED_TRANSACTION,

    // Clients.
    TRANSFER,
    /** The log's first entries are given up, as many as somebody likes. */
    TRIM,
    /** A client goes away with requests unanswered, and comes back. */
    RECONNECT,
    SLOW_READER;

    private final String text = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** Its name for people. */
    String text() {
        return text;
    }
}
