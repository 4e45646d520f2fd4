package io.quorumlog.table;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;

/** The keys that the open batch has changed. It may name a key wrongly, but never misses one. */
final class TouchedKeys {
    private static final int BITS = 15;

    /** For each hash of a key's first eight bytes, the batch that touched it last. So nothing has to be cleared. */
    private final byte[] batches = new byte[1 << BITS];

    private byte batch = 1;
    private boolean hasAll;

    void add(final DirectBuffer key, final int offset, final int length) {
        if (length >= Long.BYTES) {
            batches[slot(key, offset)] = batch;
        }
    }

    void addAll() {
        hasAll = true;
    }

    boolean mayContain(final DirectBuffer key, final int length) {
        return hasAll || length < Long.BYTES || batches[slot(key, 0)] == batch;
    }

    void clear() {
        // Zero is what unused slots hold.
        batch = (byte) (batch == -1 ? 1 : batch + 1);
        hasAll = false;
    }

    private static int slot(final DirectBuffer key, final int offset) {
        return (int) ((key.getLong(offset, LITTLE_ENDIAN) * 0x9E37_79B9_7F4A_7C15L) >>> (Long.SIZE - BITS));
    }
}
