package io.quorumlog.command;

/**
 * Bounds the heap that all stream reads hold while they block or send their replies. Small ones are always allowed. Watches
 * have an instance of their own.
 */
public final class ReadMemory {
    public static final int SHARED_BYTES = 4 * 1024 * 1024;

    /** Enough for a read of one stream with a billion messages. */
    private static final int GUARANTEED_BYTES = 2048;

    private long takenBytes;

    /** Changes the amount that one read holds. Returns false, and changes nothing, if there is no room. */
    public boolean resize(final int oldBytes, final int newBytes) {
        final int growth = Math.max(GUARANTEED_BYTES, newBytes) - Math.max(GUARANTEED_BYTES, oldBytes);
        if (takenBytes + growth > SHARED_BYTES) {
            return false;
        }
        takenBytes += growth;
        return true;
    }

    /** Whether this much is free. To be asked before a change, which can't be undone. */
    public boolean fits(final int bytes) {
        return resize(0, bytes) && resize(bytes, 0);
    }
}
