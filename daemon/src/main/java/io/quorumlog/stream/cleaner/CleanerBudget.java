package io.quorumlog.stream.cleaner;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.stream.StreamWriter;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Limits what the {@link Cleaner} writes. Each byte that clients append earns it one byte of credit. A <em>waiver</em> lets
 * it move each message that is in the log at that moment once, without credit. Neither is renewed by its own writes, so it
 * comes to rest when clients do.
 */
final class CleanerBudget {
    /** Clients' entries queue behind the copies that are not committed yet. */
    private static final long WINDOW_BYTES = 1 << 20;

    /** What may be written on a full disk. It is enough to release a file that a few small messages keep. */
    private static final long FULL_DISK_BYTES = 1 << 20;

    private static final long FIRST_RENEWAL_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    /** Spaces out waivers, for applications that trim all the time and for disks that stay low. */
    private static final long WAIVED_BYTES_PER_SECOND = 256 << 10;

    /** The same while a disk is nearly full, because XADD then waits for the cleaner. */
    private static final long URGENT_BYTES_PER_SECOND = 16 << 20;

    private final Raft raft;
    private final ReplicaLog log;
    private final StreamWriter writer;
    private final BooleanSupplier isAnyDiskLow;
    private final BooleanSupplier isDiskFull;

    // The state up to which writes are attributed to clients or to the leader.
    private long countedTerm;
    private long countedBytes;
    private long countedChanges;
    private long countedFirstIndex;

    private long credit;

    private boolean isWaiverWanted;
    private boolean hasChangesSinceWaiver;
    private long waivedBefore;
    private long waivedBytes;
    private long lastWaivedMoveNs;

    private long windowBytes;
    private long lastMoveIndex;

    private long fullDiskBytes;
    private long baseIndex;
    private boolean isRenewalWanted;
    private long renewedNs;
    private long renewalPauseNs;

    CleanerBudget(
            final Raft raft,
            final ReplicaLog log,
            final StreamWriter writer,
            final BooleanSupplier isAnyDiskLow,
            final BooleanSupplier isDiskFull) {
        this.raft = raft;
        this.log = log;
        this.writer = writer;
        this.isAnyDiskLow = isAnyDiskLow;
        this.isDiskFull = isDiskFull;
    }

    /** The bytes that this member has appended as leader since the last call. */
    long takeAppendedBytes() {
        if (countedTerm != raft.term()) {
            countedTerm = raft.term();
            countedBytes = 0;
            hasChangesSinceWaiver = true;
            waivedBytes = 0;
            windowBytes = 0;
            resetFullDisk();
        }
        countedChanges = writer.changes;
        countedFirstIndex = log.nextFirstIndex();
        final long bytes = Math.max(0, raft.appendedBytes() - countedBytes);
        countedBytes += bytes;
        return bytes;
    }

    /** Attributes the latest entries to clients, and grants a waiver if one is due. */
    void earn(final long nowNs) {
        final boolean hasChangedStreams = writer.changes != countedChanges;
        hasChangesSinceWaiver |= hasChangedStreams || log.nextFirstIndex() != countedFirstIndex;
        if (log.baseIndex() != baseIndex) {
            baseIndex = log.baseIndex();
            resetFullDisk();
        }
        // A full disk refuses XADD, so such a change has probably removed messages.
        isRenewalWanted |= hasChangedStreams && fullDiskBytes > 0;
        renewFullDiskBytes(nowNs);
        credit += takeAppendedBytes();
        if (isWaiverWanted && isPauseOver(nowNs)) {
            isWaiverWanted = false;
            grantWaiver();
        }
    }

    private void resetFullDisk() {
        fullDiskBytes = 0;
        isRenewalWanted = false;
        renewalPauseNs = 0;
    }

    /** The pause doubles, so that a series of commands that remove messages does not fill the disk with copies. */
    private void renewFullDiskBytes(final long nowNs) {
        if (isRenewalWanted
                && fullDiskBytes >= FULL_DISK_BYTES
                && (renewalPauseNs == 0 || nowNs - renewedNs >= renewalPauseNs)) {
            fullDiskBytes = 0;
            isRenewalWanted = false;
            renewedNs = nowNs;
            renewalPauseNs = Math.max(FIRST_RENEWAL_PAUSE_NS, 2 * renewalPauseNs);
        }
    }

    private boolean isPauseOver(final long nowNs) {
        final long rate = isAnyDiskLow.getAsBoolean() ? URGENT_BYTES_PER_SECOND : WAIVED_BYTES_PER_SECOND;
        return waivedBytes == 0 || nowNs - lastWaivedMoveNs >= TimeUnit.MILLISECONDS.toNanos(1000 * waivedBytes / rate);
    }

    /** Changes to groups alone renew no waiver, because even idle consumers make them. */
    private void grantWaiver() {
        if (raft.role() == RoleKind.LEADER && (hasChangesSinceWaiver || log.lastClientIndex() >= waivedBefore)) {
            waivedBefore = log.lastIndex() + 1;
            waivedBytes = 0;
            hasChangesSinceWaiver = false;
        }
    }

    void requestWaiver() {
        isWaiverWanted = true;
    }

    void renewWaiver() {
        hasChangesSinceWaiver = true;
        requestWaiver();
    }

    /** Otherwise a year of credit could keep a log of live messages circling for another year. */
    void capCredit() {
        credit = Math.min(credit, log.bytes());
    }

    /** A pass that reached beyond the waiver would need credit even for the messages that the waiver covers. */
    long limitToWaiver(final long released, final long target) {
        return released < waivedBefore ? Math.min(target, waivedBefore) : target;
    }

    /** Whether a move of messages below this index may start now. */
    boolean allows(final long target) {
        return (target <= waivedBefore || credit > 0)
                && (windowBytes < WINDOW_BYTES || raft.commitIndex() >= lastMoveIndex)
                && (fullDiskBytes < FULL_DISK_BYTES || !isDiskFull.getAsBoolean());
    }

    /** Attributes the latest entries to such a move, and returns their size. */
    long spend(final long target, final long nowNs) {
        final long bytes = takeAppendedBytes();
        if (target <= waivedBefore) {
            waivedBytes += bytes;
            lastWaivedMoveNs = nowNs;
        } else {
            credit -= bytes;
        }
        fullDiskBytes += isDiskFull.getAsBoolean() ? bytes : 0;
        windowBytes = (raft.commitIndex() >= lastMoveIndex ? 0 : windowBytes) + bytes;
        lastMoveIndex = log.lastIndex();
        return bytes;
    }
}
