package io.quorumlog.connection;

/**
 * Bounds the heap that all stream reads hold while they block or send their replies. Small reads are always allowed.
 * Watches and METRICS each have an instance of their own.
 */
public final class ReadMemory {

    /** Enough for a read of one stream with a billion messages. */
    public static final int GUARANTEED_BYTES = 2048;

    private final int sharedBytes;
    private long takenBytes;

    public ReadMemory(final int sharedBytes) {
        this.sharedBytes = sharedBytes;
    }

    /** Changes the amount that one read holds. Returns false, and changes nothing, if too little memory is free. */
    public boolean resize(final int oldBytes, final int newBytes) {
        final boolean hasRoom = growth(oldBytes, newBytes) <= Math.max(0, freeBytes());
        if (hasRoom) {
            take(oldBytes, newBytes);
        }
        return hasRoom;
    }

    /** Like {@link #resize}, but may exceed the limit. It is for the reply to a change that is already made. */
    public void take(final int oldBytes, final int newBytes) {
        takenBytes += growth(oldBytes, newBytes);
    }

    private static long growth(final long oldBytes, final long newBytes) {
        return Math.max(GUARANTEED_BYTES, newBytes) - Math.max(GUARANTEED_BYTES, oldBytes);
    }

    /** The free memory, which is negative if the limit is exceeded. */
    public long freeBytes() {
        return sharedBytes - takenBytes;
    }

    /** Whether this much memory is free. A handler must check this before its change, which can't be undone. */
    public boolean fits(final long bytes) {
        return growth(0, bytes) <= Math.max(0, freeBytes());
    }
}
