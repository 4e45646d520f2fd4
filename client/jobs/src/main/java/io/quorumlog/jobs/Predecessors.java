package io.quorumlog.jobs;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/** Decides whether a replacement or a cancellation also reaches the key's jobs that wait for a retry. Thread-safe. */
final class Predecessors {
    interface Request<T> {
        T send(boolean reachesThem);
    }

    private final Link link;
    private final FeatureLevel level;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    Predecessors(final Link link, final FeatureLevel level) {
        this.link = link;
        this.level = level;
    }

    /** Sends a request with the options of level 12 if the cluster has them. If the known level proves too high, it may be repeated. */
    <T> T reach(final Request<T> request, final Predicate<JobsException> mayRepeat) {
        if (link.retry(level::has12)) {
            try {
                return request.send(true);
            } catch (JobsException e) {
                if (e.kind() != JobsException.Kind.OTHER || !isLevelLower() || !mayRepeat.test(e)) {
                    throw e;
                }
            }
        }
        final T result = request.send(false);
        warnOnce();
        return result;
    }

    /** For a caller that repeats its own requests. It asks the cluster whenever the known level is lower. */
    boolean areReachableNow() {
        final boolean hasLevel = level.has12Now();
        if (!hasLevel) {
            warnOnce();
        }
        return hasLevel;
    }

    private void warnOnce() {
        if (!hasWarned.getAndSet(true)) {
            Log.warn("below feature level " + FeatureLevel.LEVEL_0_10 + ", replace and cancel miss a key's earlier job"
                    + " that waits for its retry, so that job still runs; " + FeatureLevel.upgradeTo12());
        }
    }

    private boolean isLevelLower() {
        level.doubt();
        try {
            return !level.has12();
        } catch (JobsException e) {
            // The request's own error is the one to report.
            return false;
        }
    }
}
