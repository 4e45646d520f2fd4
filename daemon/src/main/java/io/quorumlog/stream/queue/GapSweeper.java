package io.quorumlog.stream.queue;

import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.raft.Raft;
import io.quorumlog.stream.CountLimit;
import io.quorumlog.stream.PolicyRows;
import io.quorumlog.stream.StreamWriter;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.WarningLimit;
import io.quorumlog.stream.index.RangeRemoval;
import io.quorumlog.stream.index.RankRanges;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.BackgroundTask;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableScan;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Makes a leader remove the {@linkplain GapSearch gaps} of streams with TRIMACKED, so that an unfinished job does not keep the later
 * ones. A pass visits those streams, a slice per iteration. Each step decides from the current rows alone, and is one atomic batch.
 */
public final class GapSweeper implements BackgroundTask {
    /** The steps of the work budget that one iteration may take. */
    private static final int SLICE_STEPS = 8192;

    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Lengthens the pause after a long pass, so that searching takes a small share of the time. */
    private static final long PAUSE_NS_PER_STEP = TimeUnit.MICROSECONDS.toNanos(1);

    private final Raft raft;
    private final RowMap rows;
    private final Streams streams;
    private final BooleanSupplier isDiskLow;
    private final Consumer<String> warnings;
    private final WarningLimit unreadWarnings = new WarningLimit(PolicySweeper.WARNING_PAUSE_NS);
    private final TableScan scan;

    /** The messages under two levels of the index. A shorter gap is worth its new nodes only while a disk is low. */
    private final int longGap;

    /** Where the search continues in the stream that the scan has passed last. */
    private final StreamId from = new StreamId();

    private boolean hasBegunStream;
    private long notBeforeNs = Long.MIN_VALUE;

    /** What the last pass started with. Another pass would find nothing until one of them changes. */
    private long sweptVersion = -1;

    private int shortestGap;

    public GapSweeper(
            final Raft raft,
            final ReplicatedTable table,
            final Streams streams,
            final BooleanSupplier isDiskLow,
            final Consumer<String> warnings) {
        this.raft = raft;
        this.streams = streams;
        this.isDiskLow = isDiskLow;
        this.warnings = warnings;
        rows = table.rows();
        scan = new TableScan(rows, PolicyRows.TYPE);
        longGap = table.limits().fanOut() * table.limits().fanOut();
    }

    @Override
    public long deadlineNs(final long nowNs) {
        if (rows.count(RowKind.TRIM_ACKED.type) == 0 || !raft.acceptsControlEntries() || !streams.isReady()) {
            return Long.MAX_VALUE;
        }
        return scan.isRunning() ? nowNs : Math.max(nowNs, notBeforeNs);
    }

    @Override
    public void onIteration(final long nowNs) {
        if (deadlineNs(nowNs) > nowNs || !(scan.isRunning() || startPass(nowNs))) {
            return;
        }
        final long firstStep = streams.work().steps();
        final long lastStep = firstStep + SLICE_STEPS;
        while (findStream()) {
            hasBegunStream = PolicyRows.select(scan.row(), streams) && sweep(lastStep, nowNs);
            if (streams.work().steps() >= lastStep || !streams.work().mayRead()) {
                break;
            }
        }
        notBeforeNs += (streams.work().steps() - firstStep) * PAUSE_NS_PER_STEP;
    }

    private boolean startPass(final long nowNs) {
        notBeforeNs = nowNs + PAUSE_NS;
        final int gap = isDiskLow.getAsBoolean() ? 1 : longGap;
        if (rows.version() == sweptVersion && gap >= shortestGap) {
            return false;
        }
        sweptVersion = rows.version();
        shortestGap = gap;
        scan.start();
        return true;
    }

    /** Finds the row of the stream that the pass has begun, or else of the next one. Returns false at the end of the pass. */
    private boolean findStream() {
        if (hasBegunStream && scan.findPassed()) {
            return true;
        }
        hasBegunStream = scan.findNext();
        if (hasBegunStream) {
            scan.pass();
            from.set(0, 0);
        }
        return hasBegunStream;
    }

    /** Takes a step in the selected stream. Returns whether another one must follow. */
    private boolean sweep(final long lastStep, final long nowNs) {
        final CountLimit limit = streams.policies().countLimit();
        if (limit.kind() != CountLimit.Kind.TRIMACKED || streams.row().length - limit.kept() <= shortestGap) {
            return false;
        }
        try {
            final GapSearch search = new GapSearch(streams, limit.kept(), shortestGap, from);
            final RankRanges gaps = search.run(lastStep);
            final StreamId next = search.continuation();
            if (gaps.size() > 0 && !(isWorthwhile(gaps) && remove(gaps, nowNs))) {
                sweptVersion = -1;
            }
            if (next != null) {
                from.set(next);
            }
            return next != null;
        } catch (DamagedLogException e) {
            return false; // Those who need the node report the damage.
        }
    }

    /** On a full disk, a removal must release much more than its own entries take. */
    private boolean isWorthwhile(final RankRanges gaps) {
        final long least = (long) PolicySweeper.MIN_TRIM_WHEN_FULL * gaps.size();
        return raft.acceptsProposals() || gaps.messages() >= Math.min(least, streams.row().length / 2);
    }

    /** Returns false if Raft accepts nothing now. */
    private boolean remove(final RankRanges gaps, final long nowNs) {
        final UnreadMessages unread = UnreadMessages.among(gaps, streams);
        final RangeRemoval removal = new RangeRemoval(streams.index(), streams.reader(), streams.row(), gaps);
        final StreamWriter writer = streams.writer();
        final int countBytes = unread == null ? 0 : unread.effectBytes(streams);
        if (!writer.reserveDeletion(removal.bytes() + writer.changeBytes() + countBytes)) {
            return false;
        }
        removal.apply();
        writer.store();
        if (unread != null) {
            unread.store(streams);
        }
        writer.endBatch();
        if (unread != null && unreadWarnings.allows(streams.row().number, nowNs)) {
            warnings.accept(unread.warning(streams));
        }
        return true;
    }
}
