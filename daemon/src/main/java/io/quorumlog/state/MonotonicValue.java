package io.quorumlog.state;

import java.util.Arrays;

/** A replicated number that never decreases. Allocates only if many of its entries are uncommitted at once. */
public abstract class MonotonicValue implements StateComponent {
    private long value;
    private long index;
    // The uncommitted entries, in ascending order of index.
    private long[] indexes = new long[4];
    private long[] values = new long[4];
    private int size;

    MonotonicValue(final long initial) {
        value = initial;
    }

    /** Records an uncommitted entry that proposes a value. */
    final void add(final long entryIndex, final long proposed) {
        if (size == indexes.length) {
            indexes = Arrays.copyOf(indexes, 2 * size);
            values = Arrays.copyOf(values, 2 * size);
        }
        indexes[size] = entryIndex;
        values[size++] = proposed;
    }

    @Override
    public final void truncateFrom(final long from) {
        while (size > 0 && indexes[size - 1] >= from) {
            size--;
        }
    }

    @Override
    public final void commitUpTo(final long commitIndex) {
        if (size > 0 && indexes[0] <= commitIndex) {
            int committed = 0;
            while (committed < size && indexes[committed] <= commitIndex) {
                if (values[committed] > value) {
                    value = values[committed];
                    index = indexes[committed];
                }
                committed++;
            }
            size -= committed;
            System.arraycopy(indexes, committed, indexes, 0, size);
            System.arraycopy(values, committed, values, 0, size);
        }
    }

    /** Adopts a value that is known to be committed, although its entry was not read. */
    public final void raiseTo(final long committed) {
        if (committed > value) {
            value = committed;
            index = 0;
        }
    }

    /** Returns the committed value. */
    public final long value() {
        return value;
    }

    /** Returns the index of the entry that set {@link #value()}; 0 if there is none or it was not read. */
    public final long index() {
        return index;
    }

    /** Returns the index of the first uncommitted entry, or {@link Long#MAX_VALUE} if there is none. */
    public final long firstUncommittedIndex() {
        return size == 0 ? Long.MAX_VALUE : indexes[0];
    }

    /** Returns the value that results if all entries are committed. */
    public final long newest() {
        long newest = value;
        for (int i = 0; i < size; i++) {
            newest = Math.max(newest, values[i]);
        }
        return newest;
    }
}
