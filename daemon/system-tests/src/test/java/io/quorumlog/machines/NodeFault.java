package io.quorumlog.machines;

import static org.awaitility.Awaitility.await;

import io.quorumlog.process.NetworkCluster;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.process.TestClock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

/** A fault of the nodes, during which the cluster becomes available again. */
enum NodeFault {
    KILL_LEADER,
    RESTART_ALL,
    PAUSE_LEADER,
    /** The replicas still reach the old leader, which at first believes that it leads. */
    CUT_OFF_LEADER,
    LEADERS_CLOCK_AHEAD,
    LEADERS_CLOCK_BEHIND,
    /** The other members overrule one wrong clock, so only a jump of all clocks reaches IDs and tokens. */
    ALL_CLOCKS_AHEAD,
    ALL_CLOCKS_BEHIND;

    private static final long HOUR_S = 3_600;
    private static final long CLOCK_TOLERANCE_S = 60;

    /** Returns the action that ends the fault. */
    Runnable inject(NetworkCluster cluster) {
        int leader = cluster.awaitLeader();
        return switch (this) {
            case KILL_LEADER -> {
                cluster.kill(leader);
                yield () -> cluster.start(leader);
            }
            case RESTART_ALL -> {
                cluster.killAll();
                members(cluster).forEach(cluster::start);
                yield () -> {};
            }
            case PAUSE_LEADER -> {
                cluster.pause(leader);
                yield () -> cluster.resume(leader);
            }
            case CUT_OFF_LEADER -> {
                members(cluster)
                        .filter(id -> id != leader)
                        .forEach(id -> cluster.network().cut(leader, id));
                yield cluster.network()::heal;
            }
            case LEADERS_CLOCK_AHEAD -> moveClock(cluster, leader, HOUR_S);
            case LEADERS_CLOCK_BEHIND -> moveClock(cluster, leader, -HOUR_S);
            case ALL_CLOCKS_AHEAD -> moveAllClocks(cluster, HOUR_S);
            case ALL_CLOCKS_BEHIND -> moveAllClocks(cluster, -HOUR_S);
        };
    }

    /** No command shows an overruled clock, and the node's warnings about it are rate-limited, so this waits for time. */
    private static Runnable moveClock(ProcessCluster cluster, int id, long seconds) {
        cluster.clock(id).jump(seconds);
        await().pollDelay(Duration.ofNanos(TestClock.SEEN_WITHIN_NS))
                .atMost(ProcessCluster.PATIENCE)
                .until(() -> true);
        return () -> setAllClocks(cluster, 0);
    }

    private static Runnable moveAllClocks(ProcessCluster cluster, long seconds) {
        setAllClocks(cluster, seconds);
        return () -> setAllClocks(cluster, 0);
    }

    private static void setAllClocks(ProcessCluster cluster, long seconds) {
        members(cluster).forEach(id -> cluster.clock(id).jump(seconds));
        ProcessCluster.untilTrue(
                "all nodes to be " + seconds + " s ahead",
                () -> members(cluster).allMatch(id -> isAheadBy(cluster, id, seconds)));
    }

    private static boolean isAheadBy(ProcessCluster cluster, int id, long seconds) {
        try (RespClient client = cluster.client(id)) {
            long nodeS = Long.parseLong((String) ((List<?>) client.call("TIME")).get(0));
            return Math.abs(nodeS - Instant.now().getEpochSecond() - seconds) < CLOCK_TOLERANCE_S;
        }
    }

    private static IntStream members(ProcessCluster cluster) {
        return IntStream.rangeClosed(1, cluster.size());
    }
}
