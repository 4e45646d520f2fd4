package io.quorumlog.state;

import java.util.Arrays;

/**
 * A number that all members agree on, and that only rises: entries name it. What an entry names counts once the entry
 * is committed, and is taken back if the entry is superseded before. One thread; allocates only where many such entries
 * wait for their commit.
 */
final class AgreedNumber {
    private long value;
    private long index; // of the entry that named it; 0 if that was not read
    private long[] indexes = new long[4];
    private long[] values = new long[4];
    private int size; // entries that are not known to be committed, ascending

    AgreedNumber(final long first) {
        value = first;
    }

    /** An entry names a number. */
    void add(final long index, final long named) {
        if (size == indexes.length) {
            indexes = Arrays.copyOf(indexes, 2 * size);
            values = Arrays.copyOf(values, 2 * size);
        }
        indexes[size] = index;
        values[size++] = named;
    }

    /** The entries from an index on are superseded. */
    void removeFrom(final long index) {
        while (size > 0 && indexes[size - 1] >= index) {
            size--;
        }
    }

    /** The entries up to an index are committed. */
    void commit(final long commitIndex) {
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

    /** Takes a number that is known to be committed, though its entry was not read. */
    void known(final long committed) {
        if (committed > value) {
            value = committed;
            index = 0;
        }
    }

    /** The number by all that is committed. */
    long value() {
        return value;
    }

    /** Index of the entry that named {@link #value()}; 0 where that was not read, or no entry has named one. */
    long index() {
        return index;
    }

    /** Index of the first entry that names a number and is not known to be committed; {@link Long#MAX_VALUE} if none. */
    long firstOpenIndex() {
        return size == 0 ? Long.MAX_VALUE : indexes[0];
    }

    /** The number as it will be when all entries are committed. */
    long newest() {
        long newest = value;
        for (int i = 0; i < size; i++) {
            newest = Math.max(newest, values[i]);
        }
        return newest;
    }
}
