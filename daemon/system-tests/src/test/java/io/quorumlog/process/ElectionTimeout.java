package io.quorumlog.process;

/** Values of {@code election-timeout-ms} that tests share. */
final class ElectionTimeout {
    /**
     * The default of {@link ProcessCluster}: it outlasts the stalls of a busy machine. It does not slow down the start of
     * all members, a transfer, or the failover after a kill. It does slow down the failover after a pause, a start with a
     * member missing, and every reply that waits for a majority in vain.
     */
    static final int STABLE_MS = 4_000;

    /** The production default. */
    static final int SHORT_MS = 300;

    private ElectionTimeout() {}
}
