package io.quorumlog.store;

import com.kenai.jffi.MemoryIO;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/** A buffer outside the JVM's limit on direct memory, which clients may use up. The JDK needs a ByteBuffer to read or to checksum. */
@NullMarked
final class NativeBuffer implements AutoCloseable {
    private static final MemoryIO MEMORY = MemoryIO.getInstance();

    final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);

    /** Growing loses the content. */
    NativeBuffer ensure(final int bytes) {
        if (bytes > buffer.capacity()) {
            close();
            final int capacity = BitUtil.align(bytes, ReadCache.EXTENT_BYTES);
            final long address = MEMORY.allocateMemory(capacity, false);
            if (address == 0) {
                throw new OutOfMemoryError("no native memory for a read buffer of " + capacity + " bytes");
            }
            buffer.wrap(MEMORY.newDirectByteBuffer(address, capacity));
        }
        return this;
    }

    @Override
    public void close() {
        if (buffer.capacity() > 0) {
            MEMORY.freeMemory(buffer.addressOffset());
            buffer.wrap(0, 0);
        }
    }
}
