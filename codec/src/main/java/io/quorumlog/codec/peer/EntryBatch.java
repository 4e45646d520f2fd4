package io.quorumlog.codec.peer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import org.agrona.DirectBuffer;

/**
 * Entries in place, one record after another: {@code while (batch.next()) … batch.entry()}. A view over a message,
 * whose lengths and kinds have been checked when the frame was read; the checksums are the receiver's to check.
 */
public final class EntryBatch {
    private final LogRecord entry = new LogRecord();
    private final LogRecord ahead = new LogRecord();
    private DirectBuffer buffer;
    private int position;
    private int limit;

    EntryBatch wrap(final DirectBuffer source, final int offset, final int length) {
        buffer = source;
        position = offset;
        limit = offset + length;
        return this;
    }

    /** Moves to the next entry; false behind the last. */
    public boolean next() {
        if (position >= limit) {
            return false;
        }
        final int length = LogRecord.lengthAt(buffer, position, limit - position);
        entry.wrap(buffer, position, length);
        position += length;
        return true;
    }

    /** The entry that {@link #next()} moved to; the same view each time. */
    public LogRecord entry() {
        return entry;
    }

    /**
     * Verifies the checksums of the current entry and the rest of its atomic batch, without moving.
     *
     * @return the total length of these records, or 0 if one is damaged
     */
    public int verifyAtomicBatch(final Crc32c crc) {
        final int start = position - entry.length();
        int end = start;
        do {
            ahead.wrap(buffer, end, LogRecord.lengthAt(buffer, end, limit - end));
            if (!ahead.isIntact(crc)) {
                return 0;
            }
            end += ahead.length();
        } while (ahead.hasMore());
        return end - start;
    }

    /** What is wrong with the lengths, kinds and order of these bytes, or null. */
    static String invalid(final DirectBuffer source, final int offset, final int length) {
        int done = 0;
        while (done < length) {
            final int recordLength = LogRecord.lengthAt(source, offset + done, length - done);
            if (recordLength == 0) {
                return "entry at byte " + done + " of " + length + " has an impossible length";
            }
            final byte kind = source.getByte(offset + done + LogRecord.KIND_OFFSET);
            if (!RecordKind.isEntry(kind)) {
                return "record of kind " + kind + " is not an entry";
            }
            final byte version = source.getByte(offset + done + LogRecord.VERSION_OFFSET);
            if (version < 1 || version > LogRecord.VERSION) {
                return "entry of version " + Byte.toUnsignedInt(version) + "; the newest supported version is "
                        + LogRecord.VERSION;
            }
            final long index = source.getLong(offset + done + LogRecord.INDEX_OFFSET, LITTLE_ENDIAN);
            if (kind == RecordKind.CLUSTER && index != 1) {
                return "entry " + index + " contains a cluster ID, which is allowed only in the first entry";
            }
            final int payload = offset + done + LogRecord.HEADER_LENGTH;
            if (!RecordKind.isWellFormed(kind, source, payload, recordLength - LogRecord.HEADER_LENGTH)) {
                return "entry " + index + " of kind " + kind + " has " + recordLength + " bytes";
            }
            if (LogRecord.hasMore(source, offset + done)
                    && !isContinued(source, offset + done, recordLength, length - done - recordLength)) {
                return "the atomic batch of entry " + index + " is incomplete";
            }
            done += recordLength;
        }
        return null;
    }

    /** Whether a record is followed by the next entry of the same term. */
    private static boolean isContinued(final DirectBuffer source, final int at, final int length, final int rest) {
        final int next = at + length;
        return rest >= LogRecord.HEADER_LENGTH
                && source.getLong(next + LogRecord.INDEX_OFFSET, LITTLE_ENDIAN)
                        == source.getLong(at + LogRecord.INDEX_OFFSET, LITTLE_ENDIAN) + 1
                && source.getLong(next + LogRecord.TERM_OFFSET, LITTLE_ENDIAN)
                        == source.getLong(at + LogRecord.TERM_OFFSET, LITTLE_ENDIAN);
    }
}
