package io.quorumlog.table;

import java.lang.ref.Cleaner;
import java.util.function.LongConsumer;
import org.agrona.UnsafeApi;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Allocates memory outside the Java heap and the JVM's limit on direct buffers, because connections may use all of both. The
 * memory is freed only when this object is garbage, so no buffer may outlive it.
 */
public final class NativeMemory {
    /** In a class of its own, so that its thread starts only with the first allocation. */
    private static final class Shared {
        static final Cleaner CLEANER = Cleaner.create();
    }

    private final LongConsumer beforeGrowth;
    private final LongArrayList addresses = new LongArrayList();
    private long bytes;

    /** @param beforeGrowth gets the new total, and throws if the node must stop instead */
    NativeMemory(final LongConsumer beforeGrowth) {
        this.beforeGrowth = beforeGrowth;
    }

    /** The content is undefined. */
    public UnsafeBuffer allocate(final int length) {
        beforeGrowth.accept(bytes + length);
        if (addresses.isEmpty()) {
            final LongArrayList owned = addresses; // The action must not refer to this object.
            Shared.CLEANER.register(this, () -> owned.forEachOrderedLong(UnsafeApi::freeMemory));
        }
        final long address = UnsafeApi.allocateMemory(length);
        addresses.addLong(address);
        bytes += length;
        return new UnsafeBuffer(address, length);
    }

    /** The total of all allocations. */
    public long bytes() {
        return bytes;
    }
}
