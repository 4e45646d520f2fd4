package io.quorumlog.stream.group;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import org.agrona.DirectBuffer;

/**
 * Marks the selected group's pending messages whose jobs a submission with REPLACE has passed over:
 * {@code 'r' | stream number (8) | group number (8) | ID (16)}, without a value. Such a message may finish its current attempt, but is
 * never delivered again or dead-lettered, because its old fields would overwrite the work of its successor.
 */
public final class SupersededJobs {
    public static final byte TYPE = RowKind.SUPERSEDED_JOB.type;
    public static final int EFFECT_BYTES = TableEntry.EFFECT_HEADER_LENGTH + GroupKey.OF_GROUP + 2 * Long.BYTES;

    private final RowMap rows;
    private final Proposer proposer;
    private final GroupRow group;
    private final GroupKey key;

    /** Whether a marked job may have stopped running since the leader last started to look for those. */
    public boolean isSweepWanted;

    SupersededJobs(final RowMap rows, final Proposer proposer, final GroupRow group) {
        this.rows = rows;
        this.proposer = proposer;
        this.group = group;
        key = new GroupKey(rows);
    }

    public boolean contains(final StreamId id) {
        return rows.count(TYPE) > 0 && key(id).find();
    }

    /** The caller has reserved {@link #EFFECT_BYTES}. */
    public void put(final StreamId id) {
        proposer.put(key(id).buffer, key.length, 0);
        isSweepWanted = true;
    }

    private GroupKey key(final StreamId id) {
        return key.begin(TYPE, group.streamNumber).add(group.number).add(id);
    }

    /** The number of the stream in a mark's key. */
    public static long streamOf(final DirectBuffer markKey) {
        return markKey.getLong(1, LITTLE_ENDIAN);
    }

    /** The ID in a mark's key. */
    public static StreamId idOf(final DirectBuffer markKey) {
        final int at = GroupKey.OF_GROUP;
        return new StreamId().set(markKey.getLong(at, BIG_ENDIAN), markKey.getLong(at + Long.BYTES, BIG_ENDIAN));
    }
}
