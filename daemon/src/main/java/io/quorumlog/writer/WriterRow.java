package io.quorumlog.writer;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.table.RowKind;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The layout of a writer's row, and a view of its value or of a patch to it.
 *
 * <pre>
 *  key:   'w' | row number (4, big-endian)
 *  value: lastSeq (8) | runLength (2) | runNumber (4) | runFirstSeq (8) | runFirstIndex (8) | 6 links (8 each)
 *         | epoch (4) | instance hash (8) | name
 *
 *  key:   'n' | name
 *  value: row number (4, big-endian)
 * </pre>
 *
 * A writer's ID is its row number followed by 21 bits of epoch, so it fits a JavaScript number. Taking over a name changes
 * only the epoch, which keeps the history under one key.
 *
 * <p>A <em>run</em> is a sequence of the writer's entries with consecutive sequence numbers and indexes, within one atomic
 * batch. The row describes the last run. Earlier runs are described by their patches in the log, which form a skip list:
 * link {@code k} is the first index of the last earlier run whose number is a multiple of 16<sup>k</sup>, or 0.
 */
final class WriterRow {
    static final byte TYPE = RowKind.WRITER.type;
    static final byte NAME_TYPE = RowKind.WRITER_NAME.type;
    static final int KEY_LENGTH = 1 + Integer.BYTES;
    static final int EPOCH_BITS = 21;
    static final int EPOCH_MASK = (1 << EPOCH_BITS) - 1;
    static final int LINKS = 6;

    static final int LAST_SEQ = 0;
    static final int RUN_LENGTH = LAST_SEQ + Long.BYTES;
    static final int RUN_NUMBER = RUN_LENGTH + Short.BYTES;
    static final int RUN_FIRST_SEQ = RUN_NUMBER + Integer.BYTES;
    static final int RUN_FIRST_INDEX = RUN_FIRST_SEQ + Long.BYTES;
    static final int FIRST_LINK = RUN_FIRST_INDEX + Long.BYTES;
    static final int EPOCH = FIRST_LINK + LINKS * Long.BYTES;
    static final int INSTANCE = EPOCH + Integer.BYTES;
    static final int NAME = INSTANCE + Long.BYTES;

    private static final int LINK_BITS = 4;

    private DirectBuffer buffer;
    private int offset;
    private int length;

    WriterRow(final DirectBuffer empty) {
        buffer = empty;
    }

    static void putKey(final MutableDirectBuffer key, final long writer) {
        key.putByte(0, TYPE);
        key.putInt(1, (int) (writer >>> EPOCH_BITS), BIG_ENDIAN);
    }

    /** The ID with the row number at this offset and an epoch. */
    static long id(final DirectBuffer source, final int offset, final int epoch) {
        return Integer.toUnsignedLong(source.getInt(offset, BIG_ENDIAN)) << EPOCH_BITS | epoch;
    }

    /** How many of the links of later runs point to the run with this number. */
    static int height(final int runNumber) {
        return Math.min(LINKS, 1 + Integer.numberOfTrailingZeros(runNumber) / LINK_BITS);
    }

    WriterRow wrap(final DirectBuffer source, final int valueOffset, final int valueLength) {
        buffer = source;
        offset = valueOffset;
        length = valueLength;
        return this;
    }

    /** The highest sequence number that is used or given up. */
    long lastSeq() {
        return buffer.getLong(offset + LAST_SEQ, LITTLE_ENDIAN);
    }

    /** 0 if the writer has appended nothing. */
    int runLength() {
        return Short.toUnsignedInt(buffer.getShort(offset + RUN_LENGTH, LITTLE_ENDIAN));
    }

    int runNumber() {
        return buffer.getInt(offset + RUN_NUMBER, LITTLE_ENDIAN);
    }

    long runFirstSeq() {
        return buffer.getLong(offset + RUN_FIRST_SEQ, LITTLE_ENDIAN);
    }

    /** If the writer has appended nothing, the end of the log at its registration. */
    long runFirstIndex() {
        return buffer.getLong(offset + RUN_FIRST_INDEX, LITTLE_ENDIAN);
    }

    /** 0 if the link is not set, or is not part of this patch. */
    long link(final int level) {
        final int at = FIRST_LINK + level * Long.BYTES;
        return at + Long.BYTES <= length ? buffer.getLong(offset + at, LITTLE_ENDIAN) : 0;
    }

    int epoch() {
        return buffer.getInt(offset + EPOCH, LITTLE_ENDIAN);
    }

    long instance() {
        return buffer.getLong(offset + INSTANCE, LITTLE_ENDIAN);
    }

    boolean isNamed() {
        return length > NAME;
    }

    /** A copy of the name; empty if there is none. */
    byte[] name() {
        final byte[] name = new byte[length - NAME];
        buffer.getBytes(offset + NAME, name);
        return name;
    }

    void copyTo(final MutableDirectBuffer target, final int targetOffset, final int bytes) {
        target.putBytes(targetOffset, buffer, offset, bytes);
    }
}
