package io.quorumlog.stream.queue;

import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.status.GroupLags;
import io.quorumlog.status.ScheduleFigures;
import io.quorumlog.stream.DueClock;
import io.quorumlog.stream.Removal;
import io.quorumlog.stream.Schedule;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.ScheduleWarnings;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.TableRoom;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import io.quorumlog.table.BackgroundTask;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableScan;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Makes a leader move scheduled messages to their targets. It visits only the streams in {@link ScheduleRows}, a slice per iteration. */
public final class Scheduler implements BackgroundTask {
    private static final int STREAMS_PER_ITERATION = 128;
    private static final int READS_PER_STEP = 1024;
    private static final int ROWS_PER_STEP = 256;
    private static final int BYTES_PER_ITERATION = 256 * 1024;
    /** The rows of canceled messages are searched once one of this many rows is theirs. */
    private static final int CANCELED_SHARE = 16;

    private static final int MAX_SEARCHES = 4096;
    private static final long TOO_BIG_RETRY_MS = TimeUnit.MINUTES.toMillis(1);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long PAUSE_NS_PER_STREAM = TimeUnit.MICROSECONDS.toNanos(20);

    private final Raft raft;
    private final RowMap rows;
    private final Proposer proposer;
    private final Streams streams;
    private final ScheduleRows schedule;
    private final DueClock clock;
    private final MoveRoom room;
    private final ScheduleWarnings warnings;
    private final TableScan scan;
    private final UnsafeBuffer position = new UnsafeBuffer(new byte[ScheduleRows.SETTINGS_KEY_LENGTH + 1]);
    /** Where the search for canceled messages continues, by the stream's number. */
    private final Long2ObjectHashMap<ScheduleRows.Entry> searches = new Long2ObjectHashMap<>();

    private ScheduleFigures current = ScheduleFigures.NONE;
    private ScheduleFigures complete = ScheduleFigures.NONE;
    private long term;
    private long completeTerm;
    private long iterationNs;
    private long notBeforeNs = Long.MIN_VALUE;
    private long sliceStart;
    private long bytesRead;

    public Scheduler(
            final Raft raft,
            final RowMap rows,
            final Proposer proposer,
            final Streams streams,
            final DueClock clock,
            final MoveRoom room) {
        this.raft = raft;
        this.rows = rows;
        this.proposer = proposer;
        this.streams = streams;
        this.clock = clock;
        this.room = room;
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
            scan.start();
        }
        iterationNs = nowNs;
        sliceStart = raft.appendedBytes();
        bytesRead = 0;
        int visited = 0;
        do {
            notBeforeNs += PAUSE_NS_PER_STREAM;
        } while (visitNext() && ++visited < STREAMS_PER_ITERATION && hasBudget());
        proposer.endBatch();
    }

    private boolean hasBudget() {
        return raft.appendedBytes() - sliceStart + bytesRead < BYTES_PER_ITERATION
                && streams.work().mayRead();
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
        } else if (proposer.reserveDeletion(ScheduleRows.ROW_EFFECT_BYTES)) {
            proposer.clear(position, ScheduleRows.SETTINGS_KEY_LENGTH);
            // The stream may have been created again with the setting.
            if (!schedule.isOn()) {
                warnings.onEnded();
            }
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
        final long version = rows.version();
        boolean hasSearched = false;
        try {
            // The messages that were there before the setting are all read first, so that they move in the order of
            // their times.
            if (schedule.lastRead.compare(schedule.lastAtStart) >= 0 || !mayReadNew()) {
                moveDue(settings, ScheduleRows.Entry.LOWEST);
                if (schedule.errors > 0) {
                    moveDue(settings, ScheduleRows.Entry.BEFORE_HELD);
                }
                warnOfClock();
            }
            if (mayReadNew()) {
                readNew(settings);
            }
            hasSearched = dropCanceled();
        } catch (final ReadPending e) {
            if (version == rows.version()) {
                throw e;
            }
        }
        // The next pass follows at once, after the other streams have had their turn.
        notBeforeNs = hasSearched || version != rows.version() ? Long.MIN_VALUE : notBeforeNs;
    }

    private boolean mayReadNew() {
        final boolean hasNew = streams.tree().hasAfter(schedule.lastRead);
        // Up to the limit, they were promised their rows when they were accepted.
        if (hasNew && streams.room().isFull() && rows.count(ScheduleRows.TYPE) >= schedule.limit()) {
            warnings.onLate("table-bytes is used up. Cancel some of them, or raise the setting on all members");
            return false;
        }
        return hasNew;
    }

    /** Gives the next messages their rows, if XADD has not. */
    private void readNew(final Schedule settings) {
        final StreamTree tree = streams.tree();
        final List<ScheduleRows.Entry> found = new ArrayList<>();
        long rank = tree.rankAfter(schedule.lastRead);
        try {
            do {
                final long index = tree.iterate(rank);
                found.add(new ScheduleRows.Entry(
                        readTime(index, tree.id(), settings), tree.id().copy()));
            } while (++rank < tree.end()
                    && found.size() < READS_PER_STEP
                    && bytesRead < BYTES_PER_ITERATION
                    && streams.work().mayRead());
        } catch (final ReadPending e) {
            tree.lookAhead(rank, 1, tree.end() - rank, DiskReads.LOOK_AHEAD);
            if (found.isEmpty()) {
                throw e;
            }
        }
        if (reserveRows(found.size())) {
            found.forEach(schedule::add);
            schedule.lastRead.set(found.get(found.size() - 1).id());
            schedule.store();
        }
    }

    private long readTime(final long index, final StreamId id, final Schedule settings) {
        final DirectBuffer fields = streams.reader().fields(index, id);
        final ScheduledTime time = ScheduledTime.stored(fields, settings.field());
        bytesRead += fields.capacity();
        if (time.fault() != null) {
            warnings.onUnreadable(id, settings.field(), time.fault());
        }
        return time.ms();
    }

    private boolean reserveRows(final int count) {
        return proposer.reserve(0, 0, count * ScheduleRows.ROW_EFFECT_BYTES + ScheduleRows.STORE_BYTES);
    }

    /** Moves the due messages after a row, whose time is also the origin of theirs. */
    private void moveDue(final Schedule settings, final ScheduleRows.Entry start) {
        final long dueMs = start.timeMs() + clock.nowMs();
        int moves = 0;
        ScheduleRows.Entry first = schedule.after(start);
        try {
            while (first != null
                    && first.timeMs() <= dueMs
                    && move(first, settings)
                    && ++moves < ROWS_PER_STEP
                    && hasBudget()) {
                first = schedule.after(start);
            }
        } catch (final ReadPending e) {
            lookAhead(start, dueMs);
            throw e;
        }
    }

    private void warnOfClock() {
        final ScheduleRows.Entry first = clock.ignoredMs() == 0 ? null : schedule.after(null);
        if (first != null && first.timeMs() > clock.nowMs() && first.timeMs() <= streams.nowMs()) {
            warnings.onLate("the clock has jumped ahead by " + TimeUnit.MILLISECONDS.toSeconds(clock.ignoredMs())
                    + " s, and fewer than two other members confirm that, so schedules ignore the jump for an hour. If the new time is"
                    + " right, restart this node to accept it now");
        }
    }

    private void lookAhead(final ScheduleRows.Entry start, final long dueMs) {
        final IdList ids = new IdList();
        for (ScheduleRows.Entry next = schedule.after(start);
                next != null && next.timeMs() <= dueMs && ids.size() < DiskReads.LOOK_AHEAD;
                next = schedule.after(next)) {
            ids.add(next.id());
        }
        streams.tree().lookAhead(ids, 0, ids.size(), true);
    }

    /** Adds the message to the target and deletes it in one atomic batch. Returns false if no later one can move either. */
    private boolean move(final ScheduleRows.Entry entry, final Schedule settings) {
        final long index = streams.tree().indexOf(entry.id());
        if (index == 0) {
            return drop(List.of(entry));
        }
        final String noRoom = room.refusal(raft.appendedBytes() - sliceStart, iterationNs);
        if (noRoom != null) {
            warnings.onLate(noRoom);
            return false;
        }
        // Version 0.5 has given this time also to the messages whose field it could not read.
        final long timeMs = entry.timeMs() == 0 ? readTime(index, entry.id(), settings) : 0;
        if (timeMs != 0) {
            return postpone(entry, timeMs);
        }
        final UnsafeBuffer source = new UnsafeBuffer(streams.row().name());
        final Removal removal = new Removal(streams, Removal.Mode.KEEPREF);
        removal.delete(entry.id(), null);
        final int bytes = removal.bytes()
                + streams.writer().changeBytes()
                + ScheduleRows.ROW_EFFECT_BYTES
                + ScheduleRows.STORE_BYTES;
        final MessageCopy.Obstacle obstacle;
        try {
            obstacle = new MessageCopy(streams, settings.target()).add(entry.id(), index, bytes);
        } finally {
            streams.find(source);
        }
        if (obstacle != null) {
            return onObstacle(entry, obstacle);
        }
        removal.applyReserved();
        streams.writer().store();
        schedule.remove(entry);
        schedule.store();
        return true;
    }

    private boolean onObstacle(final ScheduleRows.Entry entry, final MessageCopy.Obstacle obstacle) {
        if (obstacle != MessageCopy.Obstacle.NOT_ACCEPTED) {
            warnings.onLate("message " + entry.id() + " can't move, because " + obstacle.text);
        }
        // It must not hold up the others.
        return obstacle == MessageCopy.Obstacle.TOO_BIG
                && postpone(entry, ScheduleRows.HELD + clock.nowMs() + TOO_BIG_RETRY_MS);
    }

    private boolean postpone(final ScheduleRows.Entry entry, final long timeMs) {
        if (!reserveRows(2)) {
            return false;
        }
        schedule.remove(entry);
        schedule.add(new ScheduleRows.Entry(timeMs, entry.id()));
        schedule.store();
        return true;
    }

    private boolean drop(final List<ScheduleRows.Entry> canceled) {
        if (!reserveRows(canceled.size())) {
            return false;
        }
        canceled.forEach(schedule::remove);
        schedule.store();
        return true;
    }

    /** Keeps the rows of canceled messages from using up the limit until their time comes. Returns whether to hurry on. */
    private boolean dropCanceled() {
        final long surplus = schedule.entries - streams.row().length;
        final boolean isUrgent = surplus >= schedule.entries / CANCELED_SHARE
                || rows.count(ScheduleRows.TYPE) >= schedule.limit()
                || !streams.room().has(TableRoom.Use.SCHEDULED_MESSAGE);
        if (surplus <= 0 || (!isUrgent && schedule.errors == 0)) {
            return false;
        }
        final StreamTree tree = streams.tree();
        final List<ScheduleRows.Entry> canceled = new ArrayList<>();
        if (searches.size() > MAX_SEARCHES) {
            searches.clear();
        }
        final ScheduleRows.Entry last = searches.get(streams.row().number);
        // An error must end when its message is canceled, however few of those there are.
        ScheduleRows.Entry next =
                schedule.after(isUrgent || (last != null && last.isHeld()) ? last : ScheduleRows.Entry.BEFORE_HELD);
        try {
            for (int i = 0;
                    next != null
                            && i < ROWS_PER_STEP
                            && (i == 0 || streams.work().mayRead());
                    i++) {
                if (!tree.contains(next.id())) {
                    canceled.add(next);
                }
                searches.put(streams.row().number, next);
                next = schedule.after(next);
            }
        } catch (final ReadPending e) {
            if (canceled.isEmpty()) {
                throw e;
            }
        }
        if (next == null) {
            searches.remove(streams.row().number);
        }
        return (canceled.isEmpty() || drop(canceled)) && isUrgent;
    }

    private String streamName() {
        return GroupLags.text(streams.row().name(), streams.row().nameLength());
    }
}
