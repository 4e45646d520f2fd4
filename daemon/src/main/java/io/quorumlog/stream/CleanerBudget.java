package io.quorumlog.stream;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Raft;
import java.util.concurrent.TimeUnit;

/**
 * Limits what the {@link Cleaner} writes. Each byte that clients append earns it one byte of credit. A <em>waiver</em> lets
 * it move each message that is in the log at that moment once, without credit. Neither is renewed by its own writes, so it
 * comes to rest when clients do.
 */
final class CleanerBudget {
    /** Clients' entries queue behind the copies that are not committed yet. */
    private static final long WINDOW_BYTES = 1 << 20;

    /** Spaces out waivers, for applications that trim all the time and for disks that stay low. */
    private static final long WAIVED_NS_PER_BYTE = TimeUnit.SECONDS.toNanos(1) / (16 << 20);

    private final Raft raft;
    private final ReplicaLog log;

    private long countedTerm;
    private long countedBytes;
    private long credit;

    private boolean isWaiverWanted;
    private boolean hasWritesSinceWaiver;
    private long nextWaiverNs = Long.MIN_VALUE;
    private long waivedBefore;

    private long windowBytes;
    private long lastMoveIndex;

    CleanerBudget(final Raft raft, final ReplicaLog log) {
        this.raft = raft;
        this.log = log;
    }

    /** The bytes that this member has appended as leader since the last call. */
    long takeAppendedBytes() {
        if (countedTerm != raft.term()) {
            countedTerm = raft.term();
            countedBytes = 0;
            windowBytes = 0;
        }
        final long bytes = Math.max(0, raft.appendedBytes() - countedBytes);
        countedBytes += bytes;
        return bytes;
    }

    /** Attributes the latest entries to clients, and grants a waiver if one is due. */
    void earn(final long nowNs) {
        final long bytes = takeAppendedBytes();
        credit += bytes;
        hasWritesSinceWaiver |= bytes > 0;
        if (isWaiverWanted && nowNs >= nextWaiverNs) {
            waivedBefore = hasWritesSinceWaiver ? log.lastIndex() + 1 : waivedBefore;
            isWaiverWanted = false;
            hasWritesSinceWaiver = false;
        }
    }

    void requestWaiver() {
        isWaiverWanted = true;
    }

    /** Otherwise a year of credit could keep a log of live messages circling for another year. */
    void capCredit() {
        credit = Math.min(credit, log.bytes());
    }

    /** Whether a move of messages below this index may start now. */
    boolean allows(final long target) {
        return (target <= waivedBefore || credit > 0)
                && (windowBytes < WINDOW_BYTES || raft.commitIndex() >= lastMoveIndex);
    }

    /** Attributes the latest entries to such a move, and returns their size. */
    long spend(final long target, final long nowNs) {
        final long bytes = takeAppendedBytes();
        if (target <= waivedBefore) {
            nextWaiverNs = Math.max(nextWaiverNs, nowNs) + bytes * WAIVED_NS_PER_BYTE;
        } else {
            credit -= bytes;
        }
        windowBytes = (raft.commitIndex() >= lastMoveIndex ? 0 : windowBytes) + bytes;
        lastMoveIndex = log.lastIndex();
        return bytes;
    }
}
