package io.quorumlog.jobs.internal.connection;

import io.quorumlog.jobs.internal.values.Errors;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Limits the calls in flight, each of which needs a connection. Calls get their turn in the order of their arrival. */
public final class ConnectionLimit {
    public static final int FOR_SENDS = 32;

    private static final Set<String> OF_WORKERS =
            Set.of("XREADGROUP", "XACK", "XNACK", "XCLAIM", "XPENDING", "XJOBDONE", "XJOBPROGRESS");

    // A node with a full disk holds sends back, and a worker must still be able to read its settings.
    private final Semaphore sends = new Semaphore(FOR_SENDS, true);
    private final Semaphore others = new Semaphore(8, true);

    /** Returns false if the call has not got its turn in time. */
    boolean acquire(final String command, final Duration wait) {
        try {
            return OF_WORKERS.contains(command) || of(command).tryAcquire(wait.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Errors.causedBy(Errors.interrupted(), e);
        }
    }

    void release(final String command) {
        if (!OF_WORKERS.contains(command)) {
            of(command).release();
        }
    }

    private Semaphore of(final String command) {
        return command.equals("XADD") ? sends : others;
    }
}
