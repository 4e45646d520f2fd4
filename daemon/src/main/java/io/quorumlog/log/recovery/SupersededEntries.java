package io.quorumlog.log.recovery;

import java.util.Arrays;

/**
 * Tells which entries of a stream were superseded by later ones. The whole stream has to be added first. Memory grows
 * with the conflicts, about one an election. One thread.
 */
final class SupersededEntries {
    /** Positions, rising, of the superseding entries that no later one supersedes. */
    private long[] positions = new long[16];

    /** Indexes of the same entries, rising too. */
    private long[] indexes = new long[16];

    private int size;

    /** Adds an entry that supersedes all entries from {@code index} on. It is behind all those added before. */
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

    /** Whether the entry at a position is superseded by one behind it. */
    boolean isSuperseded(final long position, final long index) {
        final int found = Arrays.binarySearch(positions, 0, size, position + 1);
        final int next = found >= 0 ? found : -found - 1;
        // The next superseding entry has the lowest index of all that stand behind this position.
        return next < size && indexes[next] <= index;
    }
}
