package io.quorumlog.stream.queue;

import static io.quorumlog.stream.queue.ScheduleSlice.ROWS_PER_STEP;

import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.stream.Schedule;
import io.quorumlog.stream.ScheduleKey;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.ScheduleWarnings;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.TableRoom;
import io.quorumlog.stream.index.MessageFields;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** Keeps the rows of the selected stream's schedule true: each message has one, with the right time, and canceled ones have none. */
final class ScheduleIndexer {
    private static final int READS_PER_STEP = 1024;

    /** The rows of canceled messages are searched once one of this many rows is theirs. */
    private static final int CANCELED_SHARE = 16;

    private static final int MAX_SEARCHES = 4096;
    private static final long MINUTE_MS = TimeUnit.MINUTES.toMillis(1);

    private final Streams streams;
    private final ScheduleRows schedule;
    private final ScheduleWarnings warnings;
    private final ScheduleSlice slice;

    // Where the searches for canceled messages and for wrong times continue, by the stream's number.
    private final Long2ObjectHashMap<ScheduleRows.Entry> searches = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<ScheduleKey> repairs = new Long2ObjectHashMap<>();

    ScheduleIndexer(final Streams streams, final ScheduleSlice slice) {
        this.streams = streams;
        this.slice = slice;
        schedule = streams.schedules();
        warnings = streams.scheduleWarnings();
    }

    boolean mayReadNew() {
        if (schedule.hasReadAll()) {
            return false;
        }
        // Up to the limit, they were promised their rows when they were accepted.
        if (streams.room().isFull()
                && schedule.used() >= schedule.limit()
                && streams.tree().hasAfter(schedule.lastRead)) {
            warnings.onLate("table-bytes is used up. Cancel some of them, or raise the setting on all members");
            return false;
        }
        return true;
    }

    /** Gives the next messages their rows, if XADD has not. */
    void readNew(final Schedule settings) {
        final DirectBuffer keyField = schedule.keys().field();
        final int most = keyField == null ? READS_PER_STEP : ROWS_PER_STEP;
        final StreamTree tree = streams.tree();
        final List<ScheduleRows.Entry> found = new ArrayList<>();
        final Set<ScheduleKey> taken = new HashSet<>();
        long rank = tree.rankAfter(schedule.lastRead);
        try {
            for (; rank < tree.end() && (found.isEmpty() || (found.size() < most && slice.hasBudget())); rank++) {
                final long index = tree.iterate(rank);
                final StreamId id = tree.id().copy();
                found.add(read(index, id, keyField == null ? null : freeKey(index, id, keyField, taken), settings));
            }
        } catch (final ReadPending e) {
            tree.lookAhead(rank, 1, tree.end() - rank, DiskReads.LOOK_AHEAD);
            if (found.isEmpty()) {
                throw e;
            }
        }
        if (schedule.reserve(found.size() + taken.size())) {
            found.forEach(schedule::add);
            // The newest messages may have been canceled.
            schedule.lastRead.set(
                    rank == tree.end()
                            ? streams.row().lastId()
                            : found.get(found.size() - 1).id());
            schedule.store();
        }
    }

    /** A message that XADD has not checked replaces no other one, so that no setting deletes a message. */
    private @Nullable ScheduleKey freeKey(
            final long index, final StreamId id, final DirectBuffer keyField, final Set<ScheduleKey> taken) {
        final DirectBuffer fields = slice.fields(index, id);
        final DirectBuffer value = MessageFields.value(fields, keyField);
        if (value == null) {
            return null;
        }
        final boolean isValid = value.capacity() > 0 && MessageFields.count(fields, keyField) == 1;
        final ScheduleKey key = ScheduleKey.of(value);
        if (isValid && ScheduleCursor.holderOf(key, streams) == null && taken.add(key)) {
            return key;
        }
        warnings.onKeyless(id, isValid ? "another message has its key" : "its key is empty or repeated");
        return null;
    }

    /** The row that a message gets if it is scheduled now. */
    ScheduleRows.Entry read(
            final long index, final StreamId id, final @Nullable ScheduleKey key, final Schedule settings) {
        return readTime(index, id, key != null, settings)
                .entry(id, key, streams.dueClock().nowMs());
    }

    ScheduledTime readTime(final long index, final StreamId id, final boolean hasKey, final Schedule settings) {
        final ScheduledTime time =
                ScheduledTime.stored(slice.fields(index, id), settings.field()).requiringKey(hasKey);
        if (time.fault() != null) {
            warnings.onUnreadable(id, settings.field(), time.fault());
        } else if (time.isDistant(streams.nowMs())) {
            warnings.onDistantTime(time.ms());
        }
        return time;
    }

    /** Keeps the rows of canceled messages from using up the limit until their time comes. Returns whether to hurry on. */
    boolean dropCanceled() {
        final long surplus = schedule.entries - streams.row().length;
        final ScheduleRows.Entry last = searches.remove(streams.row().number);
        if (surplus <= 0) {
            return false;
        }
        final boolean isUrgent = (last != null && !last.isHeld())
                || surplus >= schedule.entries / CANCELED_SHARE
                || schedule.used() + ScheduleRows.KEYED_WEIGHT > schedule.limit()
                || !streams.room().has(TableRoom.Use.SCHEDULED_MESSAGE);
        if (!isUrgent && schedule.errors == 0) {
            return false;
        }
        // An error must end when its message is canceled, however few of those there are.
        final ScheduleRows.Entry start = isUrgent ? ScheduleRows.Entry.LOWEST : ScheduleRows.Entry.BEFORE_HELD;
        final ScheduleCursor cursor = new ScheduleCursor(streams, last == null ? start : last, ROWS_PER_STEP);
        try {
            for (boolean goesOn = true; goesOn; ) {
                goesOn = cursor.next() != null && streams.work().mayRead();
            }
        } finally {
            cursor.dropCanceled();
            if (!cursor.isAtEnd()) {
                remember(searches, cursor.position());
            }
        }
        return isUrgent;
    }

    private <T> void remember(final Long2ObjectHashMap<T> positions, final T position) {
        if (positions.size() > MAX_SEARCHES) {
            positions.clear();
        }
        positions.put(streams.row().number, position);
    }

    /**
     * Finds the recurring messages whose time a clock has computed that was ahead, and holds them until their rule is evaluated again,
     * which happens at once. Returns whether to hurry on.
     */
    boolean repairTimes(final boolean starts) {
        ScheduleKey position = repairs.remove(streams.row().number);
        if ((position == null && !starts) || !streams.dueClock().hasMajority()) {
            return false;
        }
        for (int i = 0; i < ROWS_PER_STEP; i++) {
            final ScheduleRows.Entry entry = schedule.keys().after(position);
            if (entry == null) {
                return false;
            }
            final ScheduleRows.Series series = entry.series();
            if (series != null && series.computedMs() > streams.nowMs() + MINUTE_MS) {
                schedule.replace(entry, entry.at(ScheduleRows.HELD));
            }
            position = entry.key();
        }
        remember(repairs, Objects.requireNonNull(position));
        return true;
    }
}
