package io.quorumlog.jobs;

/**
 * Wraps the sending and the running of a client's jobs, for example to pass on a trace. The first of a list is the outermost. Each
 * method must call {@code next} once, in the same thread, or throw. Several threads call the methods at once.
 */
public interface Middleware {
    /** The remaining middleware, and then the handler. */
    @FunctionalInterface
    interface Next {
        /** Runs them, and throws what they throw. */
        void run() throws Exception;
    }

    /**
     * Is called once for each job, in the sender's thread, and may change its fields. For a single job, {@code next} sends it, and the
     * sender gets its error even if this method catches that. For {@link JobQueue#sendAll} and follow-ups, {@code next} only validates
     * the job, which is sent later.
     *
     * <p>{@link JobQueue#repeat} skips this method, because all runs of a recurring job would share what it adds.
     */
    default void send(final OutgoingJob job, final Runnable next) {
        next.run();
    }

    /** Is called for each attempt. If {@code next} throws, the attempt ends with that error, unless this method throws another one. */
    default void run(final Job job, final Next next) throws Exception {
        next.run();
    }
}
