package io.quorumlog.net.io;

/**
 * Direct buffers of a few sizes. A buffer is taken while it holds bytes in transit, and is returned right after. Used
 * by the loop's thread; allocates only if no fitting buffer is free.
 *
 * <p>Callers must respect the bound on taken bytes: they ask {@link #hasRoomFor} before they begin something that can
 * still be put off. {@link #take} itself always gives a buffer, so that a reply that must be written is written.
 */
public final class BufferPool {
    /** The smallest size. Each of the small sizes is four times the one before. */
    private static final int SMALLEST_BYTES = 1024;

    private static final int LARGEST_SMALL_BYTES = 64 * 1024;

    /** Sizes above the small ones are multiples of this. */
    private static final int STEP_BYTES = 16 * 1024;

    private static final int SMALL_SIZES = 4;

    private final long maxTakenBytes;
    private final long maxFreeBytes;
    private final Chunk[] freeSmall = new Chunk[SMALL_SIZES];
    private Chunk freeLarge;
    private long takenBytes;
    private long freeBytes;

    public BufferPool(final long maxTakenBytes, final long maxFreeBytes) {
        this.maxTakenBytes = maxTakenBytes;
        this.maxFreeBytes = maxFreeBytes;
    }

    /** Size of the buffer that {@link #take} gives for so many bytes. */
    public static int capacityFor(final int bytes) {
        int capacity = SMALLEST_BYTES;
        while (capacity < bytes && capacity < LARGEST_SMALL_BYTES) {
            capacity *= 4;
        }
        return capacity >= bytes ? capacity : (bytes + STEP_BYTES - 1) / STEP_BYTES * STEP_BYTES;
    }

    /** Whether so many more bytes stay within the bound. */
    public boolean hasRoomFor(final int bytes) {
        return takenBytes + capacityFor(bytes) <= maxTakenBytes;
    }

    /** Whether the taken bytes have reached the bound. */
    public boolean isExhausted() {
        return takenBytes >= maxTakenBytes;
    }

    public long maxTakenBytes() {
        return maxTakenBytes;
    }

    /** Bytes of all buffers that are taken. */
    public long takenBytes() {
        return takenBytes;
    }

    /**
     * Allocates free buffers in advance, so that their first use does not wait for the kernel to provide the memory and
     * for the JVM to clear it.
     */
    public void prepare(final int count, final int bytes) {
        for (int i = 0; i < count; i++) {
            final Chunk chunk = new Chunk(capacityFor(bytes));
            takenBytes += chunk.capacity();
            release(chunk);
        }
    }

    /** Gives an empty buffer of at least so many bytes. */
    public Chunk take(final int bytes) {
        final int capacity = capacityFor(bytes);
        takenBytes += capacity;
        final Chunk chunk = capacity <= LARGEST_SMALL_BYTES ? takeSmall(capacity) : takeLarge(capacity);
        if (chunk == null) {
            return new Chunk(capacity);
        }
        // A free large buffer may be a little larger than asked for. It counts with its real size.
        takenBytes += chunk.capacity() - capacity;
        freeBytes -= chunk.capacity();
        chunk.next = null;
        return chunk;
    }

    /** Takes a buffer back. The caller must not use it any more. */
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

    /** The list is short: its buffers fit in {@link #maxFreeBytes}. */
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
