package io.quorumlog.log.format;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.agrona.BitUtil.SIZE_OF_INT;
import static org.agrona.BitUtil.SIZE_OF_LONG;

import io.quorumlog.codec.record.LogRecord;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * View of a {@code HARD_STATE} record: the term, the vote, the blank state, the commit watermark, and the position
 * known to be flushed when the record was written. A <em>mark</em> is a hard state that repeats the previous term, vote
 * and blank state, and updates only the watermark and the flushed position.
 *
 * <pre>
 *   0                        8               16              32          36       40       44              52
 *  +------------------------+---------------+---------------+-----------+--------+--------+---------------+
 *  | crc32c, length         |  commitIndex  |     term      | time 0, … |votedFor| flags  | flushedBefore |
 *  +------------------------+---------------+---------------+-----------+--------+--------+---------------+
 * </pre>
 *
 * {@code commitIndex} is a watermark, a lower bound on the commit index. {@code votedFor} is 0 if no vote was cast in
 * the term. Bit 0 of {@code flags} means that the member is blank: the log started empty or lost entries, and no leader
 * has brought it up to date since. Bit 1, set only with bit 0, means that entries were lost. Bit 2, set only with both,
 * means that the cause is a stale copy of the directory rather than damage; versions that do not know this bit treat a
 * copy as damaged, which is safe. {@code flushedBefore} is the end position of the last record known to be flushed, or
 * 0 if unknown.
 */
public final class HardStateRecord {
    static final int VOTED_FOR_OFFSET = LogRecord.HEADER_LENGTH;
    public static final int FLAGS_OFFSET = VOTED_FOR_OFFSET + SIZE_OF_INT;
    static final int FLUSHED_BEFORE_OFFSET = FLAGS_OFFSET + SIZE_OF_INT;
    /** Length of the whole record. */
    public static final int LENGTH = FLUSHED_BEFORE_OFFSET + SIZE_OF_LONG;

    private static final int BLANK = 1;
    private static final int LOST_ENTRIES = 2;
    private static final int COPY = 4;

    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);

    /** Writes the payload of the record that starts at {@code offset}. */
    public static void encodePayload(
            final MutableDirectBuffer target,
            final int offset,
            final int votedFor,
            final boolean blank,
            final boolean lostEntries,
            final boolean copy,
            final long flushedBefore) {
        target.putInt(offset + VOTED_FOR_OFFSET, votedFor, LITTLE_ENDIAN);
        target.putInt(offset + FLAGS_OFFSET, flags(blank, lostEntries, copy), LITTLE_ENDIAN);
        target.putLong(offset + FLUSHED_BEFORE_OFFSET, flushedBefore, LITTLE_ENDIAN);
    }

    /** Encodes the flags as stored in hard states and file headers. */
    public static int flags(final boolean blank, final boolean lostEntries, final boolean copy) {
        return (blank ? BLANK : 0) | (lostEntries ? LOST_ENTRIES : copy ? LOST_ENTRIES | COPY : 0);
    }

    public static boolean isBlank(final int flags) {
        return (flags & BLANK) != 0;
    }

    public static boolean hasLostEntries(final int flags) {
        return (flags & (LOST_ENTRIES | COPY)) == LOST_ENTRIES;
    }

    public static boolean isCopy(final int flags) {
        return (flags & COPY) != 0;
    }

    /** Wraps a whole record. The caller must have checked that it has {@link #LENGTH} bytes. */
    public HardStateRecord wrap(final DirectBuffer record) {
        buffer.wrap(record, 0, LENGTH);
        return this;
    }

    public long commitIndex() {
        return buffer.getLong(LogRecord.INDEX_OFFSET, LITTLE_ENDIAN);
    }

    public long term() {
        return buffer.getLong(LogRecord.TERM_OFFSET, LITTLE_ENDIAN);
    }

    public int votedFor() {
        return buffer.getInt(VOTED_FOR_OFFSET, LITTLE_ENDIAN);
    }

    /** The flags as encoded by {@link #flags(boolean, boolean, boolean)}. */
    public int flags() {
        return buffer.getInt(FLAGS_OFFSET, LITTLE_ENDIAN);
    }

    public long flushedBefore() {
        return buffer.getLong(FLUSHED_BEFORE_OFFSET, LITTLE_ENDIAN);
    }
}
