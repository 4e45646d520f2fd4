package io.quorumlog.space;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.peer.AppendReply;
import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.Retained;
import io.quorumlog.metrics.TrimCause;
import io.quorumlog.raft.Raft;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Applies {@code retain-bytes} and {@code retain-free-bytes}: when a member asks for space, and how far its leader trims.
 *
 * <p>A member asks for space only when it has deleted all that it may. Its request counts only if it had the newest
 * {@code TRIM} by then, so a member that deletes slowly causes no more trimming than a quick one.
 */
final class SizeRetention {
    /**
     * If a nearly full disk has less free space than this, a member whose log exceeds {@code retain-bytes} asks for space.
     */
    private static final long LAST_MOMENT_BYTES = 128L << 20;
    /** Two trims that are at most this far apart are attributed to the same load. */
    private static final long ONE_LOAD_NS = TimeUnit.SECONDS.toNanos(10);
    /** A trim that follows another this soon shows that the earlier one has freed too little. */
    private static final long SOON_NS = TimeUnit.SECONDS.toNanos(1);
    /** How long the members get to report the space that a trim has freed. */
    private static final long SETTLE_NS = TimeUnit.MILLISECONDS.toNanos(250);
    /** In a plain log, messages and their copies take at most this fraction. */
    private static final int PLAIN_LOG_SHARE = 10;

    private final SpaceHost host;
    private final ReplicaLog log;
    private final DiskSpace disk;
    private final Retention retention;
    private final MemberCapacity capacity;
    private final LongSupplier copiedBytes;
    private final LongSupplier messageBytes;
    private boolean isTooSmall;
    private long stoppedSinceNs;
    private long stepNs;
    private int newestFileAtStep;

    /** Creates the rules of one member. The suppliers return the estimates of the same names in {@code LogSamples}. */
    SizeRetention(
            final SpaceHost host,
            final ReplicaLog log,
            final Retention retention,
            final MemberCapacity capacity,
            final LongSupplier copiedBytes,
            final LongSupplier messageBytes,
            final long nowNs) {
        this.host = host;
        this.log = log;
        disk = host.diskSpace();
        this.retention = retention;
        this.capacity = capacity;
        this.copiedBytes = copiedBytes;
        this.messageBytes = messageBytes;
        stoppedSinceNs = nowNs;
        stepNs = nowNs - ONE_LOAD_NS;
    }

    /** Whether not even the deletion of the whole log would leave this much free. */
    boolean isUnreachable(final long freeBytes) {
        return freeBytes > 0
                && (freeBytes >= disk.totalBytes()
                        || (!disk.isDeleting() && disk.freeBytes() + log.bytes() < freeBytes));
    }

    /** Whether the disk has less free space than {@code retain-free-bytes}, and deleting entries is the remedy. */
    boolean isBelowFreeBytes(final Retained limits) {
        final long wanted = limits.freeBytes();
        if (wanted <= 0 || wanted >= disk.totalBytes() || disk.isDeleting()) {
            return false;
        }
        // If other files make the value unreachable, entries are deleted only to keep the disk from filling.
        return disk.isUsingReserve()
                || (disk.freeBytes() < wanted
                        && (!isUnreachable(wanted) || capacity.isNearlyFull() || capacity.isOwnDiskFull()));
    }

    /**
     * Whether the log exceeds {@code retain-bytes} on a disk that is about to fill. A log stays above that limit if its
     * oldest files can be deleted only together with newer ones.
     */
    private boolean isOverSizeLimit(final Retained limits) {
        return limits.bytes() > 0
                && !disk.isDeleting()
                && capacity.isNearlyFull()
                && disk.freeBytes() < LAST_MOMENT_BYTES
                && log.bytes() > limits.bytes();
    }

    /** Asks the leader for space, or tells it that this member would have to ask if it were promoted. */
    void report(final AppendReply reply) {
        final boolean votes = capacity.votes(host.memberId(), reply);
        // A deletion hides a lack of space, so the last result is kept until the deletion is over.
        isTooSmall = !votes
                && ((isTooSmall && disk.isDeleting())
                        || isBelowFreeBytes(host.mostGenerous())
                        || isOverSizeLimit(host.mostGenerous())
                        || disk.isAboutToFill());
        final boolean mayAsk = votes && !log.trimming().isTrimPending();
        reply.diskShort(mayAsk && isBelowFreeBytes(retention.limits()))
                .overSizeLimit(mayAsk && isOverSizeLimit(retention.limits()))
                .lacksSpace(isTooSmall);
    }

    /** Trims what exceeds {@code retain-bytes}. The cleaner's copies do not count where they would push plain entries out. */
    void applyLimit(final Raft raft) {
        final long limit = retention.limits().bytes();
        if (limit > 0) {
            long first = log.trimming().firstIndexWithin(limit);
            if (retention.isNew(raft, first) && hasPlainEntries()) {
                first = log.trimming().firstIndexWithin(limit + copiedBytes.getAsLong());
            }
            if (retention.isNew(raft, first)) {
                retention.trim(raft, first, TrimCause.RETAIN_BYTES, host.memberThatSets(Retained::bytes));
            }
        }
    }

    /** Trims for a voter that needs space now. */
    void serveRequests(final Raft raft, final long nowNs) {
        if (log.nextFirstIndex() > Math.max(1, log.firstIndex())) {
            stoppedSinceNs = nowNs;
            return;
        }
        final Retained limits = retention.limits();
        final int lowOnSpace = limits.freeBytes() > 0
                ? capacity.requester(report -> report.belowFreeBytesAt, isBelowFreeBytes(limits))
                : 0;
        final int overLimit =
                limits.bytes() > 0 ? capacity.requester(report -> report.overSizeLimitAt, isOverSizeLimit(limits)) : 0;
        if (lowOnSpace != 0) {
            trimIfNew(raft, step(capacity.missingFiles(lowOnSpace), nowNs), TrimCause.RETAIN_FREE_BYTES, lowOnSpace);
        } else if (overLimit != 0 && !(hasPlainEntries() && log.mayHaveMessagesOrCopies())) {
            trimOneFile(
                    raft, overLimit); // The member counts the copies too, so they must have no plain entry to displace.
        } else if (!isFullOfPlainEntries(limits.bytes())) {
            stoppedSinceNs = nowNs;
        } else if (nowNs - stoppedSinceNs >= SETTLE_NS) {
            stoppedSinceNs = nowNs;
            trimOneFile(raft, capacity.limiting(DiskUse.DELIVERIES).member);
        }
    }

    /** Whether any plain entry is not deleted, including the carried ones. */
    private boolean hasPlainEntries() {
        return log.lastClientIndex() >= Math.max(1, log.nextPlainTrimPoint());
    }

    /** Whether streams take so little of the log that a full disk is not their doing. */
    private boolean isPlainLog() {
        return messageBytes.getAsLong() <= log.bytes() / PLAIN_LOG_SHARE;
    }

    /**
     * Whether appends have stopped because the limit leaves a disk too little free space. They would then never resume.
     * If streams or other programs have filled the disk, writes are refused instead.
     */
    private boolean isFullOfPlainEntries(final long limit) {
        if (limit == 0
                || capacity.room(DiskUse.DELIVERIES) >= 0
                || capacity.successorForAppends() != 0
                || !isPlainLog()) {
            return false;
        }
        final Capacity full = capacity.limiting(DiskUse.DELIVERIES);
        final long neededBytes = capacity.neededBytes(full, DiskUse.DELIVERIES);
        final long usableBytes = full.logBytes + full.freeBytes;
        final boolean limitNeedsHeadroom = usableBytes >= Math.max(limit, 2 * neededBytes);
        final boolean limitExceedsDisk =
                limit > full.diskBytes - 2 * neededBytes && usableBytes > full.diskBytes / 3 * 2;
        return (limitNeedsHeadroom || limitExceedsDisk) && hasDeletedAll(full);
    }

    /** Whether a member has deleted what was trimmed. Its files may end at other indexes than the leader's. */
    private boolean hasDeletedAll(final Capacity member) {
        return !log.trimming().isTrimPending()
                && !disk.isDeleting()
                && member.state == Capacity.State.CURRENT
                && member.matchIndex >= log.trimming().trimIndex()
                && member.logBytes <= log.bytes() + member.largestFileBytes;
    }

    private void trimOneFile(final Raft raft, final int member) {
        trimIfNew(raft, log.trimming().trimIndexToFree(1, true), TrimCause.RETAIN_BYTES, member);
    }

    private void trimIfNew(final Raft raft, final long first, final TrimCause cause, final int member) {
        if (retention.isNew(raft, first)) {
            retention.trim(raft, first, cause, member);
        }
    }

    /**
     * The index to which the next trim for {@code retain-free-bytes} goes. A heavy load fills several files before a trim
     * has freed space, so a trim frees as many files as were created since the previous one, and at least one.
     * It frees no more than are missing, because each long step lets more files pass, and would justify the next one.
     */
    private long step(final long missingFiles, final long nowNs) {
        final long sinceNs = nowNs - stepNs;
        final int begun = sinceNs < ONE_LOAD_NS ? log.newestFile() - newestFileAtStep : 0;
        stepNs = nowNs;
        newestFileAtStep = log.newestFile();
        final int files = sinceNs < SOON_NS ? begun + 1 : Math.max(1, begun);
        return log.trimming()
                .trimIndexToFree(Math.clamp(missingFiles, 1, files), capacity.isAnyNearlyFull() || capacity.isTight());
    }
}
