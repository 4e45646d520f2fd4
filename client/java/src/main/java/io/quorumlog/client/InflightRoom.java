package io.quorumlog.client;

import io.quorumlog.client.internal.CallTime;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the bytes of appends that are not yet answered, and makes callers wait while there are too many. Thread-safe;
 * no lock is taken as long as there is room.
 */
final class InflightRoom {
    /**
     * What an append costs beside its bytes: its objects, and its share of the time until those behind it are answered.
     */
    private static final int COST_OF_A_CALL = 1024;

    private final long maxBytes;
    private final CallTime line;
    private final AtomicLong usedBytes = new AtomicLong();
    private volatile int waiters; // written under the lock; raised before they look for room once more
    private volatile String closeReason; // null while it is open

    /** @param line the time of all appends: bytes of earlier appends that move give a waiting caller more time */
    InflightRoom(long maxBytes, CallTime line) {
        this.maxBytes = maxBytes;
        this.line = line;
    }

    /**
     * Takes room for a frame. A frame that is larger than all the room is let in alone.
     *
     * @param mayWait whether to wait for room until the deadline.
     * @throws UnavailableException if there is none in time.
     */
    void take(int frameBytes, long deadlineNs, boolean mayWait) {
        long bytes = frameBytes + COST_OF_A_CALL;
        if (closeReason != null || !tryTake(bytes)) {
            awaitRoom(bytes, deadlineNs, mayWait);
        }
    }

    private boolean tryTake(long bytes) {
        long used = usedBytes.get();
        while (used == 0 || used + bytes <= maxBytes) {
            if (usedBytes.compareAndSet(used, used + bytes)) {
                return true;
            }
            used = usedBytes.get();
        }
        return false;
    }

    private synchronized void awaitRoom(long bytes, long deadlineNs, boolean mayWait) {
        waiters++;
        try {
            while (closeReason == null && !tryTake(bytes)) {
                long leftMs = TimeUnit.NANOSECONDS.toMillis(line.endNs(deadlineNs) - System.nanoTime());
                if (!mayWait || leftMs <= 0) {
                    throw new UnavailableException(
                            usedBytes.get() + " bytes of appends are in flight: maxInflightBytes is reached");
                }
                wait(leftMs);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted");
        } finally {
            waiters--;
        }
        if (closeReason != null) {
            throw new UnavailableException(closeReason);
        }
    }

    /** Gives back what a frame took. */
    void giveBack(int frameBytes) {
        usedBytes.addAndGet(-(frameBytes + COST_OF_A_CALL));
        if (waiters > 0) {
            synchronized (this) {
                notifyAll();
            }
        }
    }

    /** Refuses all callers from now on, with the first reason given. */
    synchronized void close(String reason) {
        if (closeReason == null) {
            closeReason = reason;
        }
        notifyAll();
    }
}
