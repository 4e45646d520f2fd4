package io.quorumlog.stream;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The rows of tracked jobs. The caller of a change has reserved its effects.
 *
 * <pre>
 *  'j' | queue number (8) | hash of the key (16)   serial (8) | place (1) | stream number (8) | ID (16) [| attempt (8) | progress]
 *  the same | serial (8)                           the same, for a job that is no longer its key's latest
 * </pre>
 */
public final class JobRows {
    public static final byte TYPE = RowKind.TRACKED_JOB.type;
    public static final int MAX_PROGRESS_BYTES = 256;

    public static final int PREFIX_LENGTH = 1 + Long.BYTES;
    private static final int LATEST_KEY_LENGTH = PREFIX_LENGTH + ScheduleKey.LENGTH;
    private static final int EARLIER_KEY_LENGTH = LATEST_KEY_LENGTH + Long.BYTES;

    // Offsets in the value.
    private static final int PLACE = Long.BYTES;
    private static final int STREAM = PLACE + 1;
    private static final int MS = STREAM + Long.BYTES;
    private static final int SEQUENCE = MS + Long.BYTES;
    private static final int ATTEMPT = SEQUENCE + Long.BYTES;
    private static final int PROGRESS = ATTEMPT + Long.BYTES;

    /** Of the usual row. */
    public static final int ROW_BYTES = RowMap.ROW_OVERHEAD + LATEST_KEY_LENGTH + ATTEMPT;

    private static final int DELETE_BYTES = TableEntry.EFFECT_HEADER_LENGTH + EARLIER_KEY_LENGTH;
    public static final int FORGET_BYTES = DELETE_BYTES + JobSettingRows.FORGET_BYTES;
    public static final int PUT_BYTES = DELETE_BYTES + PROGRESS + MAX_PROGRESS_BYTES;
    public static final int PUT_LATEST_BYTES = DELETE_BYTES + 2 * PUT_BYTES;

    private final RowMap rows;
    private final Proposer proposer;
    private final JobSettingRows settings;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[PUT_BYTES]);
    private final Row row = new Row();

    JobRows(final RowMap rows, final Proposer proposer, final JobSettingRows settings) {
        this.settings = settings;
        this.rows = rows;
        this.proposer = proposer;
    }

    public int count() {
        return rows.count(TYPE);
    }

    public long bytes() {
        return rows.bytes(TYPE);
    }

    /** A row's part of {@link #bytes}. */
    public static int bytesOf(final JobRow job) {
        final JobRow.Progress progress = job.progress();
        return RowMap.ROW_OVERHEAD
                + (job.isLatest() ? LATEST_KEY_LENGTH : EARLIER_KEY_LENGTH)
                + (progress == null ? ATTEMPT : PROGRESS + progress.text().capacity());
    }

    /** The start of a queue's keys, which is valid until the next call of any method. */
    public DirectBuffer prefix(final long queue) {
        buffer.putByte(0, TYPE);
        buffer.putLong(1, queue, LITTLE_ENDIAN);
        return buffer;
    }

    /** Returns the key's length. */
    private int encodeKey(final long queue, final JobId id, final boolean isLatest) {
        prefix(queue);
        id.key().write(buffer, PREFIX_LENGTH);
        buffer.putLong(LATEST_KEY_LENGTH, id.serial(), LITTLE_ENDIAN);
        return isLatest ? LATEST_KEY_LENGTH : EARLIER_KEY_LENGTH;
    }

    /** It never falls back to an earlier job, or a purged job would show its predecessor's success. */
    public @Nullable JobRow latest(final long queue, final ScheduleKey key) {
        key.write(buffer, PREFIX_LENGTH);
        return rows.find(prefix(queue), 0, LATEST_KEY_LENGTH, row) ? decode(row) : null;
    }

    public @Nullable JobRow find(final long queue, final JobId id) {
        final JobRow latest = latest(queue, id.key());
        return latest != null && latest.id().serial() == id.serial() ? latest : earlier(queue, id);
    }

    private @Nullable JobRow earlier(final long queue, final JobId id) {
        return rows.find(buffer, 0, encodeKey(queue, id, false), row) ? decode(row) : null;
    }

    /**
     * Goes through the earlier jobs of a key, whose order is fixed, but not that of their serials. It skips ended jobs, unless one is the
     * last of the {@code most} rows that it may visit.
     *
     * @param position the key, with the serial of the last row that was visited, or 0
     * @return null after the key's last row
     */
    public @Nullable JobRow nextEarlier(final long queue, final JobId position, final int most) {
        boolean has = rows.findAfter(buffer, 0, encodeKey(queue, position, false), row);
        for (int visited = 1; has && hasKeyOfBuffer(row); visited++) {
            if (visited == most || !placeOf(row).hasEnded()) {
                return decode(row);
            }
            has = rows.next(row);
        }
        return null;
    }

    /** Whether a row has the queue and the job key that were encoded last. */
    private boolean hasKeyOfBuffer(final Row found) {
        if (found.keyLength() != EARLIER_KEY_LENGTH || found.buffer().getByte(found.keyOffset()) != TYPE) {
            return false;
        }
        for (int at = 1; at < LATEST_KEY_LENGTH; at += Long.BYTES) {
            if (found.buffer().getLong(found.keyOffset() + at) != buffer.getLong(at)) {
                return false;
            }
        }
        return true;
    }

    /** The row that points at exactly this message. Without one, a message is plain, whatever its fields say. */
    public @Nullable JobRow ofMessage(
            final long queue, final long stream, final StreamId message, final DirectBuffer fields) {
        final JobId id = count() == 0 ? null : JobId.claimedBy(fields);
        final JobRow found = id == null ? null : find(queue, id);
        return found != null && found.pointer().isAt(stream, message) ? found : null;
    }

    public static JobRow decode(final Row found) {
        final DirectBuffer bytes = found.buffer();
        final ScheduleKey key = ScheduleKey.read(bytes, found.keyOffset() + PREFIX_LENGTH);
        final StreamId message = new StreamId().set(number(found, MS), number(found, SEQUENCE));
        return new JobRow(
                bytes.getLong(found.keyOffset() + 1, LITTLE_ENDIAN),
                new JobId(key, number(found, 0)),
                found.keyLength() == LATEST_KEY_LENGTH,
                new JobRow.Pointer(placeOf(found), number(found, STREAM), message),
                decodeProgress(found));
    }

    private static JobPlace placeOf(final Row found) {
        return JobPlace.of(found.buffer().getByte(found.valueOffset() + PLACE));
    }

    private static JobRow.@Nullable Progress decodeProgress(final Row found) {
        if (found.valueLength() <= PROGRESS) {
            return null;
        }
        final byte[] text = new byte[found.valueLength() - PROGRESS];
        found.buffer().getBytes(found.valueOffset() + PROGRESS, text);
        return new JobRow.Progress(number(found, ATTEMPT), new UnsafeBuffer(text));
    }

    private static long number(final Row found, final int offset) {
        return found.buffer().getLong(found.valueOffset() + offset, LITTLE_ENDIAN);
    }

    public void put(final JobRow job) {
        final int at = encodeKey(job.queue(), job.id(), job.isLatest());
        final JobRow.Pointer pointer = job.pointer();
        buffer.putLong(at, job.id().serial(), LITTLE_ENDIAN);
        buffer.putByte(at + PLACE, pointer.place().code);
        buffer.putLong(at + STREAM, pointer.stream(), LITTLE_ENDIAN);
        buffer.putLong(at + MS, pointer.message().ms(), LITTLE_ENDIAN);
        buffer.putLong(at + SEQUENCE, pointer.message().sequence(), LITTLE_ENDIAN);
        int length = ATTEMPT;
        final JobRow.Progress progress = job.progress();
        if (progress != null) {
            buffer.putLong(at + ATTEMPT, progress.attempt(), LITTLE_ENDIAN);
            buffer.putBytes(at + PROGRESS, progress.text().byteArray());
            length = PROGRESS + progress.text().capacity();
        }
        proposer.put(buffer, at, length);
    }

    /** Makes a job its key's latest. The previous one stays under its serial, so that its waiters get their own result. */
    public void putLatest(final JobRow job) {
        final JobRow own = earlier(job.queue(), job.id());
        if (own != null) {
            delete(own);
        }
        final JobRow previous = latest(job.queue(), job.id().key());
        if (previous != null && previous.id().serial() != job.id().serial()) {
            put(previous.asEarlier());
        }
        put(job.asLatest());
    }

    /** Deletes the row of a job for good. */
    public void forget(final JobRow job) {
        delete(job);
        settings.onForgotten(job.queue(), job.id().serial());
    }

    private void delete(final JobRow job) {
        proposer.delete(buffer, encodeKey(job.queue(), job.id(), job.isLatest()));
    }
}
