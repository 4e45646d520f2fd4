package io.quorumlog.stream;

import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Stores which streams are protected: {@code 'P' | name}, with an empty value. The key is the name, so that a request is checked without
 * selecting its stream. The caller of a change has reserved its effects.
 */
@NullMarked
public final class ProtectedStreams {
    public static final byte TYPE = RowKind.PROTECTION.type;

    private final RowMap rows;
    private final Proposer proposer;
    private final StreamRow stream;
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[1 + MessageEntry.MAX_NAME_LENGTH]);
    private final Row row = new Row();

    ProtectedStreams(final RowMap rows, final Proposer proposer, final StreamRow stream) {
        this.rows = rows;
        this.proposer = proposer;
        this.stream = stream;
        key.putByte(0, TYPE);
    }

    public boolean isEmpty() {
        return rows.count(TYPE) == 0;
    }

    /** Does not allocate. */
    public boolean contains(final DirectBuffer name, final int offset, final int length) {
        if (isEmpty() || length > MessageEntry.MAX_NAME_LENGTH) {
            return false;
        }
        key.putBytes(1, name, offset, length);
        return rows.find(key, 0, 1 + length, row);
    }

    /** Whether the selected stream is protected. */
    public boolean isOn() {
        return stream.number() != 0 && contains(stream.buffer, StreamRow.NAME_OFFSET, stream.nameLength());
    }

    /** Returns the name of a protected stream. There must be one. */
    public byte[] first() {
        rows.findFirst(TYPE, _ -> true, row);
        final byte[] name = new byte[row.keyLength() - 1];
        row.buffer().getBytes(row.keyOffset() + 1, name);
        return name;
    }

    /** An upper bound on the effect of one change to the selected stream, or of {@link #deleteAll}. */
    int changeBytes() {
        return TableEntry.EFFECT_HEADER_LENGTH + 1 + stream.nameLength();
    }

    /** The same for a deletion, which has no effect while no stream is protected. */
    int deleteBytes() {
        return isEmpty() ? 0 : changeBytes();
    }

    void put() {
        key.putBytes(1, stream.buffer, StreamRow.NAME_OFFSET, stream.nameLength());
        proposer.put(key, 1 + stream.nameLength(), 0);
    }

    void deleteOfStream() {
        if (isOn()) {
            proposer.delete(key, 1 + stream.nameLength());
        }
    }

    void deleteAll() {
        if (!isEmpty()) {
            proposer.clear(key, 1);
        }
    }
}
