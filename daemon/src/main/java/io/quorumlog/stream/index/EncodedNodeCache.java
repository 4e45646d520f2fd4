package io.quorumlog.stream.index;

import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Index nodes as the log stores them, which takes a tenth of the memory that {@link NodeCache} needs. It serves searches for random
 * IDs in long streams, and starts over when it is full.
 */
final class EncodedNodeCache {
    /** Enough for the index of as many tracked jobs as the default table holds. */
    static final int MAX_NODES = 20_000;

    static final int MAX_BYTES = 2_000_000;

    private static final long ABSENT = -1;
    private static final int LENGTH_OFFSET = Long.BYTES;
    private static final int POINTERS_OFFSET = LENGTH_OFFSET + Integer.BYTES;

    /** Each node's term, length and pointers. */
    private final UnsafeBuffer nodes = new UnsafeBuffer(new byte[MAX_BYTES]);

    private final Long2LongHashMap offsets = new Long2LongHashMap(ABSENT);
    private int end;

    /** Points the input at a node's pointers, if that is cached. A node that another leader has replaced has another term. */
    boolean find(final long index, final long term, final Varints input) {
        final int offset = (int) offsets.get(index);
        if (offset == ABSENT || nodes.getLong(offset) != term) {
            return false;
        }
        input.wrap(nodes, offset + POINTERS_OFFSET, nodes.getInt(offset + LENGTH_OFFSET));
        return true;
    }

    void put(final long index, final long term, final DirectBuffer source, final int from, final int length) {
        if (offsets.size() == MAX_NODES || end + POINTERS_OFFSET + length > MAX_BYTES) {
            offsets.clear();
            end = 0;
        }
        offsets.put(index, end);
        nodes.putLong(end, term);
        nodes.putInt(end + LENGTH_OFFSET, length);
        nodes.putBytes(end + POINTERS_OFFSET, source, from, length);
        end += POINTERS_OFFSET + length;
    }
}
