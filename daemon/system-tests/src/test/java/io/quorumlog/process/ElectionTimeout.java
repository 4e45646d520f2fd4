package io.quorumlog.process;

/** Values of {@code election-timeout-ms} that tests share. */
final class ElectionTimeout {
    /**
     * For tests that need a stable leader: it outlasts the stalls of a busy machine. It does not slow down the start of
     * three or more members, a transfer, or the failover after a kill. It does slow down the start of a single node, and
     * the failover after a pause.
     */
    static final int STABLE_MS = 4_000;

    private ElectionTimeout() {}
}
