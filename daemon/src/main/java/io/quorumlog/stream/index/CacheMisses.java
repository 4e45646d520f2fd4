package io.quorumlog.stream.index;

import org.agrona.collections.LongArrayList;
import org.agrona.collections.LongHashSet;

/** The entries that one attempt of a transaction has needed from the disk. After the first, the attempt is a dry run. */
public final class CacheMisses {
    /** Including the spare room of both collections. */
    private static final int BYTES_PER_MISS = 48;

    private final LongArrayList indexes = new LongArrayList();
    private final LongHashSet known = new LongHashSet();
    private final int maxBytes;

    public CacheMisses(final int maxBytes) {
        this.maxBytes = maxBytes;
    }

    void add(final long index) {
        if (known.add(index)) {
            indexes.addLong(index);
        }
    }

    boolean contains(final long index) {
        return known.contains(index);
    }

    public boolean isEmpty() {
        return indexes.isEmpty();
    }

    /** Whether the dry run should end. */
    public boolean isFull() {
        return indexes.size() >= maxBytes / BYTES_PER_MISS;
    }

    /** Their log indexes, in the order in which they were needed. */
    public long[] toArray() {
        return indexes.toLongArray();
    }
}
