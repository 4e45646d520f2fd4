package io.quorumlog.bench.jobs;

import java.util.Locale;

/** What the producers and workers do. */
enum Scenario {
    ONE,
    /** A worker sends its acknowledgment together with its next read. */
    PIPELINED,
    TEN,
    /** One worker of the job library runs as many jobs at once as the other rows have workers. */
    LIBRARY,
    LATENCY,
    /** The clients are connected to the leader when it is killed. */
    KILL,
    /** The clients stay on a follower while the leader is killed. */
    FOLLOWER,
    LIBRARY_KILL;

    boolean usesLibrary() {
        return this == LIBRARY || this == LIBRARY_KILL;
    }

    /** Whether clients lose their connections, and repeat their jobs. */
    boolean disconnects() {
        return this == KILL || this == LIBRARY_KILL;
    }

    int jobsPerRead() {
        return this == TEN ? 10 : 1;
    }

    boolean killsLeader() {
        return disconnects() || this == FOLLOWER;
    }

    /** Whether jobs arrive at a fixed rate. Otherwise the workers always have a backlog. */
    boolean isPaced() {
        return this == LATENCY || killsLeader();
    }

    String option() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
