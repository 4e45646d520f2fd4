package io.quorumlog.bench.jobs;

import java.util.Locale;

/** What the producers and workers do. */
enum Scenario {
    ONE,
    /** A worker sends its acknowledgment together with its next read. */
    PIPELINED,
    TEN,
    LATENCY,
    /** The clients are connected to the leader when it is killed. */
    KILL,
    /** The clients stay on a follower while the leader is killed. */
    FOLLOWER;

    int jobsPerRead() {
        return this == TEN ? 10 : 1;
    }

    boolean killsLeader() {
        return this == KILL || this == FOLLOWER;
    }

    /** Whether jobs arrive at a fixed rate. Otherwise the workers always have a backlog. */
    boolean isPaced() {
        return this == LATENCY || killsLeader();
    }

    String option() {
        return name().toLowerCase(Locale.ROOT);
    }
}
