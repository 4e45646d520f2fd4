package io.quorumlog.stream.group;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import io.quorumlog.table.RowMap;
import java.util.Arrays;

/** A consumer group's row, decoded. The value is the fields in the order below, of eight bytes each. */
public final class GroupRow {
    public static final long UNKNOWN_ENTRIES_READ = -1;

    private static final int PENDING_FIELD = 4;
    static final int VALUE_LENGTH = 7 * Long.BYTES;
    static final int MAX_EFFECT_BYTES =
            TableEntry.EFFECT_HEADER_LENGTH + GroupKey.OF_STREAM + Groups.MAX_NAME_LENGTH + VALUE_LENGTH;

    /** Identifies the group's other rows. */
    public long number;

    final StreamId lastId = new StreamId();
    long entriesRead;
    public long pending;
    public long consumers;

    /** Consumers are numbered from 1. */
    public long lastConsumer;

    public final GroupKey key;
    public long streamNumber;

    public GroupRow(final RowMap rows) {
        key = new GroupKey(rows);
    }

    public byte[] name() {
        return Arrays.copyOfRange(key.buffer.byteArray(), GroupKey.OF_STREAM, key.length);
    }

    /** New messages are those after this ID. Callers must not modify it. */
    public StreamId lastId() {
        return lastId;
    }

    /** How many messages had been added to the stream with the last delivered one, or {@link #UNKNOWN_ENTRIES_READ}. */
    public long entriesRead() {
        return entriesRead;
    }

    /** The number of messages that were delivered and not acknowledged. */
    public long pending() {
        return pending;
    }

    public long consumers() {
        return consumers;
    }

    /** The number of live messages that the group has yet to receive. Reads at most one node per level of the index. */
    public long lag(final StreamTree tree) {
        return tree.hasAfter(lastId) ? tree.end() - tree.rankAfter(lastId) : 0;
    }

    public void decodeValue() {
        number = key.field(0);
        lastId.set(key.field(1), key.field(2));
        entriesRead = key.field(3);
        pending = key.field(PENDING_FIELD);
        consumers = key.field(5);
        lastConsumer = key.field(6);
    }

    void encodeValue() {
        key.setField(0, number);
        key.setField(1, lastId.ms());
        key.setField(2, lastId.sequence());
        key.setField(3, entriesRead);
        key.setField(PENDING_FIELD, pending);
        key.setField(5, consumers);
        key.setField(6, lastConsumer);
    }
}
