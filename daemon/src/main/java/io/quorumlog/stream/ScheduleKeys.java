package io.quorumlog.stream;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import org.agrona.DirectBuffer;
import org.agrona.collections.Hashing;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The rows of the selected stream's REPLACEBY. Only {@link ScheduleRows} changes those of keys, together with
 * those of times. The field stays while SCHEDULE is off.
 *
 * <pre>
 *  'k' | stream number (8)                          field
 *  'K' | stream number (8) | hash of the key (16)   time (8) | ID (16) [| when the time was computed (8) | hash of the rule (8) [| last run]]
 * </pre>
 *
 * The last run, which rows of format 9 lack, is the number of its stream (8), its ID (16), and how many runs were skipped since (8).
 */
public final class ScheduleKeys {
    static final byte TYPE = RowKind.SCHEDULE_KEY.type;

    private static final byte FIELD_TYPE = RowKind.KEY_FIELD.type;
    private static final int PREFIX_LENGTH = ScheduleRows.SETTINGS_KEY_LENGTH;
    private static final int KEY_LENGTH = PREFIX_LENGTH + ScheduleKey.LENGTH;
    private static final int ONCE_LENGTH = 3 * Long.BYTES;
    private static final int RECURRING_LENGTH = 5 * Long.BYTES;
    private static final int WITH_LAST_RUN_LENGTH = 9 * Long.BYTES;
    private static final int CACHE_SLOTS = 1024;

    static final int ROW_BYTES = RowMap.ROW_OVERHEAD + KEY_LENGTH + ONCE_LENGTH;
    static final int CLEAR_BYTES = TableEntry.EFFECT_HEADER_LENGTH + PREFIX_LENGTH;
    static final int EFFECT_BYTES = TableEntry.EFFECT_HEADER_LENGTH + KEY_LENGTH + WITH_LAST_RUN_LENGTH;

    private final RowMap rows;
    private final Proposer proposer;
    private final StreamRow stream;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[TableEntry.MAX_ROW_BYTES]);
    private final Row row = new Row();

    // Every XADD asks for the field. These streams had none at these versions of the fields' rows.
    private final long[] streamsWithoutField = new long[CACHE_SLOTS];
    private final long[] checkedVersions = new long[CACHE_SLOTS];

    ScheduleKeys(final RowMap rows, final Proposer proposer, final StreamRow stream) {
        this.rows = rows;
        this.proposer = proposer;
        this.stream = stream;
    }

    /** Writes the start of the rows of a stream's keys. */
    public static UnsafeBuffer prefix(final long streamNumber, final UnsafeBuffer target) {
        ScheduleRows.key(streamNumber, target).putByte(0, TYPE);
        return target;
    }

    private UnsafeBuffer rowKey(final ScheduleKey key) {
        key.write(buffer, PREFIX_LENGTH);
        return prefix(stream.number(), buffer);
    }

    boolean hasField() {
        prefix(stream.number(), buffer).putByte(0, FIELD_TYPE);
        if (rows.count(FIELD_TYPE) == 0) {
            return false;
        }
        final int slot = Hashing.hash(stream.number(), CACHE_SLOTS - 1);
        final long version = rows.version(FIELD_TYPE);
        if (streamsWithoutField[slot] == stream.number() && checkedVersions[slot] == version) {
            return false;
        }
        if (rows.find(buffer, 0, PREFIX_LENGTH, row)) {
            return true;
        }
        streamsWithoutField[slot] = stream.number();
        checkedVersions[slot] = version;
        return false;
    }

    /** Null if REPLACEBY is off. */
    public @Nullable UnsafeBuffer field() {
        if (!hasField()) {
            return null;
        }
        final byte[] name = new byte[row.valueLength()];
        row.buffer().getBytes(row.valueOffset(), name);
        return new UnsafeBuffer(name);
    }

    void setField(final @Nullable DirectBuffer field) {
        final boolean exists = hasField();
        if (field != null) {
            buffer.putBytes(PREFIX_LENGTH, field, 0, field.capacity());
            proposer.put(buffer, PREFIX_LENGTH, field.capacity());
        } else if (exists) {
            proposer.delete(buffer, PREFIX_LENGTH);
        }
    }

    void deleteAllFields() {
        if (rows.count(FIELD_TYPE) > 0) {
            buffer.putByte(0, FIELD_TYPE);
            proposer.clear(buffer, 1);
        }
    }

    /** The row of a key, whose message may have been deleted; null if there is none. */
    public ScheduleRows.@Nullable Entry find(final ScheduleKey key) {
        return rows.find(rowKey(key), 0, KEY_LENGTH, row) ? decode(row) : null;
    }

    /** The next row in the order of the hashes, or the first one; null if there is none. */
    public ScheduleRows.@Nullable Entry after(final @Nullable ScheduleKey key) {
        final boolean exists = key == null
                ? rows.findAfter(prefix(stream.number(), buffer), 0, PREFIX_LENGTH, row)
                : rows.findAfter(rowKey(key), 0, KEY_LENGTH, row);
        return exists && ScheduleRows.hasPrefix(row, buffer) ? decode(row) : null;
    }

    static ScheduleRows.Entry decode(final Row found) {
        return new ScheduleRows.Entry(
                number(found, 0),
                new StreamId().set(number(found, 1), number(found, 2)),
                ScheduleKey.read(found.buffer(), found.keyOffset() + PREFIX_LENGTH),
                found.valueLength() == ONCE_LENGTH
                        ? null
                        : new ScheduleRows.Series(number(found, 3), number(found, 4), decodeLastRun(found)));
    }

    private static ScheduleRows.@Nullable LastRun decodeLastRun(final Row found) {
        if (found.valueLength() < WITH_LAST_RUN_LENGTH) {
            return null;
        }
        final StreamId id = new StreamId().set(number(found, 6), number(found, 7));
        return new ScheduleRows.LastRun(number(found, 5), id, number(found, 8));
    }

    private static long number(final Row found, final int position) {
        return found.buffer().getLong(found.valueOffset() + position * Long.BYTES, LITTLE_ENDIAN);
    }

    void put(final ScheduleKey key, final ScheduleRows.Entry entry) {
        final ScheduleRows.Series series = entry.series();
        final ScheduleRows.LastRun lastRun = entry.lastRun();
        int length = ONCE_LENGTH;
        setNumber(0, entry.timeMs());
        setNumber(1, entry.id().ms());
        setNumber(2, entry.id().sequence());
        if (series != null) {
            setNumber(3, series.computedMs());
            setNumber(4, series.ruleHash());
            length = RECURRING_LENGTH;
        }
        if (lastRun != null) {
            setNumber(5, lastRun.streamNumber());
            setNumber(6, lastRun.id().ms());
            setNumber(7, lastRun.id().sequence());
            setNumber(8, lastRun.skipped());
            length = WITH_LAST_RUN_LENGTH;
        }
        proposer.put(rowKey(key), KEY_LENGTH, length);
    }

    private void setNumber(final int position, final long value) {
        buffer.putLong(KEY_LENGTH + position * Long.BYTES, value, LITTLE_ENDIAN);
    }

    void delete(final ScheduleKey key) {
        proposer.delete(rowKey(key), KEY_LENGTH);
    }

    void clear(final long streamNumber) {
        if (rows.count(TYPE) > 0) {
            proposer.clear(prefix(streamNumber, buffer), PREFIX_LENGTH);
        }
    }
}
