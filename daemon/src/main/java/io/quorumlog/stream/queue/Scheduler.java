package io.quorumlog.stream.queue;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.log.format.ReadPending;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.status.GroupLags;
import io.quorumlog.status.ScheduleFigures;
import io.quorumlog.stream.Schedule;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.ScheduleWarnings;
import io.quorumlog.stream.Streams;
import io.quorumlog.table.BackgroundTask;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableScan;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Makes a leader take each stream in {@link ScheduleRows} to the {@link ScheduleIndexer} and the {@link ScheduleMover}, a slice per iteration. */
public final class Scheduler implements BackgroundTask {
    private static final int STREAMS_PER_ITERATION = 128;
    private static final long REPAIR_PAUSE_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long PAUSE_NS_PER_STREAM = TimeUnit.MICROSECONDS.toNanos(20);

    private final Raft raft;
    private final RowMap rows;
    private final Proposer proposer;
    private final Streams streams;
    private final ScheduleRows schedule;
    private final ScheduleSlice slice;
    private final ScheduleIndexer indexer;
    private final ScheduleMover mover;
    private final ScheduleWarnings warnings;
    private final TableScan scan;
    private final UnsafeBuffer position = new UnsafeBuffer(new byte[ScheduleRows.SETTINGS_KEY_LENGTH + 1]);

    private ScheduleFigures current = ScheduleFigures.NONE;
    private ScheduleFigures complete = ScheduleFigures.NONE;
    private long term;
    private long completeTerm;

    private long notBeforeNs = Long.MIN_VALUE;
    private long nextRepairNs = Long.MIN_VALUE;
    private boolean startsRepairs;

    public Scheduler(
            final Raft raft, final RowMap rows, final Proposer proposer, final Streams streams, final MoveRoom room) {

        this.raft = raft;
        this.rows = rows;
        this.proposer = proposer;
        this.streams = streams;
        slice = new ScheduleSlice(raft, streams);
        indexer = new ScheduleIndexer(streams, slice);
        mover = new ScheduleMover(streams, indexer, slice, room);
        warnings = streams.scheduleWarnings();
        schedule = streams.schedules();
        scan = new TableScan(rows, ScheduleRows.TYPE);
        position.putByte(ScheduleRows.SETTINGS_KEY_LENGTH, (byte) 0xFF); // After all times.
    }

    /** The result of the last pass; null unless this member leads, has schedules, and has passed them in its term. */
    public @Nullable ScheduleFigures result() {
        return mayRun() && completeTerm == raft.term() ? complete : null;
    }

    private boolean mayRun() {
        return rows.count(ScheduleRows.TYPE) > 0 && raft.role() == RoleKind.LEADER && streams.isReady();
    }

    @Override
    public long deadlineNs(final long nowNs) {
        return !mayRun() ? Long.MAX_VALUE : scan.isRunning() ? nowNs : Math.max(nowNs, notBeforeNs);
    }

    @Override
    public void onIteration(final long nowNs) {
        warnings.time(nowNs);
        if (deadlineNs(nowNs) > nowNs) {
            return;
        }
        if (!scan.isRunning() || term != raft.term()) {
            term = raft.term();
            notBeforeNs = nowNs + PAUSE_NS;
            current = ScheduleFigures.NONE;
            startsRepairs = nowNs >= nextRepairNs && streams.dueClock().hasMajority();
            nextRepairNs = startsRepairs ? nowNs + REPAIR_PAUSE_NS : nextRepairNs;
            scan.start();
        }
        slice.start(nowNs);
        int visited = 0;
        do {
            notBeforeNs += PAUSE_NS_PER_STREAM;
        } while (visitNext() && ++visited < STREAMS_PER_ITERATION && slice.hasBudget());
        proposer.endBatch();
    }

    /** Returns false at the end of the pass. */
    private boolean visitNext() {
        if (!scan.findNext()) {
            complete = current;
            completeTerm = term;
            return false;
        }
        position.putBytes(0, scan.row().buffer(), scan.row().keyOffset(), ScheduleRows.SETTINGS_KEY_LENGTH);
        if (schedule.select(scan.row())) {
            final ScheduleFigures figures = withSelectedStream();
            work(ScheduleRows.settings(scan.row()));
            current = figures;
        } else if (streams.savedSchedules().onDeleted() && proposer.reserveDeletion(ScheduleRows.CHANGE_BYTES)) {
            schedule.clear(position.getLong(1, LITTLE_ENDIAN));
        }
        scan.pass(position, 0, position.capacity());
        return true;
    }

    private ScheduleFigures withSelectedStream() {
        final ScheduleRows.Entry first = schedule.after(null);
        final long overdueMs = first == null ? 0 : first.overdueMs(streams.nowMs());
        return new ScheduleFigures(
                current.messages() + streams.row().length,
                schedule.limit(),
                current.errors() + schedule.errors,
                Math.max(overdueMs, current.overdueMs()),
                overdueMs > current.overdueMs() ? streamName() : current.overdueStream());
    }

    private void work(final Schedule settings) {
        if (!raft.acceptsProposals()) {
            return;
        }
        streams.savedSchedules().catchUp(settings);
        final long version = rows.version();
        boolean hasSearched = indexer.repairTimes(startsRepairs);
        try {
            // The messages that were there before the setting are all read first, so that they move in the order of
            // their times.
            if (schedule.lastRead.compare(schedule.lastAtStart) >= 0 || !indexer.mayReadNew()) {
                mover.moveDue(settings);
            }
            if (indexer.mayReadNew()) {
                indexer.readNew(settings);
            }
            hasSearched |= indexer.dropCanceled();
        } catch (final ReadPending e) {
            if (version == rows.version()) {
                throw e;
            }
        }
        // The next pass follows at once, after the other streams have had their turn.
        notBeforeNs = hasSearched || version != rows.version() ? Long.MIN_VALUE : notBeforeNs;
    }

    private String streamName() {
        return GroupLags.text(streams.row().name(), streams.row().nameLength());
    }
}
