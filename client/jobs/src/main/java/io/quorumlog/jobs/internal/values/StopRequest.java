package io.quorumlog.jobs.internal.values;

import io.quorumlog.jobs.CancelReason;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobHandler;
import org.jspecify.annotations.Nullable;

/** Tells one run's handler to stop, and remembers whether it has noticed that. Thread-safe. */
public final class StopRequest {
    /** Stands in for the return of a handler that has stopped early. */
    public static final class StoppedEarly extends InterruptedException {
        private static final long serialVersionUID = 1;

        private StoppedEarly(final Job job) {
            super("the handler of " + job + " has noticed its cancellation, and returned");
        }
    }

    private volatile @Nullable CancelReason reason;
    private volatile boolean isNoticed;
    private boolean hasInterrupted;

    /** The library reads this, because it does not count as noticing. */
    public @Nullable CancelReason reason() {
        return reason;
    }

    public @Nullable CancelReason notice() {
        final CancelReason seen = reason;
        if (seen != null) {
            isNoticed = true;
        }
        return seen;
    }

    /** The lock keeps a handler that returns just before the interrupt from seeming to have consumed it. */
    public synchronized void make(final CancelReason cause, final @Nullable Thread thread) {
        reason = cause;
        if (thread != null) {
            hasInterrupted = true;
            thread.interrupt();
        }
    }

    /** Calls a handler, and throws if it returns although it has noticed this request. */
    void call(final JobHandler handler, final Job job) throws Exception {
        WatchedThread.watch(this, () -> handler.handle(job));
        synchronized (this) {
            if (isNoticed || (hasInterrupted && !Thread.currentThread().isInterrupted())) {
                throw new StoppedEarly(job);
            }
        }
    }
}
