package io.quorumlog.stream.group;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.raft.Invariant;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A consumer of the selected group. One row maps its name to its number, by which pending messages refer to it. Another maps
 * the number to {@code time last seen (8) | pending messages (8) | name}.
 */
public final class ConsumerRow {
    private static final int STATE_LENGTH = 2 * Long.BYTES;
    private static final int HEADER_BYTES = TableEntry.EFFECT_HEADER_LENGTH + GroupKey.OF_KIND + Long.BYTES;

    static final int STORE_BYTES = HEADER_BYTES + STATE_LENGTH;
    static final int MAX_CREATE_BYTES = HEADER_BYTES + STORE_BYTES + 2 * Groups.MAX_NAME_LENGTH;

    public long number;
    long seenMs;
    public long pending;

    private final GroupRow group;
    private final GroupKey byName;
    private final GroupKey byNumber;
    private final UnsafeBuffer state = new UnsafeBuffer(new byte[STATE_LENGTH]);

    public ConsumerRow(final RowMap rows, final GroupRow group) {
        this.group = group;
        byName = new GroupKey(rows);
        byNumber = new GroupKey(rows);
    }

    /** Selects a consumer, and returns whether it exists. */
    public boolean select(final DirectBuffer name, final int offset, final int length) {
        number = 0;
        return length <= Groups.MAX_NAME_LENGTH
                && adopt(byName.begin(group, GroupKey.CONSUMER_NAME)
                        .add(name, offset, length)
                        .find());
    }

    /** Selects the owner of a pending message. */
    public ConsumerRow select(final long consumer) {
        number = consumer;
        find();
        seenMs = byNumber.field(0);
        pending = byNumber.field(1);
        return this;
    }

    /** Selects the consumer with the next higher number. Returns false if there is none. */
    public boolean selectAfter(final long consumer) {
        final boolean exists =
                byNumber.begin(group, GroupKey.CONSUMER).add(consumer).findAfter();
        if (exists) {
            select(byNumber.numberInRow(GroupKey.OF_KIND));
        }
        return exists;
    }

    /** Selects the first consumer in the order of names. Returns false if there is none. */
    public boolean first() {
        return adopt(byName.begin(group, GroupKey.CONSUMER_NAME).findFrom());
    }

    /** Selects the consumer after the result of {@link #first} or of this method. Returns false if there is none. */
    public boolean next() {
        return adopt(byName.findAfter());
    }

    private boolean adopt(final boolean isFound) {
        if (isFound) {
            byName.adopt();
            select(byName.field(0));
        }
        return isFound;
    }

    private Row find() {
        final boolean exists =
                byNumber.begin(group, GroupKey.CONSUMER).add(number).find();
        Invariant.check(exists, "a consumer has no row (group, consumer)", group.number, number);
        return byNumber.row;
    }

    public long number() {
        return number;
    }

    public long seenMs() {
        return seenMs;
    }

    public long pending() {
        return pending;
    }

    /** The table must be unchanged since the consumer was selected. */
    public byte[] name() {
        final Row row = byNumber.row;
        final byte[] name = new byte[row.valueLength() - STATE_LENGTH];
        row.buffer().getBytes(row.valueOffset() + STATE_LENGTH, name);
        return name;
    }

    /** Creates the consumer that was not found by its name. */
    void create(final long newNumber, final long nowMs, final GroupEffects effects) {
        number = newNumber;
        seenMs = nowMs;
        pending = 0;
        byName.setField(0, number);
        effects.put(byName, Long.BYTES);
        final int nameLength = byName.length - GroupKey.OF_KIND;
        byNumber.begin(group, GroupKey.CONSUMER).add(number);
        byNumber.setField(0, seenMs);
        byNumber.setField(1, pending);
        byNumber.buffer.putBytes(byNumber.length + STATE_LENGTH, byName.buffer, GroupKey.OF_KIND, nameLength);
        effects.put(byNumber, STATE_LENGTH + nameLength);
    }

    void store(final GroupEffects effects) {
        state.putLong(0, seenMs, LITTLE_ENDIAN);
        state.putLong(Long.BYTES, pending, LITTLE_ENDIAN);
        effects.patch(find(), state);
    }

    /** Deletes the consumer that was selected by its name. */
    void delete(final GroupEffects effects) {
        effects.delete(byName);
        effects.delete(byNumber);
    }
}
