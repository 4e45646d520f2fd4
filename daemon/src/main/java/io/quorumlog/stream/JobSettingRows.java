package io.quorumlog.stream;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import java.util.function.Predicate;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Stores {@link JobSettings}: {@code 'J' | queue number (8) → highest forgotten serial (8) | MAXAGE (8) | four
 * names}. The caller of a change has reserved its effects.
 */
public final class JobSettingRows {
    public static final byte TYPE = RowKind.JOB_SETTINGS.type;
    public static final int PUT_BYTES = TableEntry.EFFECT_HEADER_LENGTH + TableEntry.MAX_ROW_BYTES;

    private static final int KEY_LENGTH = JobRows.PREFIX_LENGTH;
    private static final int MAX_AGE_OFFSET = Long.BYTES;
    private static final int NAMES_OFFSET = MAX_AGE_OFFSET + Long.BYTES;
    static final int FORGET_BYTES = TableEntry.EFFECT_HEADER_LENGTH + KEY_LENGTH + Long.BYTES;

    // The positions of the names.
    private static final int QUEUE = 0;
    private static final int GROUP = 1;
    private static final int SCHEDULE = 2;
    private static final int OUTCOMES = 3;

    private final RowMap rows;
    private final Proposer proposer;
    private final StreamRow stream;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[TableEntry.MAX_ROW_BYTES]);
    private final Row row = new Row();
    private final OutcomeStreams outcomeStreams;

    JobSettingRows(final RowMap rows, final Proposer proposer, final StreamRow stream) {
        this.rows = rows;
        this.proposer = proposer;
        this.stream = stream;
        outcomeStreams = new OutcomeStreams(rows);
    }

    public OutcomeStreams outcomeStreams() {
        return outcomeStreams;
    }

    /** The number of queues with the setting. */
    public int count() {
        return rows.count(TYPE);
    }

    private UnsafeBuffer key(final byte type, final long queue) {
        buffer.putByte(0, type);
        buffer.putLong(1, queue, LITTLE_ENDIAN);
        return buffer;
    }

    private boolean isOn() {
        return count() > 0 && rows.find(key(TYPE, stream.number()), 0, KEY_LENGTH, row);
    }

    /** Those of the selected stream; null if JOBS is off. */
    public @Nullable JobSettings get() {
        return isOn() ? decode(row) : null;
    }

    /** The same for the stream with this number. */
    public @Nullable JobSettings of(final long queue) {
        return rows.find(key(TYPE, queue), 0, KEY_LENGTH, row) ? decode(row) : null;
    }

    /** Searches all queues, so it is only for changes of settings. */
    public @Nullable JobSettings find(final Predicate<JobSettings> isWanted) {
        return rows.findFirst(TYPE, found -> isWanted.test(decode(found)), row) ? decode(row) : null;
    }

    /** Like {@link #find}, for the queue that keeps its outcomes in a stream. */
    public @Nullable JobSettings withOutcomesIn(final UnsafeBuffer name) {
        return rows.findFirst(TYPE, found -> outcomesOf(found).equals(name), row) ? decode(row) : null;
    }

    static UnsafeBuffer outcomesOf(final Row found) {
        return name(found, OUTCOMES);
    }

    public static JobSettings decode(final Row found) {
        return new JobSettings(
                found.buffer().getLong(found.keyOffset() + 1, LITTLE_ENDIAN),
                name(found, QUEUE),
                name(found, GROUP),
                name(found, SCHEDULE),
                name(found, OUTCOMES),
                found.buffer().getLong(found.valueOffset() + MAX_AGE_OFFSET, LITTLE_ENDIAN));
    }

    private static UnsafeBuffer name(final Row found, final int position) {
        return RowNames.read(found, NAMES_OFFSET, position);
    }

    public void put(final JobSettings settings) {
        buffer.putLong(KEY_LENGTH, forgottenSerial(settings.number()), LITTLE_ENDIAN);
        buffer.putLong(KEY_LENGTH + MAX_AGE_OFFSET, settings.maxAgeMs(), LITTLE_ENDIAN);
        final int end = RowNames.write(settings.names(), buffer, KEY_LENGTH + NAMES_OFFSET);
        proposer.put(key(TYPE, settings.number()), KEY_LENGTH, end - KEY_LENGTH);
    }

    /** The highest serial whose row is gone. New ones must be above it, or a purged job's ID could name a later job. */
    public long forgottenSerial(final long queue) {
        return rows.find(key(TYPE, queue), 0, KEY_LENGTH, row)
                ? row.buffer().getLong(row.valueOffset(), LITTLE_ENDIAN)
                : 0;
    }

    void onForgotten(final long queue, final long serial) {
        if (serial > forgottenSerial(queue)) {
            buffer.putLong(0, serial, LITTLE_ENDIAN);
            proposer.patch(row, buffer, Long.BYTES);
        }
    }

    /** An upper bound on the effects of {@link #deleteOfStream} and of {@link #deleteAll}. */
    public int deleteBytes() {
        return count() == 0 ? 0 : 2 * (TableEntry.EFFECT_HEADER_LENGTH + KEY_LENGTH);
    }

    /** Deletes the selected stream's setting, and with it the rows of its jobs. */
    public void deleteOfStream() {
        if (isOn()) {
            clear(KEY_LENGTH);
        }
    }

    void deleteAll() {
        if (count() > 0) {
            clear(1);
        }
    }

    private void clear(final int prefixLength) {
        proposer.clear(key(TYPE, stream.number), prefixLength);
        proposer.clear(key(JobRows.TYPE, stream.number), prefixLength);
    }
}
