package io.quorumlog.net.io;

/**
 * A pool of direct buffers in a few size classes. A buffer is taken only while it holds bytes in transit. Loop thread
 * only; allocates only if no suitable buffer is free.
 *
 * <p>Callers enforce the limit on taken bytes, by checking {@link #hasRoomFor} before they start work that can be
 * deferred. {@link #take} always succeeds, so that a mandatory reply can always be written.
 */
public final class BufferPool {
    /** The smallest size class. Each small class is four times the previous one. */
    private static final int SMALLEST_BYTES = 1024;

    private static final int LARGEST_SMALL_BYTES = 64 * 1024;

    /** Sizes above the small classes are multiples of this value. */
    private static final int STEP_BYTES = 16 * 1024;

    private static final int SMALL_SIZES = 4;

    private long maxTakenBytes;
    private final long maxFreeBytes;
    private final Chunk[] freeSmall = new Chunk[SMALL_SIZES];
    private Chunk freeLarge;
    private long takenBytes;
    private long freeBytes;

    public BufferPool(final long maxTakenBytes, final long maxFreeBytes) {
        this.maxTakenBytes = maxTakenBytes;
        this.maxFreeBytes = maxFreeBytes;
    }

    /** Returns the capacity that {@link #take} uses for the given number of bytes. */
    public static int capacityFor(final int bytes) {
        int capacity = SMALLEST_BYTES;
        while (capacity < bytes && capacity < LARGEST_SMALL_BYTES) {
            capacity *= 4;
        }
        return capacity >= bytes ? capacity : (bytes + STEP_BYTES - 1) / STEP_BYTES * STEP_BYTES;
    }

    /** Whether taking this many more bytes stays within the limit. */
    public boolean hasRoomFor(final int bytes) {
        return takenBytes + capacityFor(bytes) <= maxTakenBytes;
    }

    /** Whether the taken bytes have reached the limit. */
    public boolean isExhausted() {
        return takenBytes >= maxTakenBytes;
    }

    /** Changes the limit. Buffers that are already taken may exceed it until they are released. */
    public void limit(final long newMaxTakenBytes) {
        maxTakenBytes = newMaxTakenBytes;
    }

    public long maxTakenBytes() {
        return maxTakenBytes;
    }

    /** Returns the total capacity of all buffers in use. */
    public long takenBytes() {
        return takenBytes;
    }

    /**
     * Preallocates free buffers, so that their first use does not wait for the kernel to provide the memory and for the
     * JVM to zero it.
     */
    public void prepare(final int count, final int bytes) {
        for (int i = 0; i < count; i++) {
            final Chunk chunk = new Chunk(capacityFor(bytes));
            takenBytes += chunk.capacity();
            release(chunk);
        }
    }

    /** Returns an empty buffer with at least the given capacity. */
    public Chunk take(final int bytes) {
        final int capacity = capacityFor(bytes);
        takenBytes += capacity;
        final Chunk chunk = capacity <= LARGEST_SMALL_BYTES ? takeSmall(capacity) : takeLarge(capacity);
        if (chunk == null) {
            return new Chunk(capacity);
        }
        // A reused large buffer may be slightly larger than requested. Count its actual size.
        takenBytes += chunk.capacity() - capacity;
        freeBytes -= chunk.capacity();
        chunk.next = null;
        return chunk;
    }

    /** Returns a buffer to the pool. The caller must not use it afterwards. */
    public void release(final Chunk chunk) {
        takenBytes -= chunk.capacity();
        chunk.head = 0;
        chunk.tail = 0;
        final boolean tooMany = freeBytes + chunk.capacity() > maxFreeBytes;
        if (tooMany || takenBytes + freeBytes + chunk.capacity() > maxTakenBytes) {
            chunk.free();
            return;
        }
        freeBytes += chunk.capacity();
        if (chunk.capacity() <= LARGEST_SMALL_BYTES) {
            final int size = sizeOf(chunk.capacity());
            chunk.next = freeSmall[size];
            freeSmall[size] = chunk;
        } else {
            chunk.next = freeLarge;
            freeLarge = chunk;
        }
    }

    private Chunk takeSmall(final int capacity) {
        final int size = sizeOf(capacity);
        final Chunk chunk = freeSmall[size];
        if (chunk != null) {
            freeSmall[size] = chunk.next;
        }
        return chunk;
    }

    /** A linear search is enough, because {@link #maxFreeBytes} keeps the list short. */
    private Chunk takeLarge(final int capacity) {
        Chunk before = null;
        for (Chunk chunk = freeLarge; chunk != null; before = chunk, chunk = chunk.next) {
            if (chunk.capacity() >= capacity && chunk.capacity() <= capacity + capacity / 4) {
                if (before == null) {
                    freeLarge = chunk.next;
                } else {
                    before.next = chunk.next;
                }
                return chunk;
            }
        }
        return null;
    }

    private static int sizeOf(final int capacity) {
        int size = 0;
        for (int bytes = SMALLEST_BYTES; bytes < capacity; bytes *= 4) {
            size++;
        }
        return size;
    }
}
