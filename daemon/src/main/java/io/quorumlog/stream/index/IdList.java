package io.quorumlog.stream.index;

import java.util.Arrays;

/** A list of IDs in one array. */
public final class IdList {
    public static final int BYTES_PER_ID = 2 * Long.BYTES;

    private final StreamId view = new StreamId();
    private long[] values = {};
    private int size;

    public int size() {
        return size;
    }

    public void add(final StreamId id) {
        if (2 * size == values.length) {
            values = Arrays.copyOf(values, Math.max(16, 2 * values.length));
        }
        values[2 * size] = id.ms();
        values[2 * size++ + 1] = id.sequence();
    }

    /** Valid until the next call. */
    public StreamId get(final int position) {
        return view.set(values[2 * position], values[2 * position + 1]);
    }

    public boolean contains(final StreamId id) {
        for (int i = 0; i < size; i++) {
            if (id.compare(values[2 * i], values[2 * i + 1]) == 0) {
                return true;
            }
        }
        return false;
    }

    public void clear() {
        size = 0;
    }

    /** Keeps the first IDs, and no spare room. */
    public void truncate(final int newSize) {
        size = newSize;
        values = Arrays.copyOf(values, 2 * size);
    }

    public IdCursor cursor() {
        return new IdCursor() {
            private int next;

            @Override
            public int remaining() {
                return size - next;
            }

            @Override
            public StreamId id() {
                return get(next++);
            }
        };
    }
}
