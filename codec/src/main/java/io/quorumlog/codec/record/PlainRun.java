package io.quorumlog.codec.record;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * The layout of a run: a {@link RecordKind#COPY} that carries plain entries, so that their files can be deleted. It is a message of an
 * internal stream, which has no name. The offsets are those in the entry's payload, and all numbers are little-endian.
 *
 * <pre>
 *  header of a MessageEntry | previousIndex (8) | bytesBefore (8) | the original records
 * </pre>
 *
 * The message's ID is the index of the last record, with the sequence number 0. A record that exceeds {@link #MAX_RECORD_BYTES} is
 * split into pieces of that size, one per run, which the sequence number counts.
 */
@NullMarked
public final class PlainRun {
    public static final int MAX_RECORD_BYTES = 60 * 1024;

    private static final int PREVIOUS_INDEX_OFFSET = MessageEntry.NAME_OFFSET;
    private static final int BYTES_BEFORE_OFFSET = PREVIOUS_INDEX_OFFSET + Long.BYTES;

    public static final int RECORDS_OFFSET = BYTES_BEFORE_OFFSET + Long.BYTES;
    public static final int MAX_LENGTH = RECORDS_OFFSET + MAX_RECORD_BYTES;

    private PlainRun() {}

    public static boolean isRun(final LogRecord entry) {
        return entry.kind() == RecordKind.COPY && MessageEntry.isRun(entry.buffer(), LogRecord.HEADER_LENGTH);
    }

    /** Writes all that precedes the records to a payload that starts at offset 0. */
    public static void encodeHeader(
            final MutableDirectBuffer payload,
            final long lastIndex,
            final long piece,
            final long previousIndex,
            final long bytesBefore) {
        MessageEntry.encodeHeader(payload, lastIndex, piece, MessageEntry.IS_RUN);
        payload.putLong(PREVIOUS_INDEX_OFFSET, previousIndex, LITTLE_ENDIAN);
        payload.putLong(BYTES_BEFORE_OFFSET, bytesBefore, LITTLE_ENDIAN);
    }

    /** The index of the last plain entry before the run's first record; 0 if there is none. It proves that no run is missing. */
    public static long previousIndex(final LogRecord run) {
        return run.buffer().getLong(LogRecord.HEADER_LENGTH + PREVIOUS_INDEX_OFFSET, LITTLE_ENDIAN);
    }

    /** A running total of the bytes of records, up to the run's first one. Only the difference between two runs has a meaning. */
    public static long bytesBefore(final LogRecord run) {
        return run.buffer().getLong(LogRecord.HEADER_LENGTH + BYTES_BEFORE_OFFSET, LITTLE_ENDIAN);
    }

    /** The bytes of records in a run. */
    public static int recordBytes(final LogRecord run) {
        return run.payloadLength() - RECORDS_OFFSET;
    }

    /** The whole length of the record that starts at an offset, even if the buffer holds only its first piece. */
    public static int recordLength(final DirectBuffer buffer, final int offset) {
        return buffer.getInt(offset + LogRecord.LENGTH_OFFSET, LITTLE_ENDIAN);
    }

    /** The index of the record that starts at an offset. */
    public static long recordIndex(final DirectBuffer buffer, final int offset) {
        return buffer.getLong(offset + LogRecord.INDEX_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Writes a run's payload again, without the records below an index, and returns its length. The run's last record must stay.
     */
    public static int copyFrom(final long firstIndex, final LogRecord run, final MutableDirectBuffer payload) {
        final int start = LogRecord.HEADER_LENGTH + RECORDS_OFFSET;
        final long piece = MessageEntry.sequence(run);
        long previous = previousIndex(run);
        int from = start;
        while (piece == 0 && recordIndex(run.buffer(), from) < firstIndex) {
            previous = recordIndex(run.buffer(), from);
            from += recordLength(run.buffer(), from);
        }
        encodeHeader(payload, MessageEntry.ms(run), piece, previous, bytesBefore(run) + from - start);
        payload.putBytes(RECORDS_OFFSET, run.buffer(), from, run.length() - from);
        return RECORDS_OFFSET + run.length() - from;
    }
}
