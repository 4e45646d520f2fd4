package io.quorumlog.stream;

import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lists the streams that the policy sweeper must visit: {@code 'p' | stream number (8) → MAXAGE (8) | name}. A stream with a {@link CountLimit}
 * also has {@code 'a' | stream number (8) → messages to keep (8) [| flag (1)]}. The flag means KEEPLAST.
 * The sweeper deletes the rows that are no longer needed.
 */
public final class PolicyRows {
    /** An ID from before September 2001 is a counter, and not a time. */
    public static final long FIRST_TIME_MS = 1_000_000_000_000L;

    public static final byte TYPE = RowKind.STREAM_POLICY.type;
    private static final byte TRIM_ACKED_TYPE = RowKind.TRIM_ACKED.type;
    private static final byte KEEP_LAST_FLAG = 1;
    public static final int KEY_LENGTH = 1 + Long.BYTES;
    public static final int EFFECT_BYTES =
            TableEntry.EFFECT_HEADER_LENGTH + KEY_LENGTH + Long.BYTES + MessageEntry.MAX_NAME_LENGTH;

    private final RowMap rows;
    private final Proposer proposer;
    private final StreamRow stream;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[EFFECT_BYTES]);
    private final Row row = new Row();

    public PolicyRows(final RowMap rows, final Proposer proposer, final StreamRow stream) {
        this.rows = rows;
        this.proposer = proposer;
        this.stream = stream;
    }

    /** Of the selected stream; 0 if there is no limit. */
    public long maxAgeMs() {
        encode(stream, 0, buffer);
        return rows.find(buffer, 0, KEY_LENGTH, row) ? maxAgeMs(row) : 0;
    }

    public static long maxAgeMs(final Row found) {
        return found.buffer().getLong(found.valueOffset(), ByteOrder.LITTLE_ENDIAN);
    }

    public void put(final long maxAgeMs) {
        proposer.put(buffer, KEY_LENGTH, encode(stream, maxAgeMs, buffer));
    }

    /** Of the selected stream. */
    public CountLimit countLimit() {
        if (!findTrimAcked(stream.number())) {
            return CountLimit.NONE;
        }
        return new CountLimit(
                row.valueLength() > Long.BYTES ? CountLimit.Kind.KEEPLAST : CountLimit.Kind.TRIMACKED,
                row.buffer().getLong(row.valueOffset(), ByteOrder.LITTLE_ENDIAN));
    }

    /** Leaves the key in the buffer. */
    private boolean findTrimAcked(final long number) {
        buffer.putByte(0, TRIM_ACKED_TYPE);
        buffer.putLong(1, number, ByteOrder.LITTLE_ENDIAN);
        return rows.count(TRIM_ACKED_TYPE) > 0 && rows.find(buffer, 0, KEY_LENGTH, row);
    }

    public void putCountLimit(final CountLimit limit) {
        findTrimAcked(stream.number());
        buffer.putLong(KEY_LENGTH, limit.kept(), ByteOrder.LITTLE_ENDIAN);
        buffer.putByte(KEY_LENGTH + Long.BYTES, KEEP_LAST_FLAG);
        switch (limit.kind()) {
            case NONE -> proposer.delete(buffer, KEY_LENGTH);
            case TRIMACKED -> proposer.put(buffer, KEY_LENGTH, Long.BYTES);
            case KEEPLAST -> proposer.put(buffer, KEY_LENGTH, Long.BYTES + 1);
        }
    }

    /** Deletes the row with this key, and its stream's count limit. */
    public void delete(final DirectBuffer key) {
        if (findTrimAcked(key.getLong(1, ByteOrder.LITTLE_ENDIAN))) {
            proposer.delete(buffer, KEY_LENGTH);
        }
        proposer.delete(key, KEY_LENGTH);
    }

    /** Returns the value's length. */
    public static int encode(final StreamRow of, final long maxAgeMs, final UnsafeBuffer target) {
        target.putByte(0, TYPE);
        target.putLong(1, of.number, ByteOrder.LITTLE_ENDIAN);
        target.putLong(KEY_LENGTH, maxAgeMs, ByteOrder.LITTLE_ENDIAN);
        target.putBytes(KEY_LENGTH + Long.BYTES, of.buffer, StreamRow.NAME_OFFSET, of.nameLength());
        return Long.BYTES + of.nameLength();
    }

    /** Selects a row's stream, and returns whether that still exists. */
    public static boolean select(final Row found, final Streams streams) {
        return streams.find(found.buffer(), found.valueOffset() + Long.BYTES, found.valueLength() - Long.BYTES)
                && streams.row().number == found.buffer().getLong(found.keyOffset() + 1, ByteOrder.LITTLE_ENDIAN);
    }
}
