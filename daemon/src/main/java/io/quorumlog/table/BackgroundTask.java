package io.quorumlog.table;

/** A job that runs on the event loop between requests, a bounded slice per iteration. */
public interface BackgroundTask {
    /** Takes the next step, if one is due. No batch may be open. */
    void onIteration(long nowNs);

    /** When the next iteration must start at the latest. By default, heartbeats wake the loop often enough. */
    default long deadlineNs(final long nowNs) {
        return isBusy() ? nowNs : Long.MAX_VALUE;
    }

    /** Whether it could take another step at once. */
    default boolean isBusy() {
        return false;
    }
}
