package io.quorumlog.session;

import io.quorumlog.connection.Consensus;
import io.quorumlog.connection.NodeContext;
import io.quorumlog.connection.Ports;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Ends the requests on a leader that has committed nothing for ten election timeouts, because its majority needs a follower that is
 * catching up, has a full disk, or does not allow the new feature level. Such a follower answers heartbeats, so the leader stays in
 * office. It must, because only a leader can bring that follower up to date.
 */
@NullMarked
final class StalledCommitGuard {
    private static final int TICKS = NodeContext.FAILOVER_TIMEOUTS;

    private final Ports ports;
    private long commitIndex;
    private long tickNs = Long.MAX_VALUE;

    /** A pause of this process is only one tick. */
    private int ticks;

    private boolean isStalled;

    StalledCommitGuard(final Ports ports) {
        this.ports = ports;
    }

    void onIteration(final Collection<ClientSession> sessions) {
        final Consensus consensus = ports.consensus();
        final long committed = ports.log().commitIndex();
        if (committed != commitIndex || committed >= ports.log().lastIndex() || !consensus.isLeader()) {
            commitIndex = committed;
            tickNs = Long.MAX_VALUE;
            ticks = 0;
            isStalled = false;
        } else if (tickNs == Long.MAX_VALUE || consensus.nowNs() >= tickNs) {
            tickNs = consensus.nowNs() + consensus.electionTimeoutNs();
            if (ticks < TICKS) {
                ticks++;
            } else {
                endRequests(sessions, consensus);
            }
        }
    }

    private void endRequests(final Collection<ClientSession> sessions, final Consensus consensus) {
        // Without an obstacle, the leader is about to step down, or a large entry is crossing a slow link.
        final String obstacle = consensus.commitObstacle();
        if (obstacle == null) {
            return;
        }
        isStalled = true;
        // Otherwise each retry would add another copy of its write to the log.
        consensus.pauseAppendsUntilCommit();
        final long overdueNs = consensus.nowNs() - TICKS * consensus.electionTimeoutNs();
        final List<ClientSession> overdue = sessions.stream()
                .filter(session -> session.awaitsConsensus(overdueNs))
                .toList();
        overdue.forEach(session -> session.context().closing().kill());
        if (!overdue.isEmpty()) {
            ports.admin()
                    .onClientWarning(
                            "nothing has been committed for " + TICKS + " election timeouts, so the requests of "
                                    + overdue.size() + " connections were ended; " + obstacle);
        }
    }

    boolean isStalled() {
        return isStalled;
    }

    long deadlineNs() {
        return tickNs;
    }
}
