package io.quorumlog.stream;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Saves the selected stream's SCHEDULE and REPLACEBY under its name, where no deletion of the stream reaches them. Producers can't
 * know of a deletion, so their next message must create the stream with these settings, or it would never move.
 *
 * <pre>
 *  'T' | name                  deletion (8) | has key field (1) | field | target [| key field]
 *  'U' | deletion (8) | name   the same value
 * </pre>
 *
 * The name is the key of the stream's row without its type. A long one is cut off, and its hash tells it from others. The deletion is a
 * big-endian log index, or 0 while the stream exists. The second row orders the deleted schedules, and its size bounds both rows.
 */
@NullMarked
public final class SavedSchedules {
    private static final byte TYPE = RowKind.SAVED_SCHEDULE.type;
    private static final byte DELETED_TYPE = RowKind.DELETED_SCHEDULE.type;

    /** It leaves room in a row for three names. */
    private static final int MAX_KEY_LENGTH = 200;

    private static final int NAMES_OFFSET = Long.BYTES + 1;
    private static final int FIELD = 0;
    private static final int TARGET = 1;
    private static final int KEY_FIELD = 2;
    private static final int PUT_BYTES = TableEntry.EFFECT_HEADER_LENGTH + TableEntry.MAX_ROW_BYTES;

    static final int FORGET_BYTES = 2 * (TableEntry.EFFECT_HEADER_LENGTH + MAX_KEY_LENGTH + Long.BYTES);
    static final int SAVE_BYTES = FORGET_BYTES + PUT_BYTES;

    /** The second rows may take the table's size divided by this. */
    private static final int DELETED_SHARE = 128;

    /** Enough of the smallest rows to make room for the largest. */
    private static final int EVICTIONS_PER_DELETION = 32;

    private final ReplicaLog log;
    private final RowMap rows;
    private final Proposer proposer;
    private final Streams streams;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[TableEntry.MAX_ROW_BYTES]);
    private final UnsafeBuffer deleted = new UnsafeBuffer(new byte[TableEntry.MAX_ROW_BYTES]);
    private final Row row = new Row();
    private int keyLength;

    SavedSchedules(final ReplicaLog log, final RowMap rows, final Proposer proposer, final Streams streams) {
        this.log = log;
        this.rows = rows;
        this.proposer = proposer;
        this.streams = streams;
    }

    /** Does not allocate. */
    public boolean exists() {
        keyLength = Math.min(MAX_KEY_LENGTH, streams.row().keyLength);
        buffer.putBytes(0, streams.row().buffer, 0, keyLength);
        buffer.putByte(0, TYPE);
        return rows.count(TYPE) > 0 && rows.find(buffer, 0, keyLength, row);
    }

    /** Null if none is saved. */
    public @Nullable Schedule schedule() {
        return exists() ? new Schedule(name(row, FIELD), name(row, TARGET)) : null;
    }

    /** Null if no schedule is saved, or it has no REPLACEBY. */
    public @Nullable UnsafeBuffer keyField() {
        return exists() && row.buffer().getByte(row.valueOffset() + Long.BYTES) != 0 ? name(row, KEY_FIELD) : null;
    }

    private static UnsafeBuffer name(final Row found, final int position) {
        return RowNames.read(found, NAMES_OFFSET, position);
    }

    /** Whether a schedule is saved, and the stream that it leads to exists. */
    public boolean hasTarget() {
        final Schedule schedule = schedule();
        return schedule != null && streams.keepingSelection(() -> streams.find(schedule.target()));
    }

    /** Whether any saved schedule leads to a stream. It visits them all. */
    boolean isTarget(final UnsafeBuffer name) {
        return rows.findFirst(TYPE, found -> name(found, TARGET).equals(name), row);
    }

    /** Creates the missing stream with its saved settings, as a change of its own. Returns false if Raft accepts nothing now. */
    public boolean restore() {
        final Schedule schedule = Objects.requireNonNull(schedule());
        final UnsafeBuffer keyField = keyField();
        final StreamWriter writer = streams.writer();
        if (!writer.reserve(writer.changeBytes() + ScheduleRows.CONFIGURE_BYTES)) {
            return false;
        }
        writer.createSchedule(schedule, keyField);
        writer.endBatch();
        return true;
    }

    /** Saves a schedule that was set below feature level 13, if that is possible now. */
    public void catchUp(final Schedule schedule) {
        if (!exists() && streams.room().has(TableRoom.Use.MESSAGE) && proposer.reserve(0, 0, SAVE_BYTES)) {
            save(schedule, streams.schedules().keys().field());
        }
    }

    /** The caller has reserved {@link #SAVE_BYTES}. */
    void save(final Schedule schedule, final @Nullable UnsafeBuffer keyField) {
        forget();
        final List<UnsafeBuffer> names = new ArrayList<>(List.of(schedule.field(), schedule.target()));
        if (keyField != null) {
            names.add(keyField);
        }
        buffer.putLong(keyLength, 0);
        buffer.putByte(keyLength + Long.BYTES, (byte) (keyField == null ? 0 : 1));
        proposer.put(buffer, keyLength, RowNames.write(names, buffer, keyLength + NAMES_OFFSET) - keyLength);
    }

    /** Ends the schedule of a deleted stream, as a change of its own. Returns false if Raft accepts nothing now. */
    public boolean end() {
        if (!proposer.reserveDeletion(FORGET_BYTES)) {
            return false;
        }
        forget();
        return true;
    }

    /** The caller has reserved {@link #FORGET_BYTES}. */
    void forget() {
        if (!exists()) {
            return;
        }
        if (deletion() != 0) {
            proposer.delete(deleted, putDeletedKey(deletion()));
        }
        proposer.delete(buffer, keyLength);
    }

    private long deletion() {
        return row.buffer().getLong(row.valueOffset(), BIG_ENDIAN);
    }

    /** Returns the key's length. */
    private int putDeletedKey(final long deletion) {
        deleted.putByte(0, DELETED_TYPE);
        deleted.putLong(1, deletion, BIG_ENDIAN);
        deleted.putBytes(1 + Long.BYTES, buffer, 1, keyLength - 1);
        return keyLength + Long.BYTES;
    }

    /**
     * Records that the stream is missing, and makes room by forgetting the schedules that have been missing longest. Returns false
     * if Raft accepts nothing now.
     */
    public boolean onDeleted() {
        if (streams.row().number != 0 || !exists() || deletion() != 0) {
            return true;
        }
        final int valueLength = row.valueLength();
        buffer.putBytes(keyLength, row.buffer(), row.valueOffset(), valueLength);
        if (!proposer.reserveDeletion(2 * PUT_BYTES)) {
            return false;
        }
        buffer.putLong(keyLength, log.lastIndex(), BIG_ENDIAN);
        proposer.put(buffer, keyLength, valueLength);
        final int deletedKeyLength = putDeletedKey(log.lastIndex());
        deleted.putBytes(deletedKeyLength, buffer, keyLength, valueLength);
        proposer.put(deleted, deletedKeyLength, valueLength);

        for (int i = 0; i < EVICTIONS_PER_DELETION && isOverShare() && proposer.reserveDeletion(FORGET_BYTES); i++) {
            forgetOldest();
        }
        return true;
    }

    private boolean isOverShare() {
        return rows.bytes(DELETED_TYPE) > streams.lastingTableBytes / DELETED_SHARE;
    }

    private void forgetOldest() {
        rows.findAfter(deleted, 0, 1, row);
        final int length = row.keyLength();
        deleted.putBytes(0, row.buffer(), row.keyOffset(), length);
        buffer.putBytes(1, deleted, 1 + Long.BYTES, length - 1 - Long.BYTES);
        proposer.delete(buffer, length - Long.BYTES);
        proposer.delete(deleted, length);
    }
}
