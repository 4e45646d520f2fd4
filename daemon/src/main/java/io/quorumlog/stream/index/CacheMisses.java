package io.quorumlog.stream.index;

import java.util.LinkedHashSet;
import java.util.Set;

/** The entries that one attempt of a transaction has needed from the disk. After the first, the attempt is a dry run. */
public final class CacheMisses {
    private static final int ENOUGH = 16 * 1024;

    private final Set<Long> indexes = new LinkedHashSet<>();

    private long progress;

    void onLookup() {
        progress += indexes.isEmpty() ? 1 : 0;
    }

    /** The number of lookups before the first miss. */
    public long progress() {
        return progress;
    }

    void add(final long index) {
        indexes.add(index);
    }

    boolean contains(final long index) {
        return indexes.contains(index);
    }

    public boolean isEmpty() {
        return indexes.isEmpty();
    }

    /** Whether the dry run should end. */
    public boolean isFull() {
        return indexes.size() >= ENOUGH;
    }

    /** Their log indexes, in the order in which they were needed. */
    public long[] toArray() {
        return indexes.stream().mapToLong(Long::longValue).toArray();
    }
}
