package io.quorumlog.stream.group;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;

/**
 * Tells the messages of the selected stream that were deleted by their ID, as a consumer does when it is done, from trimmed ones:
 * {@code 'x' | stream number (8) | ID (16)}, without a value.
 */
public final class DeletionMarks {
    public static final byte TYPE = RowKind.DELETION_MARK.type;
    public static final int ID_OFFSET = GroupKey.OF_STREAM;
    public static final int EFFECT_BYTES = TableEntry.EFFECT_HEADER_LENGTH + ID_OFFSET + 2 * Long.BYTES;

    private final RowMap rows;
    private final Proposer proposer;
    private final StreamRow stream;
    private final GroupKey key;

    DeletionMarks(final RowMap rows, final Proposer proposer, final StreamRow stream) {
        this.rows = rows;
        this.proposer = proposer;
        this.stream = stream;
        key = new GroupKey(rows);
    }

    public boolean contains(final StreamId id) {
        return rows.count(TYPE) > 0 && key(id).find();
    }

    /** The caller has reserved {@link #EFFECT_BYTES}. */
    public void put(final StreamId id) {
        proposer.put(key(id).buffer, key.length, 0);
    }

    private GroupKey key(final StreamId id) {
        return key.begin(TYPE, stream.number()).add(id.ms()).add(id.sequence());
    }
}
