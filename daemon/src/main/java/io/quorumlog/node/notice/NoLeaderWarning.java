package io.quorumlog.node.notice;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns while a blank member that may neither vote nor campaign has no leader. Such a member causes no events, so a
 * thread checks until the blank state ends.
 */
final class NoLeaderWarning {
    static final String ADVICE = "if no leader can be elected, recreate the cluster from one data directory with"
            + " --survivor, which is also how a cluster whose members have changed is restored from backup";

    private static final Logger LOG = LoggerFactory.getLogger(NoLeaderWarning.class);
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(2);
    /** An ordinary election is over by the second check. */
    private static final int FIRST_CHECK = 2;

    private static final int CHECKS_PER_WARNING = 30;

    private volatile boolean hasLeader;
    private volatile boolean isOver;
    private long leaderlessChecks; // only the checking thread

    void start() {
        final Thread thread = new Thread(this::run, "no-leader-warning");
        thread.setDaemon(true);
        thread.start();
    }

    void onLeader(final boolean isKnown) {
        hasLeader = isKnown;
    }

    void stop() {
        isOver = true;
    }

    private void run() {
        while (!isOver) {
            LockSupport.parkNanos(PAUSE_NS);
            check();
        }
    }

    void check() {
        leaderlessChecks = hasLeader || isOver ? 0 : leaderlessChecks + 1;
        if (leaderlessChecks % CHECKS_PER_WARNING == FIRST_CHECK) {
            LOG.warn(
                    "blank=yes leader=0 reason=\"once members have changed, or with join=true, a blank member does not"
                            + " vote until a leader has brought it up to date\"; {}",
                    ADVICE);
        }
    }
}
