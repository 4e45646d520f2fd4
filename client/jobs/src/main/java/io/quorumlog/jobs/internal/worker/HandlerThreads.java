package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.internal.values.WatchedThread;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Tracks the process's threads that run handlers and listeners, because closing must not wait for a thread that waits for it. */
public final class HandlerThreads {
    private static final ThreadLocal<Boolean> IS_HANDLER_THREAD = ThreadLocal.withInitial(() -> false);

    /** These must not wait for each other. */
    private static final Set<@Nullable Thread> CLOSING = Collections.synchronizedSet(new HashSet<>());

    private HandlerThreads() {}

    /** Returns a daemon thread for handlers or listeners, which has yet to be started. */
    static Thread create(final Runnable task) {
        final Runnable marked = () -> {
            markCurrent();
            task.run();
        };
        final Thread thread = new WatchedThread(marked, "quorumlog-job");
        thread.setDaemon(true);
        return thread;
    }

    static void markCurrent() {
        IS_HANDLER_THREAD.set(true);
    }

    public static boolean isInHandler() {
        return IS_HANDLER_THREAD.get();
    }

    /** Counts the current thread as closing a worker while it runs this wait. */
    public static void whileClosing(final Runnable wait) {
        CLOSING.add(Thread.currentThread());
        try {
            wait.run();
        } finally {
            CLOSING.remove(Thread.currentThread());
        }
    }

    /** Returns false for a thread that may itself wait for a closing handler. */
    static boolean canBeAwaited(final @Nullable Thread thread) {
        return !CLOSING.contains(thread) && !isExiting(thread);
    }

    /** System.exit waits for the shutdown hooks, which must not wait for its caller. */
    static boolean isExiting(final @Nullable Thread thread) {
        return thread != null
                && Arrays.stream(thread.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown"));
    }
}
