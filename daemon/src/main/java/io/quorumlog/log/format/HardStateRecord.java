package io.quorumlog.log.format;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.agrona.BitUtil.SIZE_OF_INT;
import static org.agrona.BitUtil.SIZE_OF_LONG;

import io.quorumlog.codec.record.LogRecord;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * View of a {@code HARD_STATE} record: term, vote, whether the member is blank, commit watermark, and what was known to
 * be flushed when it was written. A <em>mark</em> is a record that repeats the term, vote and blankness of the one
 * before. Only its watermark and its flushed position are new.
 *
 * <pre>
 *   0                        8               16              32          36       40       44              52
 *  +------------------------+---------------+---------------+-----------+--------+--------+---------------+
 *  | crc32c, length         |  commitIndex  |     term      | time 0, … |votedFor| flags  | flushedBefore |
 *  +------------------------+---------------+---------------+-----------+--------+--------+---------------+
 * </pre>
 *
 * {@code commitIndex} is a watermark: entries up to it were committed, perhaps more. {@code votedFor} is 0 where no
 * vote was given in the term. Bit 0 of {@code flags} says that the member is blank: the log began empty, or lost
 * entries, and no leader has brought it up to date since. Bit 1, only together with bit 0, says that it lost entries.
 * Bit 2, only together with both, says that the directory is an older copy instead, and has not lost entries to damage:
 * versions that don't know this bit treat a copy as damaged, which is safe. {@code flushedBefore} is a position in the
 * stream (where the last record known to be flushed ends): everything before it had survived a flush; 0 where nothing
 * was known.
 */
public final class HardStateRecord {
    static final int VOTED_FOR_OFFSET = LogRecord.HEADER_LENGTH;
    public static final int FLAGS_OFFSET = VOTED_FOR_OFFSET + SIZE_OF_INT;
    static final int FLUSHED_BEFORE_OFFSET = FLAGS_OFFSET + SIZE_OF_INT;
    /** Bytes of the whole record. */
    public static final int LENGTH = FLUSHED_BEFORE_OFFSET + SIZE_OF_LONG;

    private static final int BLANK = 1;
    private static final int LOST_ENTRIES = 2;
    private static final int COPY = 4;

    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);

    /** Writes the payload of the record that begins at {@code offset}. */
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

    /** The three as they are written, here and in each file's header. */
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

    /** Wraps a whole record of {@link #LENGTH} bytes; the caller has checked that. */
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

    /** As {@link #flags(boolean, boolean, boolean)} makes them. */
    public int flags() {
        return buffer.getInt(FLAGS_OFFSET, LITTLE_ENDIAN);
    }

    public long flushedBefore() {
        return buffer.getLong(FLUSHED_BEFORE_OFFSET, LITTLE_ENDIAN);
    }
}
