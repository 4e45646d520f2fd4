package io.quorumlog.log.format;

import java.util.Arrays;

/**
 * The sparse index of one file: ascending entry indexes and the file offsets of their records. Between one slot and the
 * next slot's index, the file's entries are consecutive. Single-threaded.
 */
public final class SparseIndex {
    private long[] indexes = new long[64];
    private int[] offsets = new int[64];
    private int size;

    public void add(final long index, final long offset) {
        assert size == 0 || indexes[size - 1] < index;
        if (size == indexes.length) {
            indexes = Arrays.copyOf(indexes, size * 2);
            offsets = Arrays.copyOf(offsets, size * 2);
        }
        indexes[size] = index;
        offsets[size++] = (int) offset;
    }

    /** Drops the slots at {@code index} and above. */
    public void removeFrom(final long index) {
        while (size > 0 && indexes[size - 1] >= index) {
            size--;
        }
    }

    public void clear() {
        size = 0;
    }

    public int size() {
        return size;
    }

    public long index(final int slot) {
        return indexes[slot];
    }

    /** Offset in the file, unsigned. */
    public long offset(final int slot) {
        return Integer.toUnsignedLong(offsets[slot]);
    }

    /** The last slot whose index is at most {@code index}, or -1 if there is none. */
    public int floor(final long index) {
        if (size > 0 && indexes[size - 1] <= index) {
            return size - 1;
        }
        final int found = Arrays.binarySearch(indexes, 0, size, index);
        return found >= 0 ? found : -found - 2;
    }
}
