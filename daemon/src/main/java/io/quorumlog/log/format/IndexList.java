package io.quorumlog.log.format;

import java.util.Arrays;

/**
 * A list of rising entry indexes, for entries of a rare kind (about one an election). A search looks at the newest
 * index first. The array grows, and never shrinks. One thread.
 */
public final class IndexList {
    private long[] indexes = new long[16];
    private int size;

    /** Adds an index above all that are there. */
    public void add(final long index) {
        assert size == 0 || indexes[size - 1] < index;
        if (size == indexes.length) {
            indexes = Arrays.copyOf(indexes, size * 2);
        }
        indexes[size++] = index;
    }

    /** Drops {@code index} and all above. */
    public void removeFrom(final long index) {
        while (size > 0 && indexes[size - 1] >= index) {
            size--;
        }
    }

    /** Drops what is below {@code index}. */
    public void removeBelow(final long index) {
        final int dropped = countBelow(index);
        size -= dropped;
        System.arraycopy(indexes, dropped, indexes, 0, size);
    }

    public int size() {
        return size;
    }

    public long get(final int i) {
        return indexes[i];
    }

    /** Number of indexes below {@code index}; so {@code get(countBelow(index))} is the first one at or above it. */
    public int countBelow(final long index) {
        if (size == 0 || indexes[size - 1] < index) {
            return size;
        }
        final int found = Arrays.binarySearch(indexes, 0, size, index);
        return found >= 0 ? found : -found - 1;
    }

    /** The first one at or above {@code index}; {@link Long#MAX_VALUE} if there is none. */
    public long firstAtLeast(final long index) {
        final int i = countBelow(index);
        return i == size ? Long.MAX_VALUE : indexes[i];
    }

    /** The greatest number, at most {@code index}, that is not in the list. */
    public long lastAbsentAtMost(final long index) {
        long absent = index;
        for (int i = countBelow(index + 1) - 1; i >= 0 && indexes[i] == absent; i--) {
            absent--;
        }
        return absent;
    }
}
