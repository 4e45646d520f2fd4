package io.quorumlog.client;

import org.jspecify.annotations.NullMarked;

/**
 * A daemon thread that completes futures, and so runs the application's callbacks. It must not wait for a {@link GuardedFuture} of its own
 * owner, because nobody else would complete that. It may wait for those of other owners, such as another client.
 */
@NullMarked
final class LibraryThread extends Thread {
    /** The owner of the threads and futures of all replicas and elections, which are created without one. */
    static final Object SHARED_OWNER = new Object();

    private final Object owner;

    LibraryThread(final String name, final Runnable work) {
        this(name, SHARED_OWNER, work);
    }

    /** Creates a thread that is not started yet. Owners are compared with {@code equals}. */
    LibraryThread(final String name, final Object owner, final Runnable work) {
        super(work, name);
        this.owner = owner;
        setDaemon(true);
    }

    static boolean isCurrent(final Object owner) {
        return currentThread() instanceof LibraryThread thread && thread.owner.equals(owner);
    }

    /** Throws an {@link IllegalStateException} if the current thread belongs to this owner. */
    static void checkMayWaitFor(final Object owner) {
        if (isCurrent(owner)) {
            throw new IllegalStateException(
                    "a callback on the thread " + currentThread().getName()
                            + " must not wait for a result that depends on this thread: chain the work with thenCompose,"
                            + " or move it to another thread, for example with thenRunAsync");
        }
    }
}
