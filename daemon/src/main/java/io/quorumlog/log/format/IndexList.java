package io.quorumlog.log.format;

import java.util.Arrays;

/**
 * An ascending list of the indexes of rare entries (about one per election). Searches check the newest index first. The
 * backing array never shrinks. Single-threaded.
 */
public final class IndexList {
    private long[] indexes = new long[16];
    private int size;

    /** Adds an index, which must be greater than all existing ones. */
    public void add(final long index) {
        assert size == 0 || indexes[size - 1] < index;
        if (size == indexes.length) {
            indexes = Arrays.copyOf(indexes, size * 2);
        }
        indexes[size++] = index;
    }

    /** Removes {@code index} and all higher indexes. */
    public void removeFrom(final long index) {
        while (size > 0 && indexes[size - 1] >= index) {
            size--;
        }
    }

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

    /** Number of indexes below {@code index}, so {@code get(countBelow(index))} is the first at or above it. */
    public int countBelow(final long index) {
        if (size == 0 || indexes[size - 1] < index) {
            return size;
        }
        final int found = Arrays.binarySearch(indexes, 0, size, index);
        return found >= 0 ? found : -found - 1;
    }

    /** The first index at or above {@code index}, or {@link Long#MAX_VALUE} if there is none. */
    public long firstAtLeast(final long index) {
        final int i = countBelow(index);
        return i == size ? Long.MAX_VALUE : indexes[i];
    }

    /** The greatest number, at most {@code index}, that is not in the list. */
    public long lastAbsentAtMost(final long index) {
        int high = countBelow(index + 1) - 1;
        if (high < 0 || indexes[high] != index) {
            return index;
        }
        // Streams make long runs of consecutive indexes. Within a run, an index minus its position is constant.
        final long runKey = index - high;
        int low = 0;
        while (low < high) {
            final int middle = (low + high) >>> 1;
            if (indexes[middle] - middle == runKey) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return indexes[low] - 1;
    }
}
