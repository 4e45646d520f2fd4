package io.quorumlog.stream.failure;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.index.Varints;
import io.quorumlog.table.Row;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes the value of a {@link Failure}. A scan needs only the fields of fixed length.
 *
 * <pre>
 *  reason's hash (8) | stack's hash (8) | end (8) | pattern (4) | attempt | limit | start | worker's length | worker
 * </pre>
 */
final class FailureRow {
    private static final int STACK_OFFSET = Long.BYTES;
    private static final int END_OFFSET = STACK_OFFSET + Long.BYTES;
    private static final int PATTERN_OFFSET = END_OFFSET + Long.BYTES;
    private static final int NUMBERS_OFFSET = PATTERN_OFFSET + Integer.BYTES;

    /** Of a value without the worker's name. */
    static final int MAX_NUMBERS_LENGTH = NUMBERS_OFFSET + 4 * Varints.MAX_LENGTH;

    static final int MAX_VALUE_LENGTH = MAX_NUMBERS_LENGTH + Groups.MAX_NAME_LENGTH;

    private FailureRow() {}

    /** Returns the value's length. */
    static int encode(final Failure failure, final MutableDirectBuffer target, final int offset) {
        target.putLong(offset, failure.reason(), LITTLE_ENDIAN);
        target.putLong(offset + STACK_OFFSET, failure.stack(), LITTLE_ENDIAN);
        target.putLong(offset + END_OFFSET, failure.endedMs(), LITTLE_ENDIAN);
        target.putInt(offset + PATTERN_OFFSET, failure.pattern(), LITTLE_ENDIAN);
        int at = Varints.put(target, offset + NUMBERS_OFFSET, failure.attempt());
        at = Varints.put(target, at, failure.limit());
        at = Varints.put(target, at, failure.startedMs());
        at = Varints.put(target, at, failure.worker().length);
        target.putBytes(at, failure.worker());
        return at + failure.worker().length - offset;
    }

    static Failure decode(final Row row) {
        final Varints numbers = new Varints()
                .wrap(row.buffer(), row.valueOffset() + NUMBERS_OFFSET, row.valueLength() - NUMBERS_OFFSET);
        final long attempt = numbers.next();
        final long limit = numbers.next();
        final long startedMs = numbers.next();
        final byte[] worker = new byte[(int) numbers.next()];
        row.buffer().getBytes(row.valueOffset() + row.valueLength() - worker.length, worker);
        return new Failure(
                FailureKey.job(row),
                FailureKey.number(row),
                attempt,
                limit,
                startedMs,
                endedMs(row),
                reason(row),
                row.buffer().getLong(row.valueOffset() + STACK_OFFSET, LITTLE_ENDIAN),
                pattern(row),
                worker);
    }

    static long reason(final Row row) {
        return row.buffer().getLong(row.valueOffset(), LITTLE_ENDIAN);
    }

    static long endedMs(final Row row) {
        return row.buffer().getLong(row.valueOffset() + END_OFFSET, LITTLE_ENDIAN);
    }

    static int pattern(final Row row) {
        return row.buffer().getInt(row.valueOffset() + PATTERN_OFFSET, LITTLE_ENDIAN);
    }
}
