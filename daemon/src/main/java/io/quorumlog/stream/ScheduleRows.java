package io.quorumlog.stream;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.raft.Invariant;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableShare;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The rows of the selected stream's SCHEDULE. XADD adds one with its message, and the scheduler adds those of messages that
 * came in another way. That of a canceled message stays until the scheduler finds it.
 *
 * <pre>
 *  't' | stream number (8)                        last ID read (16) | rows (8) | errors (8) | last ID when it was set (16) | names
 *  't' | stream number (8) | time (8) | ID (16)   the hash of its key (16), if it has a row in {@link ScheduleKeys}
 * </pre>
 *
 * The names are those of the stream, the field and the target, each after its length (2). Times and IDs in keys are big-endian.
 * The rows of messages that can't move have times that never come. "Errors" is their number.
 */
public final class ScheduleRows {
    public static final byte TYPE = RowKind.SCHEDULE.type;
    public static final int SETTINGS_KEY_LENGTH = 1 + Long.BYTES;
    static final int KEY_LENGTH = SETTINGS_KEY_LENGTH + 3 * Long.BYTES;
    private static final int ROW_EFFECT_BYTES = TableEntry.EFFECT_HEADER_LENGTH + KEY_LENGTH;
    private static final int KEYED_EFFECT_BYTES = ROW_EFFECT_BYTES + ScheduleKey.LENGTH + ScheduleKeys.EFFECT_BYTES;
    public static final int CONFIGURE_BYTES =
            2 * (ROW_EFFECT_BYTES + TableEntry.MAX_ROW_BYTES) + SavedSchedules.SAVE_BYTES;

    /** A message with a key counts as this many towards the {@link #limit}. */
    public static final int KEYED_WEIGHT = 3;

    /** Is added to the time of the next attempt to move a message that is too big, or whose rule can't be evaluated. */
    public static final long HELD = 1L << 62;
    /** The time of a message whose field can't be read. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final int STATE_LENGTH = 4 * Long.BYTES;
    private static final int STORE_BYTES = TableEntry.EFFECT_HEADER_LENGTH + SETTINGS_KEY_LENGTH + STATE_LENGTH;

    /** Covers the change or the replacement of one message's rows, and {@link #store}. */
    public static final int CHANGE_BYTES = 2 * KEYED_EFFECT_BYTES + STORE_BYTES;

    private static final int NAMES_OFFSET = STATE_LENGTH + 2 * Long.BYTES;
    private static final int NAME = 0;
    private static final int FIELD = 1;
    private static final int TARGET = 2;

    /** The rows may take the table's size divided by this. */
    private static final int TABLE_SHARE = 4;

    /**
     * When a recurring message's next time was computed, and by which rule.
     *
     * @param lastRun null if the row has the format of level 9
     */
    public record Series(
            long computedMs, long ruleHash, @Nullable LastRun lastRun) {}

    /**
     * The newest run that was added, and how many were skipped since.
     *
     * @param streamNumber tells the run from a message with the same ID in a target that has been changed or created again
     */
    public record LastRun(long streamNumber, StreamId id, long skipped) {
        public static final LastRun NONE = new LastRun(0, new StreamId(), 0);

        public LastRun afterSkip() {
            return new LastRun(streamNumber, id, skipped + 1);
        }
    }

    /** A message's rows. */
    public record Entry(
            long timeMs,
            StreamId id,
            @Nullable ScheduleKey key,
            @Nullable Series series) {
        public static final Entry LOWEST = new Entry(0, new StreamId());
        public static final Entry BEFORE_HELD = new Entry(HELD, new StreamId());

        public Entry(final long timeMs, final StreamId id) {
            this(timeMs, id, null, null);
        }

        public Entry at(final long newTimeMs) {
            return new Entry(newTimeMs, id, key, series);
        }

        public @Nullable LastRun lastRun() {
            return series == null ? null : series.lastRun();
        }

        /** Null changes nothing. */
        public Entry withLastRun(final @Nullable LastRun run) {
            if (series == null || run == null) {
                return this;
            }
            return new Entry(timeMs, id, key, new Series(series.computedMs(), series.ruleHash(), run));
        }

        public boolean isHeld() {
            return timeMs >= HELD;
        }

        /** Since its time, or since it was added if that was later. */
        public long overdueMs(final long nowMs) {
            final long sinceMs = Math.max(timeMs, id.ms() <= nowMs ? id.ms() : 0);
            return sinceMs < PolicyRows.FIRST_TIME_MS ? 0 : Math.max(0, nowMs - sinceMs);
        }
    }

    // The state that the last call of load has found.
    public final StreamId lastRead = new StreamId();
    public final StreamId lastAtStart = new StreamId();
    public long entries;
    public long errors;

    private final RowMap rows;
    private final Proposer proposer;
    private final Streams streams;
    private final ScheduleKeys keys;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[TableEntry.MAX_ROW_BYTES]);
    private final Row row = new Row();

    // A stream that had no schedule at this version of the table.
    private long ordinaryNumber;
    private long loadedStream;
    private long ordinaryVersion = -1;

    public ScheduleRows(final RowMap rows, final Proposer proposer, final Streams streams) {
        this.rows = rows;
        this.proposer = proposer;
        this.streams = streams;
        keys = new ScheduleKeys(rows, proposer, streams.row());
    }

    public ScheduleKeys keys() {
        return keys;
    }

    /** The time of a message that is tried again in a minute. */
    public static long heldFrom(final long nowMs) {
        return HELD + nowMs + TimeUnit.MINUTES.toMillis(1);
    }

    public boolean isOn() {
        return rows.count(TYPE) > 0
                && (rows.version() != ordinaryVersion || streams.row().number != ordinaryNumber)
                && rows.find(key(), 0, SETTINGS_KEY_LENGTH, row);
    }

    /** Whether the stream has REPLACEBY while its SCHEDULE is off. */
    public boolean areKeysSuspended() {
        return keys.hasField() && !isOn();
    }

    /** Spares the next XADD of a pipeline the search, if the selected stream is known to have no schedule. */
    public void rememberOff() {
        ordinaryNumber = streams.row().number;
        ordinaryVersion = rows.version();
    }

    /** Writes the key of a stream's settings, with which all its rows start. */
    public static UnsafeBuffer key(final long streamNumber, final UnsafeBuffer target) {
        target.putByte(0, TYPE);
        target.putLong(1, streamNumber, LITTLE_ENDIAN);
        return target;
    }

    private UnsafeBuffer key() {
        return key(streams.row().number, buffer);
    }

    private UnsafeBuffer key(final Entry entry) {
        putTimeAndId(entry, buffer);
        return key();
    }

    private static void putTimeAndId(final Entry entry, final UnsafeBuffer buffer) {
        buffer.putLong(SETTINGS_KEY_LENGTH, entry.timeMs(), BIG_ENDIAN);
        buffer.putLong(SETTINGS_KEY_LENGTH + Long.BYTES, entry.id().ms(), BIG_ENDIAN);
        buffer.putLong(SETTINGS_KEY_LENGTH + 2 * Long.BYTES, entry.id().sequence(), BIG_ENDIAN);
    }

    /** Whether a row has the type and the stream of a key. */
    static boolean hasPrefix(final Row found, final UnsafeBuffer key) {
        return found.buffer().getByte(found.keyOffset()) == key.getByte(0)
                && found.buffer().getLong(found.keyOffset() + 1) == key.getLong(1);
    }

    /** Reads the state, and returns whether SCHEDULE is on. */
    public boolean load() {
        if (!isOn()) {
            return false;
        }
        loadedStream = streams.row().number;
        lastRead.set(number(0), number(1));
        entries = number(2);
        errors = number(3);
        lastAtStart.set(number(4), number(5));
        // Version 0.5 counts all errors that have ever occurred.
        errors = errors == 0 || after(Entry.BEFORE_HELD) == null ? 0 : errors;
        return true;
    }

    /** Whether the state is that of the selected stream. */
    boolean isLoaded() {
        return loadedStream != 0 && loadedStream == streams.row().number;
    }

    private long number(final int position) {
        return row.buffer().getLong(row.valueOffset() + position * Long.BYTES, LITTLE_ENDIAN);
    }

    /** Null if SCHEDULE is off. */
    public @Nullable Schedule settings() {
        return isOn() ? settings(row) : null;
    }

    public static Schedule settings(final Row found) {
        return new Schedule(name(found, FIELD), name(found, TARGET));
    }

    private static UnsafeBuffer name(final Row found, final int position) {
        return RowNames.read(found, NAMES_OFFSET, position);
    }

    /** Whether any schedule leads to a stream. It visits the settings of all schedules, and skips the rows of their messages. */
    public boolean isTarget(final UnsafeBuffer name) {
        putTimeAndId(new Entry(NEVER, new StreamId().set(StreamId.MAX, StreamId.MAX)), buffer);
        long number = 0;
        while (rows.findAfter(key(number, buffer), 0, KEY_LENGTH, row)
                && row.buffer().getByte(row.keyOffset()) == TYPE) {
            if (name(row, TARGET).equals(name)) {
                return true;
            }
            number = row.buffer().getLong(row.keyOffset() + 1, LITTLE_ENDIAN);
        }
        return streams.savedSchedules().isTarget(name);
    }

    /** Selects the stream of a row with settings, and returns whether that still exists. */
    public boolean select(final Row found) {
        return streams.find(name(found, NAME))
                && streams.row().number == found.buffer().getLong(found.keyOffset() + 1, LITTLE_ENDIAN)
                && load();
    }

    /** How many messages stay, because they have no valid time, or are too big for the target. */
    public long errors() {
        return load() ? errors : 0;
    }

    /** The first row after another one; null if there is none. */
    public @Nullable Entry after(final @Nullable Entry previous) {
        if (!rows.findAfter(key(previous == null ? Entry.LOWEST : previous), 0, KEY_LENGTH, row)
                || !hasPrefix(row, buffer)) {
            return null;
        }
        if (row.valueLength() > 0) {
            return Objects.requireNonNull(keys.find(ScheduleKey.read(row.buffer(), row.valueOffset())));
        }
        final int at = row.keyOffset() + SETTINGS_KEY_LENGTH;
        return new Entry(
                row.buffer().getLong(at, BIG_ENDIAN),
                new StreamId()
                        .set(
                                row.buffer().getLong(at + Long.BYTES, BIG_ENDIAN),
                                row.buffer().getLong(at + 2 * Long.BYTES, BIG_ENDIAN)));
    }

    // Limits.

    /** Of the scheduled messages of all streams together. Beyond it, small schedules share a reserve of a seventh. */
    public long limit() {
        return streams.maxTableBytes() / TABLE_SHARE / (KEY_LENGTH + RowMap.ROW_OVERHEAD);
    }

    /** How much of the limit the rows of all streams take. */
    public long used() {
        return rows.count(TYPE) + (KEYED_WEIGHT - 1L) * rows.count(ScheduleKeys.TYPE);
    }

    private long usedByStream() {
        return load()
                ? entries
                        + (KEYED_WEIGHT - 1)
                                * streams.room().bytesOfStream(RowKind.SCHEDULE_KEY)
                                / ScheduleKeys.ROW_BYTES
                : 0;
    }

    /** Whether the selected stream may add a row after it has added this many. */
    private boolean hasRoomAfter(final long added) {
        final long used = used() + added;
        return used < limit()
                || usedByStream() + added < TableShare.of(Math.max(used, limit() + 1), limit() + limit() / 7);
    }

    /** Whether all messages of the selected stream fit if they get new rows. */
    public boolean fitsAll(final boolean withKeys) {
        return hasRoomAfter(streams.row().length * (withKeys ? KEYED_WEIGHT : 1) - usedByStream());
    }

    /** Whether the selected stream has a schedule, and one more message in it would exceed the {@link #limit}. */
    public boolean isAtLimit() {
        if (!load()) {
            return false;
        }
        // The rows of canceled messages are about to be dropped, so they do not count.
        final long missingRows = streams.row().length - entries;
        if (missingRows == 0 || !keys.hasField()) {
            return !hasRoomAfter(missingRows);
        }
        // Which of the canceled ones had keys is unknown, so they get the average weight.
        return !hasRoomAfter(missingRows > 0 ? KEYED_WEIGHT * missingRows : missingRows * usedByStream() / entries);
    }

    /** Covers adding or removing the rows of this many messages, and {@link #store}. Returns false if Raft accepts nothing now. */
    public boolean reserve(final int messages) {
        return proposer.reserve(
                0, 0, messages * (keys.hasField() ? KEYED_EFFECT_BYTES : ROW_EFFECT_BYTES) + STORE_BYTES);
    }

    /** Gives a message other rows. Returns false if Raft accepts nothing now. */
    public boolean replace(final Entry old, final Entry next) {
        if (!reserve(2)) {
            return false;
        }
        remove(old);
        add(next);
        store();
        return true;
    }

    // Changes. The caller has reserved their effects.

    /** Deletes the settings and the rows of a stream, which need not exist. */
    public void clear(final long streamNumber) {
        proposer.clear(key(streamNumber, buffer), SETTINGS_KEY_LENGTH);
        keys.clear(streamNumber);
    }

    /** The rows of the messages stay if only the target changes. */
    public void configure(final @Nullable Schedule schedule, final @Nullable UnsafeBuffer keyField) {
        final Schedule old = settings();
        final boolean keepsRows = old != null
                && schedule != null
                && old.field().equals(schedule.field())
                && Objects.equals(keys.field(), keyField)
                && load();
        if (!keepsRows) {
            if (keys.after(null) != null) {
                streams.scheduleWarnings().onKeysCleared();
            }
            if (old != null) {
                clear(streams.row().number);
            }
            keys.setField(keyField);
            loadedStream = streams.row().number;
            lastRead.set(0, 0);
            lastAtStart.set(streams.row().lastId());
            entries = 0;
            errors = 0;
        }
        if (schedule == null) {
            streams.savedSchedules().forget();
            return;
        }
        streams.savedSchedules().save(schedule, keyField);
        encodeState(SETTINGS_KEY_LENGTH);
        buffer.putLong(SETTINGS_KEY_LENGTH + STATE_LENGTH, lastAtStart.ms(), LITTLE_ENDIAN);
        buffer.putLong(SETTINGS_KEY_LENGTH + STATE_LENGTH + Long.BYTES, lastAtStart.sequence(), LITTLE_ENDIAN);
        final List<UnsafeBuffer> names =
                List.of(new UnsafeBuffer(streams.row().name()), schedule.field(), schedule.target());
        final int at = RowNames.write(names, buffer, SETTINGS_KEY_LENGTH + NAMES_OFFSET);
        proposer.put(key(), SETTINGS_KEY_LENGTH, at - SETTINGS_KEY_LENGTH);
    }

    private void encodeState(final int offset) {
        buffer.putLong(offset, lastRead.ms(), LITTLE_ENDIAN);
        buffer.putLong(offset + Long.BYTES, lastRead.sequence(), LITTLE_ENDIAN);
        buffer.putLong(offset + 2 * Long.BYTES, entries, LITTLE_ENDIAN);
        buffer.putLong(offset + 3 * Long.BYTES, errors, LITTLE_ENDIAN);
    }

    /** Also removes the rows that had its key. */
    public void add(final Entry entry) {
        final ScheduleKey key = entry.key();
        if (key != null) {
            final Entry old = keys.find(key);
            if (old != null) {
                remove(old);
            }
            keys.put(key, entry);
            key.write(buffer, KEY_LENGTH);
        }
        proposer.put(key(entry), KEY_LENGTH, key == null ? 0 : ScheduleKey.LENGTH);
        entries++;
        errors += entry.isHeld() ? 1 : 0;
    }

    public void remove(final Entry entry) {
        if (entry.key() != null) {
            keys.delete(entry.key());
        }
        proposer.delete(key(entry), KEY_LENGTH);
        entries--;
        errors -= entry.isHeld() ? 1 : 0;
    }

    /** Whether each message has its row, so that XADD may write the next one. It reads nothing from the log. */
    public boolean hasReadAll() {
        return load()
                && (streams.row().length == 0 || lastRead.compare(streams.row().lastId()) >= 0);
    }

    /** For the message that was added right after {@link #hasReadAll}. */
    public void addNew(final Entry entry) {
        add(entry);
        lastRead.set(entry.id());
        store();
    }

    /** Must follow {@link #add} and {@link #remove} in the same batch. */
    public void store() {
        Invariant.check(isOn(), "a schedule has no settings");
        assert isLoaded() : "the schedule's state is that of another stream than the selected one";
        encodeState(0);
        proposer.patch(row, buffer, STATE_LENGTH);
    }

    /** Checks offline that each schedule has as many rows as it says. */
    public static void audit(final RowMap rows) {
        auditKeys(rows);
        final long[] missing = {0};
        rows.forEach(TYPE, found -> {
            final boolean isSettings = found.keyLength() == SETTINGS_KEY_LENGTH;
            Invariant.check(isSettings == (missing[0] == 0), "a schedule has a wrong number of messages");
            missing[0] = isSettings
                    ? found.buffer().getLong(found.valueOffset() + 2 * Long.BYTES, LITTLE_ENDIAN)
                    : missing[0] - 1;
        });
        Invariant.check(missing[0] == 0, "a schedule has a wrong number of messages");
    }

    /** The rows of keys and those of times must name each other. */
    private static void auditKeys(final RowMap rows) {
        final UnsafeBuffer wanted = new UnsafeBuffer(new byte[KEY_LENGTH]);
        final Row time = new Row();
        final long[] keyed = {0};
        rows.forEach(TYPE, found -> keyed[0] += found.valueLength() == ScheduleKey.LENGTH ? 1 : 0);
        Invariant.check(keyed[0] == rows.count(ScheduleKeys.TYPE), "a schedule has a wrong number of keys");
        rows.forEach(ScheduleKeys.TYPE, found -> {
            final Entry entry = ScheduleKeys.decode(found);
            putTimeAndId(entry, key(found.buffer().getLong(found.keyOffset() + 1, LITTLE_ENDIAN), wanted));
            Invariant.check(
                    rows.find(wanted, 0, KEY_LENGTH, time)
                            && time.valueLength() == ScheduleKey.LENGTH
                            && ScheduleKey.read(time.buffer(), time.valueOffset())
                                    .equals(entry.key()),
                    "a key names no scheduled message");
        });
    }
}
