package io.quorumlog.client;

import java.lang.ref.WeakReference;
import org.jspecify.annotations.NullMarked;

/** Refuses a state that the heap clearly can't hold a second time, which the check of each snapshot needs. All its doubts favor opening. */
@NullMarked
final class HeapCheck {
    /** Other threads allocate too, so a state counts for at most this many times the bytes that it was loaded from. */
    private static final int MAX_EXPANSION = 20;

    private static final long MIB = 1 << 20;

    private final long maxBytes;
    private final long usedBefore;

    /** @param usedBefore may include garbage, which makes the state seem smaller */
    HeapCheck(final long maxBytes, final long usedBefore) {
        this.maxBytes = maxBytes;
        this.usedBefore = usedBefore;
    }

    static HeapCheck beforeLoading() {
        return new HeapCheck(Runtime.getRuntime().maxMemory(), usedBytes());
    }

    private static long usedBytes() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    /** It asks for a garbage collection only if the heap looks too small. */
    void afterLoading(final String stream, final long loadedBytes) {
        if (neededBytes(usedBytes(), loadedBytes) > maxBytes && collectGarbage()) {
            check(stream, usedBytes(), loadedBytes);
        }
    }

    /** Returns false if the JVM ignores the request. */
    private static boolean collectGarbage() {
        final WeakReference<Object> garbage = new WeakReference<>(new Object());
        System.gc();
        return garbage.refersTo(null);
    }

    void check(final String stream, final long usedBytes, final long loadedBytes) {
        final long needed = neededBytes(usedBytes, loadedBytes);
        if (needed > maxBytes) {
            // A collector needs room to work in, and the estimate is low.
            final long advisedMib = Math.ceilDiv(2 * usedBytes * 5 / 4, MIB);
            throw new IllegalStateException("the heap of " + maxBytes / MIB + " MiB can't hold the state of " + stream
                    + " twice, which the check of each snapshot needs: start Java with -Xmx" + advisedMib
                    + "m or more");
        }
    }

    private long neededBytes(final long usedBytes, final long loadedBytes) {
        return usedBytes + Math.clamp(usedBytes - usedBefore, 0, MAX_EXPANSION * loadedBytes);
    }
}
