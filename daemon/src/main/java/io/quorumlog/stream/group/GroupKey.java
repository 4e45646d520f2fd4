package io.quorumlog.stream.group;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Builds and looks up the key of a consumer group's row. All rows of a stream or of a group share a prefix, so one effect
 * deletes them.
 *
 * <pre>
 *  'g' | stream number (8) | name                                  {@link GroupRow}
 *  'G' | stream number (8) | group number (8) | 'c' | name         {@link ConsumerRow}: its number
 *  'G' | stream number (8) | group number (8) | 'n' | number (8)   {@link ConsumerRow}
 *  'G' | stream number (8) | group number (8) | 'p' | ID (16)      {@link PendingCursor}
 * 'G' | stream number (8) | group number (8) | 'd'                 the name of the dead-letter stream
 *  'G' | stream number (8) | group number (8) | 'f'                the name of the ORDERBY field
 *  'G' | stream number (8) | group number (8) | 'k' or 'o' | ...   {@link KeyQueues}
 *  'G' | stream number (8) | group number (8) | 'r'                {@link RateLimit}
 *  'G' | stream number (8) | group number (8) | 'u'                {@link SkippedRange}
 * </pre>
 */
public final class GroupKey {
    public static final byte GROUP = RowKind.GROUP.type;
    public static final byte CONTENT = RowKind.CONSUMER.type;

    /** Failure records have the same prefixes, under a type of their own. */
    static final byte FAILURES = RowKind.FAILURE.type;

    static final byte CONSUMER_NAME = RowKind.CONSUMER_NAME.subtype;
    static final byte CONSUMER = RowKind.CONSUMER.subtype;
    static final byte PENDING = RowKind.PENDING_RUN.subtype;
    static final byte DEAD_LETTER = RowKind.DEAD_LETTER_NAME.subtype;
    static final byte ORDER_FIELD = RowKind.ORDER_FIELD.subtype;
    static final byte KEY_QUEUE = RowKind.KEY_QUEUE.subtype;
    static final byte KEY_OF_MESSAGE = RowKind.KEY_OF_MESSAGE.subtype;
    static final byte RATE = RowKind.RATE_LIMIT.subtype;
    static final byte SKIPPED = RowKind.SKIPPED_RANGE.subtype;

    // The lengths of the prefixes.
    static final int OF_STREAM = 1 + Long.BYTES;
    static final int OF_GROUP = OF_STREAM + Long.BYTES;
    public static final int OF_KIND = OF_GROUP + 1;

    /** The key, and room for a value. */
    final UnsafeBuffer buffer = new UnsafeBuffer(new byte[TableEntry.MAX_ROW_BYTES]);

    /** The result of the last lookup. */
    public final Row row = new Row();

    int length;

    private final RowMap rows;
    private int prefixLength;

    public GroupKey(final RowMap rows) {
        this.rows = rows;
    }

    public GroupKey begin(final byte type, final long stream) {
        buffer.putByte(0, type);
        // The lowest byte comes first, because the table searches fastest if keys differ early.
        buffer.putLong(1, stream, LITTLE_ENDIAN);
        prefixLength = OF_STREAM;
        length = OF_STREAM;
        return this;
    }

    GroupKey begin(final GroupRow group, final byte kind) {
        begin(CONTENT, group.streamNumber);
        buffer.putLong(OF_STREAM, group.number, LITTLE_ENDIAN);
        buffer.putByte(OF_GROUP, kind);
        prefixLength = OF_KIND;
        length = OF_KIND;
        return this;
    }

    public GroupKey add(final DirectBuffer name, final int offset, final int nameLength) {
        buffer.putBytes(length, name, offset, nameLength);
        length += nameLength;
        return this;
    }

    /** Keys with the same prefix sort by this unsigned number. */
    GroupKey add(final long number) {
        buffer.putLong(length, Long.reverseBytes(number), LITTLE_ENDIAN);
        length += Long.BYTES;
        return this;
    }

    GroupKey add(final StreamId id) {
        return add(id.ms()).add(id.sequence());
    }

    /** Reads a number that {@link #add(long)} has written. */
    public long numberInRow(final int offset) {
        return Long.reverseBytes(row.buffer().getLong(row.keyOffset() + offset, LITTLE_ENDIAN));
    }

    /** The found row's value, as an array of numbers. */
    long field(final int number) {
        return row.buffer().getLong(row.valueOffset() + number * Long.BYTES, LITTLE_ENDIAN);
    }

    /** Writes a number of the value after the key. */
    void setField(final int number, final long value) {
        buffer.putLong(length + number * Long.BYTES, value, LITTLE_ENDIAN);
    }

    public boolean find() {
        return rows.find(buffer, 0, length, row);
    }

    /** Finds the first row with the same prefix and at least this key. */
    public boolean findFrom() {
        return find() || findAfter();
    }

    public boolean findAfter() {
        return rows.findAfter(buffer, 0, length, row) && hasPrefix();
    }

    /** Moves to the next row with the same prefix. The table must be unchanged since the last lookup. */
    public boolean next() {
        return rows.next(row) && hasPrefix();
    }

    /** Takes the key of the found row. */
    public void adopt() {
        length = row.keyLength();
        buffer.putBytes(0, row.buffer(), row.keyOffset(), length);
    }

    private boolean hasPrefix() {
        final DirectBuffer found = row.buffer();
        final int at = row.keyOffset();
        final int last = prefixLength - Long.BYTES;
        return found.getByte(at) == buffer.getByte(0)
                && found.getLong(at + 1) == buffer.getLong(1)
                && found.getLong(at + last) == buffer.getLong(last)
                && (prefixLength == OF_STREAM || found.getByte(at + OF_STREAM) == buffer.getByte(OF_STREAM));
    }
}
