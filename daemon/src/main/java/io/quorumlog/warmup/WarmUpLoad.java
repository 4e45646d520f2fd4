package io.quorumlog.warmup;

import java.util.function.IntPredicate;

/**
 * Runs jobs, appends and failovers on clusters in memory.
 *
 * <p>It opens no socket and no file, so the first real load still compiles the packages {@code net} and {@code store}.
 * It does not cover forwarding, TLS, ORDERBY or transactions either.
 */
public final class WarmUpLoad {
    /** Each cluster's log is freed before the next one starts, which bounds the memory. */
    private static final int CLUSTERS = 4;

    private static final int TERMS = 2;
    private static final int TURNS_PER_TERM = 100;

    /** After these jobs, a leader's code no longer runs in the interpreter, which shortens a failover. */
    public static final int ESSENTIAL_JOBS = TERMS * TURNS_PER_TERM * JobLoad.WORKERS;

    /** After these jobs, the optimizing compiler has compiled that code too. */
    public static final int JOBS = CLUSTERS * ESSENTIAL_JOBS;

    private final IntPredicate mayContinue;
    private int jobs;

    WarmUpLoad(final IntPredicate mayContinue) {
        this.mayContinue = mayContinue;
    }

    /**
     * Returns the number of finished jobs, which is {@link #JOBS} unless it was stopped.
     *
     * @param mayContinue gets the number of finished jobs after every few of them, and may wait
     * @throws IllegalStateException after an unexpected reply, with which the wrong code would be compiled
     */
    public static int run(final IntPredicate mayContinue) {
        final WarmUpLoad load = new WarmUpLoad(mayContinue);
        for (int i = 0; i < CLUSTERS; i++) {
            try (MemoryCluster cluster = new MemoryCluster()) {
                if (!load.runOn(cluster)) {
                    break;
                }
            }
        }
        return load.jobs();
    }

    int jobs() {
        return jobs;
    }

    /** Returns false if it was stopped. */
    boolean runOn(final MemoryCluster cluster) {
        cluster.start();
        JobLoad.createQueue(cluster);
        for (int term = 0; term < TERMS; term++) {
            if (term > 0) {
                cluster.failOver();
            }
            if (!runTerm(cluster)) {
                return false;
            }
        }
        return true;
    }

    private boolean runTerm(final MemoryCluster cluster) {
        // No client uses a follower. The compiler would inline forwarding into all requests, which makes them slower
        // for good.
        final MemoryCluster.Member leader = cluster.awaitLeader();
        final JobLoad jobLoad = new JobLoad(cluster, leader);
        final AppendLoad appendLoad = new AppendLoad(cluster, leader);
        for (int turn = 0; turn < TURNS_PER_TERM; turn++) {
            if (!mayContinue.test(jobs)) {
                return false;
            }
            jobs += jobLoad.runTurn(turn);
            appendLoad.runTurn();
        }
        jobLoad.inspectQueue();
        leader.disconnectClients();
        return true;
    }
}
