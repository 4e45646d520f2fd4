package io.quorumlog.stream.index;

import java.util.Arrays;
import org.agrona.MutableDirectBuffer;

/**
 * A list of pointers into a stream's index, in the order of IDs. A pointer has a log index, the number of messages under
 * it, and the last of their IDs. It points to a message if that number is 1, and otherwise to a node, which is another list.
 *
 * <p>A pointer is encoded as four {@link Varints}: the differences of its milliseconds, sequence number and index from the
 * previous pointer's, and the number of messages. The sequence number starts again from 0 if the milliseconds differ. The
 * index can fall, so its difference has the sign in the lowest bit. A pointer to a node has a fifth number: the distance
 * from the node back to its {@linkplain #oldest oldest} message.
 */
public final class Pointers {
    static final int MAX_FAN_OUT = 16;
    static final int MAX_MESSAGE_POINTER_BYTES = 4 * Varints.MAX_LENGTH;
    static final int MAX_POINTER_BYTES = MAX_MESSAGE_POINTER_BYTES + Varints.MAX_LENGTH;

    private static final int MS = 0;
    private static final int SEQUENCE = 1;
    private static final int INDEX = 2;
    private static final int COUNT = 3;
    private static final int OLDEST = 4;
    private static final int FIELDS = 5;

    private long[] values = new long[MAX_FAN_OUT * FIELDS];
    private int size;

    public int size() {
        return size;
    }

    public long ms(final int slot) {
        return values[slot * FIELDS + MS];
    }

    public long sequence(final int slot) {
        return values[slot * FIELDS + SEQUENCE];
    }

    public long index(final int slot) {
        return values[slot * FIELDS + INDEX];
    }

    public long count(final int slot) {
        return values[slot * FIELDS + COUNT];
    }

    /** The lowest log index of the messages under a pointer, including trimmed ones. */
    public long oldest(final int slot) {
        return values[slot * FIELDS + OLDEST];
    }

    /** The same for all pointers. */
    public long oldest() {
        long oldest = Long.MAX_VALUE;
        for (int slot = 0; slot < size; slot++) {
            oldest = Math.min(oldest, oldest(slot));
        }
        return oldest;
    }

    /** The number of messages under all pointers. */
    public long total() {
        return totalBefore(size);
    }

    public long totalBefore(final int endSlot) {
        long total = 0;
        for (int slot = 0; slot < endSlot; slot++) {
            total += count(slot);
        }
        return total;
    }

    /** The first slot whose last ID is at least this one, or {@link #size}. */
    public int slotFrom(final StreamId id) {
        int slot = 0;
        while (slot < size && id.compare(ms(slot), sequence(slot)) > 0) {
            slot++;
        }
        return slot;
    }

    public Pointers clear() {
        size = 0;
        return this;
    }

    void add(final long ms, final long sequence, final long index, final long count, final long oldest) {
        if (size * FIELDS == values.length) {
            values = Arrays.copyOf(values, 2 * values.length);
        }
        set(size++, ms, sequence, index, count, oldest);
    }

    void copy(final Pointers other, final int from, final int to) {
        size = to - from;
        values = size * FIELDS > values.length ? new long[size * FIELDS] : values;
        System.arraycopy(other.values, from * FIELDS, values, 0, size * FIELDS);
    }

    boolean hasSameContent(final Pointers other) {
        return Arrays.equals(values, 0, size * FIELDS, other.values, 0, other.size * FIELDS);
    }

    public Pointers addAll(final Pointers other) {
        for (int slot = 0; slot < other.size; slot++) {
            add(other.ms(slot), other.sequence(slot), other.index(slot), other.count(slot), other.oldest(slot));
        }
        return this;
    }

    void set(
            final int slot, final long ms, final long sequence, final long index, final long count, final long oldest) {
        values[slot * FIELDS + MS] = ms;
        values[slot * FIELDS + SEQUENCE] = sequence;
        values[slot * FIELDS + INDEX] = index;
        values[slot * FIELDS + COUNT] = count;
        values[slot * FIELDS + OLDEST] = oldest;
    }

    /** Points to a copy of the same messages. */
    public void repoint(final int slot, final long index, final long oldest) {
        set(slot, ms(slot), sequence(slot), index, count(slot), oldest);
    }

    void remove(final int slot) {
        size--;
        System.arraycopy(values, (slot + 1) * FIELDS, values, slot * FIELDS, (size - slot) * FIELDS);
    }

    /** Returns the offset after the last pointer. */
    int encode(final MutableDirectBuffer target, final int offset) {
        int at = offset;
        long ms = 0;
        long sequence = 0;
        long index = 0;
        for (int slot = 0; slot < size; slot++) {
            final long sequenceStep = ms(slot) == ms ? sequence(slot) - sequence : sequence(slot);
            at = encode(target, at, ms(slot) - ms, sequenceStep, index(slot) - index, count(slot));
            if (count(slot) > 1) {
                at = Varints.put(target, at, index(slot) - oldest(slot));
            }
            ms = ms(slot);
            sequence = sequence(slot);
            index = index(slot);
        }
        return at;
    }

    /** Encodes a pointer's first four numbers, given its differences from the previous one. Returns the offset after them. */
    static int encode(
            final MutableDirectBuffer target,
            final int offset,
            final long msStep,
            final long sequenceStep,
            final long indexStep,
            final long count) {
        int at = Varints.put(target, offset, msStep);
        at = Varints.put(target, at, sequenceStep);
        at = Varints.put(target, at, (indexStep << 1) ^ (indexStep >> (Long.SIZE - 1)));
        return Varints.put(target, at, count);
    }

    /** Adds the pointers that fill the rest of the input. */
    Pointers addEncoded(final Varints input) {
        long ms = 0;
        long sequence = 0;
        long index = 0;
        while (input.hasNext()) {
            final long later = input.next();
            ms += later;
            sequence = input.next() + (later == 0 ? sequence : 0);
            final long distance = input.next();
            index += (distance >>> 1) ^ -(distance & 1);
            final long count = input.next();
            add(ms, sequence, index, count, count > 1 ? index - input.next() : index);
        }
        return this;
    }
}
