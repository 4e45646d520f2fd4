package io.quorumlog.table;

import java.lang.ref.Cleaner;
import java.util.function.LongConsumer;
import org.agrona.UnsafeApi;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Allocates memory outside the Java heap and the JVM's limit on direct buffers, because connections may use all of both. The
 * memory is freed at the latest when this object is garbage, so no buffer may outlive it.
 */
public final class NativeMemory {
    /** In a class of its own, so that its thread starts only with the first allocation. */
    private static final class Shared {
        static final Cleaner CLEANER = Cleaner.create();
    }

    private final LongConsumer beforeGrowth;
    private final LongArrayList addresses = new LongArrayList();
    private long bytes;
    private final UnsafeBuffer temporary = new UnsafeBuffer(0, 0);

    /** @param beforeGrowth gets the new total, and throws if the node must stop instead */
    public NativeMemory(final LongConsumer beforeGrowth) {
        this.beforeGrowth = beforeGrowth;
    }

    /** The content is undefined. */
    public UnsafeBuffer allocate(final int length) {
        grow(length);
        final long address = UnsafeApi.allocateMemory(length);
        addresses.addLong(address);
        return new UnsafeBuffer(address, length);
    }

    /** Frees an allocation early. */
    public void free(final UnsafeBuffer buffer) {
        addresses.fastUnorderedRemoveLong(buffer.addressOffset());
        UnsafeApi.freeMemory(buffer.addressOffset());
        grow(-buffer.capacity());
        buffer.wrap(0, 0);
    }

    /** Frees all allocations early. None of their buffers may be used afterwards. */
    public void freeAll() {
        for (int i = 0; i < addresses.size(); i++) {
            UnsafeApi.freeMemory(addresses.setLong(i, 0));
        }
        temporary.wrap(0, 0);
        bytes = 0;
    }

    /** Resizes the one temporary buffer, and keeps its content. 0 frees it. */
    public UnsafeBuffer resizeTemporary(final int length) {
        grow(length - temporary.capacity());
        addresses.setLong(0, UnsafeApi.reallocateMemory(addresses.getLong(0), length));
        temporary.wrap(addresses.getLong(0), length);
        return temporary;
    }

    private void grow(final int length) {
        beforeGrowth.accept(bytes + length);
        bytes += length;
        if (addresses.isEmpty()) {
            addresses.addLong(0); // The temporary buffer's.
            final LongArrayList owned = addresses; // The action must not refer to this object.
            Shared.CLEANER.register(this, () -> owned.forEachOrderedLong(UnsafeApi::freeMemory));
        }
    }

    /** The total of all allocations. */
    public long bytes() {
        return bytes;
    }
}
