package io.quorumlog.stream.failure;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.stream.group.JobKey;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Builds and looks up the keys of failure records and of their texts. They start like the keys of a group's other rows, so one effect
 * deletes those of a group or a stream.
 *
 * <pre>
 *  'f' | stream number (8) | group number (8) | 'r' | message ID (16) | number (8)   {@link FailureRow}
 *  'f' | stream number (8) | group number (8) | 't' | hash (8) | part (1)            {@link FailureTexts}
 * </pre>
 */
final class FailureKey {
    static final byte TYPE = RowKind.FAILURE.type;

    // The lengths of the prefixes and of the keys.
    static final int OF_KIND = 1 + 2 * Long.BYTES + 1;
    static final int OF_JOB = OF_KIND + 2 * Long.BYTES;
    static final int OF_RECORD = OF_JOB + Long.BYTES;
    static final int OF_TEXT = OF_KIND + Long.BYTES;
    static final int OF_PART = OF_TEXT + 1;

    private static final int STREAM_OFFSET = 1;
    private static final int GROUP_OFFSET = STREAM_OFFSET + Long.BYTES;
    private static final int KIND_OFFSET = GROUP_OFFSET + Long.BYTES;
    private static final byte RECORD = 'r';
    private static final byte TEXT = 't';

    /** The key, and room for a value. */
    final UnsafeBuffer buffer = new UnsafeBuffer(new byte[TableEntry.MAX_ROW_BYTES]);

    /** The result of the last lookup. */
    final Row row = new Row();

    int length;

    /** The prefix of a group's records. */
    FailureKey records(final long stream, final long group) {
        return begin(stream, group, RECORD);
    }

    /** The prefix of a job's records. */
    FailureKey records(final JobKey job) {
        return records(job.stream(), job.group()).add(job.ms()).add(job.sequence());
    }

    FailureKey record(final JobKey job, final long number) {
        return records(job).add(number);
    }

    /** A part of a text in the job's group. */
    FailureKey part(final JobKey job, final long hash, final int part) {
        begin(job.stream(), job.group(), TEXT).add(hash);
        buffer.putByte(length++, (byte) part);
        return this;
    }

    private FailureKey begin(final long stream, final long group, final byte kind) {
        buffer.putByte(0, TYPE);
        buffer.putLong(STREAM_OFFSET, stream, LITTLE_ENDIAN);
        buffer.putLong(GROUP_OFFSET, group, LITTLE_ENDIAN);
        buffer.putByte(KIND_OFFSET, kind);
        length = OF_KIND;
        return this;
    }

    private FailureKey add(final long number) {
        buffer.putLong(length, number, BIG_ENDIAN);
        length += Long.BYTES;
        return this;
    }

    boolean find(final RowMap rows) {
        return rows.find(buffer, 0, length, row);
    }

    /** Finds the first row with this prefix. */
    boolean first(final RowMap rows) {
        return firstAfter(this, rows);
    }

    /** Finds the first row with this prefix that comes after another key. */
    boolean firstAfter(final FailureKey other, final RowMap rows) {
        return rows.findAfter(other.buffer, 0, other.length, row) && hasPrefix();
    }

    /** Moves to the next row with this prefix. The rows must be unchanged since the last lookup. */
    boolean next(final RowMap rows) {
        return rows.next(row) && hasPrefix();
    }

    private boolean hasPrefix() {
        boolean isSame = row.keyLength() > length && row.buffer().getByte(row.keyOffset()) == TYPE;
        for (int at = length - Long.BYTES; isSame && at > -Long.BYTES; at -= Long.BYTES) {
            final int from = Math.max(0, at);
            isSame = row.buffer().getLong(row.keyOffset() + from) == buffer.getLong(from);
        }
        return isSame;
    }

    // The parts of a stored key.

    static boolean isRecord(final Row row) {
        return row.buffer().getByte(row.keyOffset() + KIND_OFFSET) == RECORD;
    }

    static long stream(final Row row) {
        return row.buffer().getLong(row.keyOffset() + STREAM_OFFSET, LITTLE_ENDIAN);
    }

    static long group(final Row row) {
        return row.buffer().getLong(row.keyOffset() + GROUP_OFFSET, LITTLE_ENDIAN);
    }

    static JobKey job(final Row row) {
        return new JobKey(stream(row), group(row), numberAt(row, OF_KIND), numberAt(row, OF_KIND + Long.BYTES));
    }

    static long number(final Row row) {
        return numberAt(row, OF_JOB);
    }

    static long hash(final Row row) {
        return numberAt(row, OF_KIND);
    }

    static int partNumber(final Row row) {
        return row.buffer().getByte(row.keyOffset() + OF_TEXT);
    }

    private static long numberAt(final Row row, final int offset) {
        return row.buffer().getLong(row.keyOffset() + offset, BIG_ENDIAN);
    }
}
