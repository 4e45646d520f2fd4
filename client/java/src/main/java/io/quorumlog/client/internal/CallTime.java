package io.quorumlog.client.internal;

import java.time.Duration;

/**
 * The time that a call has: up to a fixed moment, or as long as bytes move, however slowly. Thread-safe.
 *
 * @see io.quorumlog.client.QuorumLogClient.Builder#timeout
 * @see io.quorumlog.client.QuorumLogClient.Builder#idleTimeout
 */
public final class CallTime {
    private final long timeoutNs;
    private final boolean whileMoving;
    private volatile long endNs;

    private CallTime(long timeoutNs, boolean whileMoving, long endNs) {
        this.timeoutNs = timeoutNs;
        this.whileMoving = whileMoving;
        this.endNs = endNs;
    }

    /** The time of a client's calls, which begins now for the first of them. */
    public static CallTime of(Duration timeout, boolean whileMoving) {
        long timeoutNs = Deadlines.ns(timeout);
        return new CallTime(timeoutNs, whileMoving, System.nanoTime() + timeoutNs);
    }

    /** Time up to a fixed moment, whether bytes move or not. */
    public static CallTime until(long endNs) {
        return new CallTime(0, false, endNs);
    }

    /** The same time for a call that begins now, and {@code moreNs} on top. */
    public CallTime begin(long moreNs) {
        return new CallTime(timeoutNs, whileMoving, System.nanoTime() + timeoutNs + moreNs);
    }

    /** The same with a longer timeout. */
    public CallTime longerBy(long moreNs) {
        return new CallTime(timeoutNs + moreNs, whileMoving, endNs + moreNs);
    }

    /** When the time is up, unless bytes that move before then extend it. */
    public long endNs() {
        return endNs;
    }

    public long timeoutNs() {
        return timeoutNs;
    }

    public boolean isLeft() {
        return endNs - System.nanoTime() > 0;
    }

    /** When a call ends whose own time is up at {@code deadlineNs}: later, if bytes that moved here extend the time. */
    public long endNs(long deadlineNs) {
        return whileMoving ? Deadlines.later(deadlineNs, endNs) : deadlineNs;
    }

    /** Bytes moved at this time. */
    public void onMoved(long nowNs) {
        if (whileMoving && nowNs + timeoutNs - endNs > 0) {
            endNs = nowNs + timeoutNs;
        }
    }

    /** Takes back what moved since this was the end. */
    public void setBack(long earlierEndNs) {
        endNs = earlierEndNs;
    }
}
