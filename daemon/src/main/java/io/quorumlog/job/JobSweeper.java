package io.quorumlog.job;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.stream.Streams;
import io.quorumlog.table.BackgroundTask;
import io.quorumlog.table.RowMap;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a leader sweeps the rows of tracked jobs. No key waits for it. A round starts with a pass that only frees the rows of
 * unknown jobs. While room is still short, further passes evict ended jobs, as an {@link Eviction} allows.
 */
final class JobSweeper implements BackgroundTask {
    private static final long PERIOD_NS = TimeUnit.MINUTES.toNanos(1);

    // The pause between rounds keeps them at a small share of the leader's time.
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long PAUSE_NS_PER_QUEUE = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int PAUSE_PER_DURATION = 8;

    /** Fewer new rows are not worth an early round. */
    private static final int LEAST_GROWTH = 1000;

    private final Raft raft;
    private final RowMap rows;
    private final Streams streams;
    private final JobRoom room;

    private long term;
    private long iterationNs;
    private @Nullable SweepPass pass;
    private SweepTotals totals = new SweepTotals();

    /** Null in a round's first pass. */
    private @Nullable Eviction eviction;

    private long roundStartNs;
    private long notBeforeNs;
    private int rowsAfterRound;

    /** The start of the last round that has examined all rows. */
    private long sweptNs = Long.MIN_VALUE;

    /** Submissions that arrive before then do not wait, because the last round has evicted all that it could. */
    private long exhaustedUntilNs = Long.MIN_VALUE;

    private long endedRoundStartNs = Long.MIN_VALUE;

    /** Whether the totals cover all rows. */
    private boolean isCounted;

    private boolean isSweepWanted;
    private boolean isRoomWanted;

    JobSweeper(final Raft raft, final RowMap rows, final Streams streams, final JobRoom room) {
        this.raft = raft;
        this.rows = rows;
        this.streams = streams;
        this.room = room;
    }

    /** Whether a round may find room for a submission, because none has just failed to. */
    boolean mayFindRoom(final long arrivedNs) {
        return term != raft.term() || arrivedNs >= exhaustedUntilNs;
    }

    /**
     * A submission lacks room in the table. Returns whether it should wait, and ask again.
     *
     * @param mayUseReserve if so, and if other jobs have just taken that, it is refused only after a round that starts later
     */
    boolean makeRoom(final long arrivedNs, final boolean mayUseReserve) {
        final boolean isOutdated =
                endedRoundStartNs <= arrivedNs && streams.jobs().count() != rowsAfterRound;
        final boolean mayFind = mayFindRoom(arrivedNs) || (mayUseReserve && isOutdated);
        isRoomWanted |= mayFind;
        return mayFind;
    }

    /** What the last pass has found. They are empty on a new leader, whose totals from an earlier term may be outdated. */
    SweepTotals totals() {
        return term == raft.term() ? totals : new SweepTotals();
    }

    /** The size of the unfinished jobs at the last pass. It is empty unless this member leads, and has examined all rows. */
    OptionalLong unfinishedBytes() {
        final boolean isKnown = raft.role() == RoleKind.LEADER && term == raft.term() && isCounted;
        return isKnown ? OptionalLong.of(totals.unfinishedBytes) : OptionalLong.empty();
    }

    boolean isMakingRoom() {
        return isRoomWanted;
    }

    boolean sweepSince(final long timeNs) {
        final boolean isSwept =
                streams.isReady() && (streams.jobs().count() == 0 || (term == raft.term() && sweptNs > timeNs));
        isSweepWanted |= !isSwept;
        return isSwept;
    }

    /** A full disk takes no proposals, but it does take trims. */
    private boolean mayRun() {
        // A queue that wants room may exist only in a transaction.
        return (streams.jobSettings().count() > 0 || isRoomWanted)
                && streams.isReady()
                && (raft.acceptsProposals() || (raft.acceptsControlEntries() && !room.hasDiskFor(DiskUse.UPDATES)));
    }

    @Override
    public boolean isBusy() {
        return (pass != null || isSweepWanted || isRoomWanted) && mayRun();
    }

    @Override
    public void onIteration(final long nowNs) {
        iterationNs = nowNs;
        if (!mayRun()) {
            return;
        }
        if (term != raft.term()) {
            onElected();
        }
        if (pass == null && isRoundDue()) {
            roundStartNs = nowNs;
            isSweepWanted = false;
            startPass(null);
        }
        final SweepPass current = pass;
        if (current != null && current.runSlice()) {
            onPassEnded(current.totals());
        }
        streams.writer().endBatch();
    }

    private void onElected() {
        term = raft.term();
        pass = null;
        isRoomWanted = false; // A submission that still waits asks again.
        totals = new SweepTotals();
        roundStartNs = iterationNs;
        notBeforeNs = iterationNs;
        rowsAfterRound = streams.jobs().count();
        isCounted = rowsAfterRound == 0;
        sweptNs = Long.MIN_VALUE;
        exhaustedUntilNs = Long.MIN_VALUE;
    }

    private boolean isRoundDue() {
        if (isSweepWanted || isRoomWanted) {
            return true;
        }
        if (iterationNs < notBeforeNs) {
            return false;
        }
        notBeforeNs = iterationNs + PAUSE_NS;
        final boolean hasDoubled = streams.jobs().count() >= 2L * rowsAfterRound + LEAST_GROWTH;
        return hasDoubled || iterationNs - roundStartNs >= PERIOD_NS || room.isTableLow() || room.isDiskLow();
    }

    private void startPass(final @Nullable Eviction newEviction) {
        eviction = newEviction;
        pass = new SweepPass(rows, streams, room, totals, newEviction);
    }

    private void onPassEnded(final SweepTotals found) {
        totals = found;
        isCounted = found.isComplete;
        if (found.isComplete) {
            sweptNs = roundStartNs;
        }
        // A transaction may need more room than the table seems to lack. If freed rows were not enough, it asks again.
        isRoomWanted &= found.freedRows == 0 || room.isTableLow();
        final Eviction next = eviction == null ? new Eviction(found, streams, room) : eviction;
        if (next.planPass(found, isRoomWanted)) {
            startPass(next);
        } else {
            endRound();
        }
    }

    private void endRound() {
        pass = null;
        endedRoundStartNs = roundStartNs;
        rowsAfterRound = streams.jobs().count();
        final long durationNs = iterationNs - roundStartNs;
        final long pauseNs = PAUSE_NS
                + PAUSE_PER_DURATION * durationNs
                + PAUSE_NS_PER_QUEUE * streams.jobSettings().count();
        notBeforeNs = iterationNs + Math.min(PERIOD_NS, pauseNs);
        if (isRoomWanted) {
            isRoomWanted = false;
            exhaustedUntilNs = iterationNs + PAUSE_NS;
        }
    }
}
