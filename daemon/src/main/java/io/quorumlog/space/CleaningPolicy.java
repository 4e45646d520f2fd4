package io.quorumlog.space;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.log.DiskWait;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.state.Compaction;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.cleaner.Cleaner;
import io.quorumlog.stream.cleaner.DamageGuard;
import io.quorumlog.stream.cleaner.LogSamples;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Decides how much of the log's start a leader cleans. Cleaning must free more bytes than it copies, or a third as many
 * once messages are about to be refused. Entries that were trimmed in order to erase them are cleaned at any cost. Only
 * trimmed entries are cleaned, unless compaction may trim. Cleaning proceeds in steps, whose copies fit the free space.
 * A step carries the plain entries ({@link CarryPolicy}), trims, and then makes one pass of the {@link Cleaner}.
 *
 * <p>Under the normal ratio, copies add at most as much as clients write, and the cleaner stops when clients stop
 * writing.
 */
final class CleaningPolicy {
    private static final int URGENT_PRICE = 3;
    /**
     * The bytes that may be copied per byte freed while due messages, dead letters or small follow-ups lack space.
     * Moved messages and finished jobs leave scattered gaps, and the queue stalls until those gaps are reclaimed.
     */
    private static final int STALLED_QUEUE_PRICE = 128;
    /** What a step may write even without free space: enough to release files that a few small messages keep. */
    private static final long FULL_DISK_BYTES = 1 << 20;
    /** Limits the rate of cleaning that only erases, because some applications trim all the time. */
    private static final long ERASING_NS_PER_BYTE = TimeUnit.SECONDS.toNanos(4) >> 20;

    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long WARNING_PAUSE_NS = TimeUnit.MINUTES.toNanos(10);
    /** The pause between two leadership transfers. A transfer that fails blocks writes for an election timeout. */
    private static final long HAND_OVER_PAUSE_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long URGENT_RECHECK_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Raft raft;
    private final ReplicaLog log;
    private final Streams streams;
    private final LogSamples samples;
    private final Cleaner cleaner;
    private final CarryPolicy carrying;
    private final DamageGuard damage;
    private final Retention retention;
    private final MemberCapacity capacity;
    private final BackupHold backupHold;
    private final Consumer<String> warnings;
    private final DiskWait samplesRead;
    private final Runnable updateSamples = this::updateSamples;
    private boolean areSamplesCurrent;
    private long recheckedNs;
    private long stepEnd;
    private long fullDiskBytes;
    private boolean isStepOpen;
    private boolean isErasing;
    private boolean isBehind;
    private long activeNs;
    private long erasedBefore;
    private long erasedAtOnceBefore;
    private long requestTerm;
    private long nextErasureNs;
    private long nextWarningNs;
    private long nextHandOverNs = Long.MIN_VALUE;
    private long stalledUntilNs = Long.MIN_VALUE;
    private boolean isQueueStalled;

    CleaningPolicy(
            final Raft raft,
            final ReplicaLog log,
            final Streams streams,
            final LogSamples samples,
            final Cleaner cleaner,
            final CarryPolicy carrying,
            final DamageGuard damage,
            final Retention retention,
            final MemberCapacity capacity,
            final BackupHold backupHold,
            final Consumer<String> warnings,
            final long nowNs) {
        this.backupHold = backupHold;
        this.warnings = warnings;
        nextWarningNs = nowNs;
        this.raft = raft;
        this.log = log;
        samplesRead = new DiskWait(log.reader().reads());
        this.streams = streams;
        this.samples = samples;
        this.cleaner = cleaner;
        this.carrying = carrying;
        this.damage = damage;
        this.retention = retention;
        this.capacity = capacity;
        recheckedNs = nowNs;
        activeNs = nowNs;
        nextErasureNs = nowNs;
    }

    /** Continues the current step. */
    void onIteration(final long nowNs) {
        if (!carrying.dropDeleted()) {
            return;
        }
        if (carrying.isBusy()) {
            activeNs = nowNs;
            carry();
        }
        if (!cleaner.isRunning()) {
            return;
        }
        activeNs = nowNs;
        try {
            cleaner.onIteration(nowNs);
        } finally {
            if (capacity.room(DiskUse.COPIES) < 0 && writtenBytes() >= fullDiskBytes) {
                cleaner.stop();
            }
        }
    }

    /** A step that runs out of space trims as far as it has carried. */
    private void carry() {
        final long room = capacity.room(DiskUse.COPIES);
        if (carrying.carrySlice(room < 0 ? fullDiskBytes : carrying.writtenBytes() + room + 1)) {
            return;
        }
        final long end = carrying.carriedEnd();
        if (trimAndMove(end)) {
            carrying.stop();
        }
    }

    /** Returns false if Raft accepts nothing now. */
    private boolean trimAndMove(final long end) {
        if (end > log.nextFirstIndex() && !retention.compact(raft, end)) {
            return false;
        }
        stepEnd = end;
        cleaner.start(end);
        return true;
    }

    private long writtenBytes() {
        return carrying.writtenBytes() + cleaner.writtenBytes();
    }

    /** Whether a step is copying. */
    boolean isRunning() {
        return carrying.isRunning() || cleaner.isRunning();
    }

    /** Whether {@link #onIteration} can continue at once. */
    boolean isBusy() {
        return carrying.isBusy() || cleaner.isBusy();
    }

    /** Called when a due message, a dead letter or a small follow-up lacks disk space. */
    void onMoveRefused(final long nowNs) {
        stalledUntilNs = nowNs + RETRY_NS;
    }

    /** Has the log trimmed and cleaned below a committed index, without pauses. That deletes no plain entry. */
    void eraseAtOnce(final long index) {
        erasedAtOnceBefore = Math.max(requestedEnd(), index);
        requestTerm = raft.term();
    }

    /** A request of an earlier term trims nothing more, because its client may have given up long ago. */
    private long requestedEnd() {
        return requestTerm == raft.term() ? erasedAtOnceBefore : Math.min(erasedAtOnceBefore, log.firstIndex());
    }

    boolean isErasingAtOnce() {
        return requestedEnd() > log.releasedBefore();
    }

    /** When a step last ran. */
    long activeNs() {
        return activeNs;
    }

    /**
     * Whether {@link #plan} should run again at once. That is so while a disk is low and the estimate of live bytes is
     * incomplete, and when a disk read for that estimate has finished.
     */
    boolean isBehind() {
        return (isBehind && !samplesRead.isWaiting()) || samplesRead.isDue();
    }

    private void updateSamples() {
        areSamplesCurrent = false;
        areSamplesCurrent = samples.update(raft.commitIndex());
    }

    /** Compaction copies nothing in a log of only plain entries. Deleted streams count, because their messages are garbage. */
    private boolean mayCarry() {
        return capacity.hasStreams() || samples.hasMessages();
    }

    /** Updates the estimate of live bytes, and starts the next step if one is due. */
    void plan(final long nowNs) {
        isBehind = false;
        isQueueStalled = nowNs < stalledUntilNs;
        if (!streams.isReady() || !(capacity.hasStreams() || log.mayHaveMessagesOrCopies() || isErasingAtOnce())) {
            samplesRead.cancel();
            return;
        }
        if (nowNs - recheckedNs
                >= (capacity.lowMember() != null || log.compaction() == Compaction.ON ? URGENT_RECHECK_NS : RETRY_NS)) {
            recheckedNs = nowNs;
            samples.recheck();
        }
        samplesRead.run(updateSamples);
        isBehind = !areSamplesCurrent && capacity.lowMember() != null && raft.role() == RoleKind.LEADER;
        if (isStepOpen && !isRunning() && (log.releasedBefore() >= stepEnd || nowNs - activeNs >= RETRY_NS)) {
            isStepOpen = false;
            nextErasureNs =
                    isErasing ? Math.max(nowNs, nextErasureNs) + writtenBytes() * ERASING_NS_PER_BYTE : nextErasureNs;
        }
        if (!isStepOpen && raft.acceptsControlEntries()) {
            startStep(nowNs);
        } else if (cleaner.isRunning() && !log.mayUseReserve()) {
            handOver(nowNs);
        }
    }

    private void startStep(final long nowNs) {
        final long trimmed = log.firstIndex();
        final boolean isLow = capacity.lowMember() != null;
        final boolean compacts = log.compaction() == Compaction.ON || (log.compaction() == Compaction.AUTO && isLow);
        final long held = Math.max(trimmed, backupHold.firstIndex());
        final long limit =
                compacts ? Math.min(carryLimit(), mustGiveWay(held, nowNs) ? Long.MAX_VALUE : held) : trimmed;
        final long worthwhile = worthwhileEnd(limit, isLow);
        final boolean mayErase = nowNs >= nextErasureNs || (isLow && retention.commandedBefore() > erasedBefore);
        if (mayErase && trimmed > Math.max(erasedBefore, log.releasedBefore()) && retention.mustErase()) {
            erasedBefore = trimmed;
        }
        long goal = Math.max(worthwhile, Math.min(erasedBefore, log.trimming().endOfClosedFile(erasedBefore)));
        final long stuck = stuckIndex();
        if (stuck > 0) {
            log.trimming().closeFileOf(stuck);
            goal = stuck < limit ? Math.max(goal, Math.min(limit, log.trimming().endOfClosedFile(stuck))) : goal;
        }
        erasedAtOnceBefore = requestedEnd();
        if (erasedAtOnceBefore > log.nextFirstIndex()) {
            erasedAtOnceBefore = Math.min(erasedAtOnceBefore, carrying.barrier());
        }
        goal = Math.min(Math.max(goal, erasedAtOnceBefore), damage.heldIndex());
        if (goal <= log.releasedBefore()) {
            return;
        }

        final boolean isFull = capacity.room(DiskUse.COPIES) < 0;

        fullDiskBytes = isFull
                ? Math.max(
                        Math.min(FULL_DISK_BYTES, capacity.fileBytes() / 4),
                        capacity.limiting(DiskUse.COPIES).freeBytes)
                : 0;
        final long end = Math.min(
                goal, isFull ? samples.endAfterLive(fullDiskBytes * 3 / 4) - 1 : samples.endAfterLive(stepBytes()));
        // On a full disk, a step must release a file with the space that is left.
        if (isFull && end < Math.min(goal, log.trimming().endOfClosedFile(log.releasedBefore()))) {
            handOver(nowNs);
            return;
        }
        if (end <= log.releasedBefore() || !(carrying.start(end) || trimAndMove(end))) {
            return;
        }
        if (end > Math.max(held, erasedAtOnceBefore) && nowNs >= nextWarningNs) {
            nextWarningNs = nowNs + WARNING_PAUSE_NS;
            warnings.accept(
                    "compaction deletes entries that the last backup lacks, because a member's disk is nearly full. A deletion before entry "
                            + end
                            + " may be impossible to undo. Take a backup now, and then more often, or add disk space");
        }
        stepEnd = end;
        isStepOpen = true;
        isErasing = end > Math.max(worthwhile, erasedAtOnceBefore);
    }

    private long carryLimit() {
        return mayCarry() ? carrying.limit(isUrgent()) : carrying.firstPlain();
    }

    private long worthwhileEnd(final long limit, final boolean isLow) {
        final long end = Math.min(limit, bestEnd(limit, true));
        // retain-free-bytes trims one file at a time, and will reach the garbage after the limit, so that garbage
        // counts too.
        return isLow && retention.limits().freeBytes() > 0
                ? Math.max(end, Math.min(Math.min(limit, carrying.firstPlain()), bestEnd(Long.MAX_VALUE, false)))
                : end;
    }

    /** Transfers the leadership if only this member lacks the space to clean. Otherwise writes would stay refused. */
    private void handOver(final long nowNs) {
        final int successor = capacity.successorForCleaning();
        if (successor != 0 && nowNs >= nextHandOverNs && raft.transferLeadership(successor) == null) {
            nextHandOverNs = nowNs + HAND_OVER_PAUSE_NS;
            warnings.accept("this member's disk is too full to reclaim space, so it transfers the leadership to member "
                    + successor);
        }
    }

    /**
     * Whether compaction must ignore the backup hold, because a voter will soon refuse writes although everything
     * before the hold has been cleaned and deleted. One such voter is enough: if another voter fails while that one is
     * full, not even a trim can be committed.
     */
    private boolean mustGiveWay(final long held, final long nowNs) {
        final long room = capacity.leastCurrentRoom();
        return held != BackupHold.NONE
                && room < capacity.fileBytes()
                && (stepEnd > backupHold.firstIndex()
                        || (nowNs - activeNs >= RETRY_NS
                                && (room < 0 || Math.min(held, bestEnd(held, true)) <= log.releasedBefore())));
    }

    /** The first entry that a full follower lacks, if a snapshot would free that follower's disk; otherwise 0. */
    private long stuckIndex() {
        final long stuck = capacity.stuckIndex(log.bytes() + 2 * capacity.fileBytes());
        return stuck > log.baseIndex() && stuck <= raft.commitIndex() ? stuck : 0;
    }

    /**
     * The index to which the log must be trimmed so that a full follower gets a snapshot; 0 if no follower needs one.
     * Such a follower can't store a trim itself.
     */
    long endForFullFollower() {
        final long stuck = stuckIndex();
        final long end = stuck == 0 ? 0 : log.trimming().endOfClosedFile(stuck);
        return end > Math.max(stuck, log.nextFirstIndex()) ? end : 0;
    }

    /** How many live bytes a step may copy. Long steps write fewer rows, and short ones release files sooner. */
    private long stepBytes() {
        final long room = capacity.room(DiskUse.COPIES) < 0 ? 0 : capacity.leastRoom(DiskUse.COPIES, 0);
        return Math.min(
                room / 4, Math.max(capacity.fileBytes(), Math.max(log.bytes() / 8, 16 * streams.checkpointBytes())));
    }

    /** Whether cleaning would free this much, almost regardless of how much it had to copy. */
    boolean couldFree(final long bytes) {
        return samples.bestEnd(Long.MAX_VALUE, Short.MAX_VALUE, bytes, stepBytes(), Short.MAX_VALUE, true) > 0;
    }

    long bestEnd(final long limit, final boolean keepsPlain) {
        final int price = isQueueStalled ? STALLED_QUEUE_PRICE : isUrgent() ? URGENT_PRICE : 1;
        final int plainPrice = keepsPlain ? Math.min(price, URGENT_PRICE) : 0;
        // The next size trim would delete the new runs too, and they would cause yet more carrying.
        final boolean carriesForRuns = !retention.limitsCarrying();
        return samples.bestEnd(limit, price, capacity.fileBytes() / 2, stepBytes(), plainPrice, carriesForRuns);
    }

    /** Whether messages are about to be refused. */
    private boolean isUrgent() {
        return capacity.leastRoom(DiskUse.MESSAGES, Long.MIN_VALUE) < capacity.fileBytes();
    }

    /** The first plain entry that compaction will not carry, or else the first index that is not committed. */
    long carryBarrier() {
        return mayCarry() ? carrying.barrier() : carrying.firstPlain();
    }
}
