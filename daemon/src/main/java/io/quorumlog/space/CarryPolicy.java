package io.quorumlog.space;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.raft.Raft;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.cleaner.DamageGuard;
import io.quorumlog.stream.plain.CarriedEntries;
import io.quorumlog.stream.plain.PlainCarrier;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.TableLimits;
import org.jspecify.annotations.Nullable;

/**
 * Decides which plain entries a leader may carry, and carries those of one cleaning step. The step's trim follows its runs in the log, so
 * it is never committed without them. Most methods may read the log.
 */
final class CarryPolicy {
    /** The next slice waits for their commit, because clients' entries queue behind them. */
    private static final int RUNS_PER_SLICE = 8;

    private final Raft raft;
    private final ReplicaLog log;
    private final Proposer proposer;
    private final Streams streams;
    private final CarriedEntries carried;
    private final PlainCarrier carrier;
    private final Retention retention;
    private final DamageGuard damage;
    private final long carryAfterMs;

    private long firstPlain;
    private long damagedIndex;
    private long droppedBefore;
    private long droppedInTerm;

    // Of the current or last step.
    private boolean isStarted;
    private long term;
    private long end;
    private long writtenBytes;
    private long sliceEndIndex;

    CarryPolicy(
            final Raft raft,
            final ReplicaLog log,
            final Proposer proposer,
            final Streams streams,
            final CarriedEntries carried,
            final Retention retention,
            final DamageGuard damage,
            final TableLimits limits) {
        this.raft = raft;
        this.log = log;
        this.proposer = proposer;
        this.streams = streams;
        this.carried = carried;
        this.retention = retention;
        this.damage = damage;
        carrier = new PlainCarrier(log, proposer, streams, carried, limits.runBytes());
        carryAfterMs = limits.carryAfterMs();
    }

    /** The first plain entry that is not trimmed, or else the first index that is not committed. */
    long firstPlain() {
        final long first = Math.max(1, log.firstIndex());
        if (log.lastClientIndexAtMost(raft.commitIndex()) < first) {
            return raft.commitIndex() + 1;
        }
        firstPlain = firstPlain < first ? log.nextClientIndex(first) : firstPlain;
        return firstPlain;
    }

    /** The first plain entry that is known to be impossible to carry, or else the first index that is not committed. */
    long barrier() {
        final long first = firstPlain();
        if (first > raft.commitIndex()) {
            return first;
        }
        if (damagedIndex >= first) {
            return damagedIndex;
        }
        final long uncommitted = raft.commitIndex() + 1;
        final long next = retention.limitsCarrying() && streams.isReady() ? carrier.next() : uncommitted;
        return next < uncommitted && !fitsLimit(next) ? next : uncommitted;
    }

    private boolean fitsLimit(final long next) {
        return !retention.limitsCarrying()
                || carried.liveBytes() <= retention.maxCarriedBytes() - carrier.bytesLeftOf(next);
    }

    /** Why the plain entries below an index can't all be carried; null if nothing is known to prevent it. */
    @Nullable
    String obstacle(final long index) {
        final long barrier = barrier();
        if (barrier >= Math.min(index, raft.commitIndex() + 1)) {
            return null;
        }
        if (barrier == damagedIndex) {
            return "plain entry " + barrier + " is damaged; TRIM " + (barrier + 1)
                    + " deletes it, together with the plain entries before it";
        }
        return "the files hold more plain entries than retain-bytes and retain-free-bytes allow to copy; remove those settings, or "
                + "stop their producers, and send TRIM " + (log.lastClientIndexAtMost(raft.commitIndex()) + 1)
                + " if you no longer need them";
    }

    /** How far compaction may trim. Young entries stay unless it is urgent, because only the original files answer a writer's repeat. */
    long limit(final boolean isUrgent) {
        final long barrier = barrier();
        if (isUrgent || barrier <= firstPlain()) {
            return barrier;
        }
        final long young = log.firstIndexAt(streams.nowMs() - carryAfterMs, firstPlain(), raft.commitIndex());
        return Math.min(barrier, log.nextClientIndex(young));
    }

    /** Starts a step, and returns whether it has to carry anything before it may trim below this index. */
    boolean start(final long newEnd) {
        isStarted = newEnd > log.nextFirstIndex() && firstPlain() < newEnd;
        term = raft.term();
        end = newEnd;
        writtenBytes = 0;
        sliceEndIndex = 0;
        return isStarted;
    }

    void stop() {
        isStarted = false;
    }

    boolean isRunning() {
        return isStarted && term == raft.term();
    }

    boolean isBusy() {
        return isRunning() && streams.isReady() && raft.acceptsControlEntries() && raft.commitIndex() >= sliceEndIndex;
    }

    long writtenBytes() {
        return writtenBytes;
    }

    /** Carries a slice, unless the step has written {@code maxBytes}. Returns false if the step can carry nothing more. */
    boolean carrySlice(final long maxBytes) {
        proposer.beginTableIfMissing();
        for (int i = 0; i < RUNS_PER_SLICE && raft.acceptsControlEntries(); i++) {
            final long next = carrier.next();
            if (next >= end || writtenBytes >= maxBytes || !log.mayUseReserve() || !fitsLimit(next)) {
                return false;
            }
            final long before = raft.appendedBytes();
            try {
                carrier.carry(next, end);
            } catch (DamagedLogException e) {
                damage.keepFile(e);
                damagedIndex = next;
                return false;
            }
            writtenBytes += raft.appendedBytes() - before;
        }
        sliceEndIndex = log.lastIndex();
        return true;
    }

    /** The index below which the step has carried all plain entries. */
    long carriedEnd() {
        return Math.min(end, carrier.next());
    }

    /** Removes the runs of deleted entries. Returns false while some may be left, which the cleaner must not copy. */
    boolean dropDeleted() {
        if (droppedBefore == log.plainTrimPoint() && droppedInTerm == raft.term()) {
            return true;
        }
        if (!raft.acceptsControlEntries() || !streams.isReady()) {
            return false;
        }
        carrier.dropDeleted();
        droppedBefore = log.plainTrimPoint();
        droppedInTerm = raft.term();
        return true;
    }
}
