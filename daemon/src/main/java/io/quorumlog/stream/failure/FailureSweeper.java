package io.quorumlog.stream.failure;

import io.quorumlog.raft.Raft;
import io.quorumlog.stream.group.GroupRow;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.JobKey;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.table.BackgroundTask;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableScan;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes a leader delete expired failure records, and evict others when their budget is nearly used up. A round has up to three passes over
 * the rows. Those are sorted by message ID, so a pattern loses the records of its oldest jobs first.
 */
public final class FailureSweeper implements BackgroundTask {
    static final long MAX_AGE_MS = TimeUnit.DAYS.toMillis(7);

    private static final long ROUND_PAUSE_NS = TimeUnit.MINUTES.toNanos(10);

    /** About a millisecond of work. A round must end before a flood has used up the rest of the budget. */
    private static final int STEPS_PER_SLICE = 32 * 1024;

    private enum Pass {
        /** Deletes the expired records, and counts the patterns of the others. */
        SURVEY,
        /** Evicts records, except those of pending messages. */
        ENDED_JOBS,
        ALL_JOBS
    }

    private final Raft raft;
    private final RowMap table;
    private final Proposer proposer;
    private final BooleanSupplier isTableReady;
    private final LongPredicate hasPassed;
    private final FailureRecords records;
    private final FailureStore store;
    private final GroupRow group;
    private final PendingCursor pending;

    /** Null between rounds. */
    private @Nullable Round round;

    private long nextRoundNs = Long.MIN_VALUE;

    /** The predicate tells whether a time has passed, by a clock that can be trusted. */
    public FailureSweeper(
            final Raft raft,
            final RowMap table,
            final Proposer proposer,
            final FailureRecords records,
            final BooleanSupplier isTableReady,
            final LongPredicate hasPassed) {
        this.raft = raft;
        this.table = table;
        this.proposer = proposer;
        this.isTableReady = isTableReady;
        this.hasPassed = hasPassed;
        this.records = records;
        store = records.store;
        group = new GroupRow(table);
        pending = new PendingCursor(table, group);
    }

    private boolean mayRun() {
        return !records.isEmpty() && raft.acceptsProposals() && isTableReady.getAsBoolean() && records.mayWrite();
    }

    private boolean isNearlyFull() {
        return store.bytes() > store.maxBytes() / 8 * 7;
    }

    /** Eviction goes a little further than it must, so that one round serves many new records. */
    private long excessBytes() {
        return store.bytes() - store.maxBytes() / 4 * 3;
    }

    @Override
    public boolean isBusy() {
        return (round != null || isNearlyFull()) && mayRun();
    }

    @Override
    public void onIteration(final long nowNs) {
        if (round != null && (round.rows != store.rows() || round.term != raft.term())) {
            round = null;
        }
        if (!mayRun()) {
            return;
        }
        if (round == null && (isNearlyFull() || nowNs >= nextRoundNs)) {
            round = new Round();
            nextRoundNs = nowNs + ROUND_PAUSE_NS;
        }
        if (round != null && !round.runSlice()) {
            round = null;
        }
        proposer.endBatch();
    }

    private final class Round {
        final RowMap rows = store.rows();
        final long term = raft.term();

        private final TableScan scan = new TableScan(rows, FailureKey.TYPE);
        private final Row row = scan.row();

        /** Null if the round only looks for expired records. */
        private final @Nullable ReasonPatterns patterns = isNearlyFull() ? new ReasonPatterns() : null;

        private Pass pass = Pass.SURVEY;
        private boolean hasBatch;

        /** The message that the pending cursor has last searched for, if the cursor is still valid. */
        private @Nullable JobKey sought;

        private boolean hasPending;

        Round() {
            scan.start();
        }

        /** Returns whether the round continues. */
        boolean runSlice() {
            final long end = steps() + STEPS_PER_SLICE;
            hasBatch = false;
            sought = null;
            boolean has = scan.findNext();
            while (has && (pass == Pass.SURVEY || excessBytes() > 0)) {
                final boolean isDeleted = FailureKey.isRecord(row) && shouldDelete();
                if (isDeleted && !delete()) {
                    return true;
                }
                if (steps() >= end) {
                    if (!isDeleted) {
                        scan.pass();
                    }
                    return true;
                }
                has = isDeleted ? scan.findNext() : rows.next(row) && isFailureRow();
            }
            return startNextPass();
        }

        private long steps() {
            return table.steps() + (rows == table ? 0 : rows.steps());
        }

        private boolean isFailureRow() {
            return row.buffer().getByte(row.keyOffset()) == FailureKey.TYPE;
        }

        private boolean shouldDelete() {
            if (pass != Pass.SURVEY) {
                return Objects.requireNonNull(patterns).hasQuota(FailureRow.pattern(row))
                        && (pass == Pass.ALL_JOBS || !isPending());
            }
            if (hasPassed.test(FailureRow.endedMs(row) + MAX_AGE_MS) && !isPending()) {
                return true;
            }
            if (patterns != null) {
                patterns.count(FailureRow.pattern(row), FailureKey.number(row));
            }
            return false;
        }

        /** Records and pending messages have the same order, so most records need no search. */
        private boolean isPending() {
            final JobKey job = FailureKey.job(row);
            final boolean isSameGroup = sought != null && sought.group() == job.group();
            if (isSameGroup && isCursorBefore(job)) {
                hasPending = pending.next();
            }
            if (!isSameGroup || isCursorBefore(job)) {
                group.streamNumber = job.stream();
                group.number = job.group();
                hasPending = pending.seek(job.id(), PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
            }
            sought = job;
            return hasPending && pending.id().compare(job.ms(), job.sequence()) == 0;
        }

        private boolean isCursorBefore(final JobKey job) {
            return hasPending && pending.id().compare(job.ms(), job.sequence()) < 0;
        }

        /** Returns false if the slice must end before this record. */
        private boolean delete() {
            final Failure failure = FailureRow.decode(row);
            if (!hasBatch && proposer.reserve(0, 0, GroupWriter.MAX_EFFECT_BYTES)) {
                store.useReserved(GroupWriter.MAX_EFFECT_BYTES);
                hasBatch = true;
            }
            if (!hasBatch || !store.hasRoom(FailureRecords.REMOVE_BYTES)) {
                // The next slice must start at this record. A key without its last byte sorts just before it.
                scan.pass(row.buffer(), row.keyOffset(), row.keyLength() - 1);
                return false;
            }
            scan.pass();
            records.remove(failure);
            sought = null;
            if (pass != Pass.SURVEY) {
                Objects.requireNonNull(patterns).onEvicted(failure.pattern());
                records.onEvicted();
            }
            return true;
        }

        private boolean startNextPass() {
            if (patterns == null || pass == Pass.ALL_JOBS || excessBytes() <= 0) {
                return false;
            }
            if (pass == Pass.SURVEY) {
                patterns.planEviction((double) excessBytes() / store.bytes());
            }
            pass = pass == Pass.SURVEY ? Pass.ENDED_JOBS : Pass.ALL_JOBS;
            scan.start();
            return true;
        }
    }
}
