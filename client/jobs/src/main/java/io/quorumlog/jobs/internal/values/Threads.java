package io.quorumlog.jobs.internal.values;

import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Provides a client's background threads. */
public final class Threads {
    private Threads() {}

    /** Returns a thread that has yet to be started. */
    public static Thread create(final String name, final boolean isDaemon, final Runnable task) {
        final Thread thread = new Thread(task, "quorumlog-" + name);
        thread.setDaemon(isDaemon);
        return thread;
    }

    /** Its threads end after an idle second, so it needs no closing. */
    public static Executor onDemand(final String name) {
        return new ThreadPoolExecutor(0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
            final Thread thread = new Thread(null, task, "quorumlog-" + name, 0, /* inheritThreadLocals= */ false);
            thread.setDaemon(true);
            return thread;
        });
    }
}
