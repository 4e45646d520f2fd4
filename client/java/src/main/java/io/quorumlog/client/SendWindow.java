package io.quorumlog.client;

import java.util.concurrent.TimeUnit;

/**
 * How many bytes of appends may be on their way to a node: what the line carries in a fraction of the time that an
 * append has. More bytes would wait in the system's buffers until that time is up, and the client could not tell which
 * of them arrived. The window grows while answers come quickly, and shrinks when they take long. Used by the pipeline's
 * thread.
 */
final class SendWindow {
    /** The slowest line that counts as working: 1 Mbit/s. */
    static final long LEAST_BYTES_PER_S = 125_000;

    /** Half a second of the slowest line. */
    static final long LEAST_BYTES = 64 * 1024;

    /** An answer should come within the append's time divided by this. */
    private static final int PARTS = 8;

    private final long aimNs;
    private long bytes = LEAST_BYTES;
    private long lastAnswerNs;
    private long shrunkNs = System.nanoTime(); // an append that was sent before says nothing of the present window

    /** @param timeoutNs the time that an append has */
    SendWindow(long timeoutNs) {
        this.aimNs = timeoutNs / PARTS;
    }

    long bytes() {
        return bytes;
    }

    /**
     * How long the answer to an append that is sent now may take. The window may have doubled since the last one was
     * sent.
     */
    long longestAnswerNs() {
        return 3 * lastAnswerNs;
    }

    /**
     * An append was answered.
     *
     * @param sentNs when it was given to the line
     */
    void onAnswer(int frameBytes, long sentNs, long nowNs) {
        long tookNs = nowNs - sentNs;
        lastAnswerNs = tookNs;
        if (tookNs <= aimNs / 2) {
            bytes = Math.min(bytes + frameBytes, Integer.MAX_VALUE);
        } else if (tookNs > aimNs && sentNs - shrunkNs > 0) {
            bytes = Math.max(LEAST_BYTES, (long) ((double) bytes * aimNs / tookNs));
            shrunkNs = nowNs;
        }
    }

    /** The longest time that this many bytes may take on the way, as far as the line is known. */
    long allowanceNs(long sentBytes) {
        double bytesPerS = Math.max(LEAST_BYTES_PER_S, bytes * (double) TimeUnit.SECONDS.toNanos(1) / aimNs);
        return (long) (sentBytes / bytesPerS * TimeUnit.SECONDS.toNanos(1));
    }
}
