package io.quorumlog.tls;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReferenceArray;
import tlschannel.BufferAllocator;

/**
 * One connection's buffers for records of TLS. It takes them for a read or a write, and gives them back when nothing is left
 * in them. All have the size of the largest record, so that none ever has to grow. Connections of any thread share the
 * free ones.
 */
final class RecordBuffers implements BufferAllocator {
    /** What a record may take, its header and checksum counted; {@code tls-channel} never asks for more. */
    private static final int RECORD_BYTES = 17 * 1024;

    private static final int MOST_KEPT = 64;

    /** Places from the first on, so that a search is short; null: empty. */
    private static final AtomicReferenceArray<ByteBuffer> FREE = new AtomicReferenceArray<>(MOST_KEPT);

    private int takenBytes;

    int takenBytes() {
        return takenBytes;
    }

    @Override
    public ByteBuffer allocate(final int size) {
        takenBytes += Math.max(size, RECORD_BYTES);
        if (size > RECORD_BYTES) {
            return ByteBuffer.allocate(size);
        }
        for (int i = 0; i < MOST_KEPT; i++) {
            final ByteBuffer buffer = FREE.get(i) == null ? null : FREE.getAndSet(i, null);
            if (buffer != null) {
                return buffer;
            }
        }
        return ByteBuffer.allocate(RECORD_BYTES);
    }

    @Override
    public void free(final ByteBuffer buffer) {
        takenBytes -= buffer.capacity();
        if (buffer.capacity() != RECORD_BYTES) {
            return;
        }
        buffer.clear();
        for (int i = 0; i < MOST_KEPT; i++) {
            if (FREE.get(i) == null && FREE.compareAndSet(i, null, buffer)) {
                return;
            }
        }
    }
}
