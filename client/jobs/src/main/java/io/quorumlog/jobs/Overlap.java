package io.quorumlog.jobs;

/** What a recurring job does if its next run is due before the previous one has finished. */
public enum Overlap {
    /** Every run is added, so runs pile up while no worker takes them. */
    ALLOW,
    /** A run is skipped while no worker has received the previous one. This is the default. */
    SKIP_IF_WAITING,
    /** A run is also skipped while the previous one runs, or waits for a retry. */
    SKIP_IF_UNFINISHED
}
