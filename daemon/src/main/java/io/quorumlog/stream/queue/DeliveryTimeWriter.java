package io.quorumlog.stream.queue;

import io.quorumlog.raft.Raft;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.GroupKey;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.BackgroundTask;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableScan;

/**
 * Makes a leader write what the {@link OutageTracker} has found, if a group with a policy has pending messages. It stores the outages,
 * and sets delivery times that lie in the future to the present.
 *
 * <p>It stores the outages again after pauses that double. A member that restarts thereby knows of at least half the time in which
 * it has served, so frequent restarts of an idle cluster do not stop the timeouts.
 */
public final class DeliveryTimeWriter implements BackgroundTask {
    private static final int ROWS_PER_ITERATION = 1024;
    private static final int ROWS_PER_CHANGE = 8;

    private final Raft raft;
    private final Proposer proposer;
    private final Streams streams;
    private final Groups groups;
    private final Runnable wakeReaders;
    private final long firstPauseNs;
    private final TableScan scan;

    /** The position in the group that the scan has passed last. */
    private final StreamId nextId = new StreamId();

    private boolean isInGroup;
    private boolean isStored;
    private boolean seeksFutureTimes;
    private boolean hasChangedTimes;
    private long notBeforeNs = Long.MAX_VALUE;
    private long pauseNs;
    private int rowsLeft;

    public DeliveryTimeWriter(
            final Raft raft,
            final RowMap rows,
            final Proposer proposer,
            final Streams streams,
            final Runnable wakeReaders,
            final long firstPauseNs) {
        this.raft = raft;
        this.proposer = proposer;
        this.streams = streams;
        this.wakeReaders = wakeReaders;
        this.firstPauseNs = firstPauseNs;
        groups = streams.groups();
        scan = new TableScan(rows, GroupKey.GROUP);
    }

    void request(final boolean mayHaveFutureTimes) {
        notBeforeNs = Long.MIN_VALUE;
        pauseNs = firstPauseNs;
        if (mayHaveFutureTimes) {
            seeksFutureTimes = true;
            scan.stop();
        }
    }

    private boolean mayRun() {
        return raft.acceptsProposals() && streams.isReady();
    }

    @Override
    public boolean isBusy() {
        return scan.isRunning() && mayRun();
    }

    @Override
    public void onIteration(final long nowNs) {
        if ((!scan.isRunning() && nowNs < notBeforeNs) || !mayRun()) {
            return;
        }
        if (!scan.isRunning()) {
            notBeforeNs = Long.MAX_VALUE;
            isStored = false;
            isInGroup = false;
            scan.start();
        }
        for (rowsLeft = ROWS_PER_ITERATION; rowsLeft > 0 && isBusy(); rowsLeft--) {
            step(nowNs);
        }
        proposer.endBatch();
        if (!scan.isRunning()) {
            seeksFutureTimes = false;
            if (hasChangedTimes) {
                hasChangedTimes = false;
                wakeReaders.run();
            }
        }
    }

    private void step(final long nowNs) {
        if (isInGroup && scan.findPassed()) {
            groups.selectRow(scan.row());
            isInGroup = !visitGroup(nowNs);
        } else if (scan.findNext()) {
            scan.pass();
            isInGroup = true;
            nextId.set(0, 0);
        }
    }

    /** Returns whether the group is done. */
    private boolean visitGroup(final long nowNs) {
        if (groups.row().pending() == 0 || groups.row().policy().isOff()) {
            return true;
        }
        if (!isStored) {
            isStored = groups.outages().store(proposer, groups.nowMs());
            notBeforeNs = Math.min(notBeforeNs, nowNs + pauseNs);
            pauseNs *= isStored ? 2 : 1;
        }
        if (!seeksFutureTimes) {
            scan.stop();
            return true;
        }
        return resetFutureTimes();
    }

    private boolean resetFutureTimes() {
        final PendingCursor pending = groups.pending();
        boolean has = pending.seekRun(nextId, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
        while (has && pending.deliveredMs() == corrected(pending) && rowsLeft-- > 0) {
            has = pending.nextRun();
        }
        if (!has) {
            return true;
        }
        nextId.set(pending.id());
        final long timeMs = corrected(pending);
        if (pending.deliveredMs() != timeMs
                && groups.writer().reserve(groups.writer().changeBytes(1))) {
            groups.writer().setTimeOfRun(nextId, timeMs);
            streams.runStarts().onUnknownRenewals(groups.nowMs());
            hasChangedTimes = true;
            rowsLeft -= ROWS_PER_CHANGE;
        }
        return false;
    }

    private long corrected(final PendingCursor pending) {
        return PendingCursor.correctedFor(groups.nowMs(), pending.deliveredMs());
    }
}
