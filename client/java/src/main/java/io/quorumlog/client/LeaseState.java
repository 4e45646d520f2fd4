package io.quorumlog.client;

import io.quorumlog.client.internal.Deadlines;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Whether this process may still trust a lease. A lease is <em>revoked</em> once its work must stop, and <em>lost</em> once it is no longer
 * renewed. Closing revokes it first, so that the work can still write while it ends. Thread-safe.
 */
@NullMarked
final class LeaseState {
    private final Runnable onRevoked;
    private long endNs;
    private boolean isRevoked;
    private boolean isLost;

    /** {@code onRevoked} runs before any thread can see that the lease is no longer held, and again if a revoked lease is lost. */
    LeaseState(final long endNs, final Runnable onRevoked) {
        this.endNs = endNs;
        this.onRevoked = onRevoked;
    }

    synchronized boolean isHeld() {
        return !isLost() && !isRevoked;
    }

    synchronized boolean isLost() {
        if (System.nanoTime() - endNs >= 0) {
            lose();
        }
        return isLost;
    }

    /** A late confirmation has no effect, because a lost lease never returns. */
    synchronized void extendTo(final long newEndNs) {
        if (!isLost()) {
            endNs = newEndNs;
        }
    }

    synchronized void revoke() {
        if (!isRevoked) {
            isRevoked = true;
            onRevoked.run();
            notifyAll();
        }
    }

    synchronized void lose() {
        if (!isLost) {
            isLost = true;
            isRevoked = true;
            onRevoked.run();
            notifyAll();
        }
    }

    synchronized Duration remaining() {
        return isLost() ? Duration.ZERO : Duration.ofNanos(Math.max(0, endNs - System.nanoTime()));
    }

    /** Waits until the lease is no longer held, and returns whether the thread was interrupted meanwhile. */
    synchronized boolean awaitRevocation() {
        boolean isInterrupted = false;
        while (isHeld()) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, endNs - System.nanoTime());
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        return isInterrupted;
    }

    /** Returns whether the lease is lost within the given time. */
    synchronized boolean isLostWithin(final long ms) throws InterruptedException {
        final long untilNs = Deadlines.after(Duration.ofMillis(ms));
        while (!isLost() && untilNs - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, untilNs - System.nanoTime());
        }
        return isLost();
    }
}
