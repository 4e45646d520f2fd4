package io.quorumlog.log.recovery;

import java.util.Arrays;

/**
 * Determines which entries of a stream were superseded by later ones. The whole stream must be added before the first
 * query. Memory grows with the number of conflicts, about one per election. Single-threaded.
 */
final class SupersededEntries {
    /** Ascending positions of the entries that truncated the log and were not superseded themselves. */
    private long[] positions = new long[16];

    /** Indexes of the same entries, also ascending. */
    private long[] indexes = new long[16];

    private int size;

    /** Adds an entry that truncates the log from {@code index} on. Entries must be added in stream order. */
    void add(final long position, final long index) {
        while (size > 0 && indexes[size - 1] >= index) {
            size--;
        }
        if (size == indexes.length) {
            positions = Arrays.copyOf(positions, size * 2);
            indexes = Arrays.copyOf(indexes, size * 2);
        }
        positions[size] = position;
        indexes[size++] = index;
    }

    /** Whether the entry at this position is superseded by a later one. */
    boolean isSuperseded(final long position, final long index) {
        final int found = Arrays.binarySearch(positions, 0, size, position + 1);
        final int next = found >= 0 ? found : -found - 1;
        // Of all truncating entries after this position, the next one has the lowest index.
        return next < size && indexes[next] <= index;
    }
}
