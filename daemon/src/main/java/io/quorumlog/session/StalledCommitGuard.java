package io.quorumlog.session;

import io.quorumlog.connection.Consensus;
import io.quorumlog.connection.NodeContext;
import io.quorumlog.connection.Ports;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Ends the requests on a leader that has committed nothing for ten election timeouts while a follower refuses its entries for
 * lack of space. Such a follower still answers heartbeats, so the leader stays in office. It must, because only a leader that
 * has committed in its term can readmit a blank member.
 */
@NullMarked
final class StalledCommitGuard {
    private static final int TICKS = NodeContext.FAILOVER_TIMEOUTS;

    private final Ports ports;
    private long commitIndex;
    private long tickNs = Long.MAX_VALUE;

    /** A pause of this process is only one tick. */
    private int ticks;

    StalledCommitGuard(final Ports ports) {
        this.ports = ports;
    }

    void onIteration(final Collection<ClientSession> sessions) {
        final Consensus consensus = ports.consensus();
        if (ports.log().commitIndex() != commitIndex || !consensus.awaitsFullFollower()) {
            commitIndex = ports.log().commitIndex();
            tickNs = Long.MAX_VALUE;
            ticks = 0;
        } else if (tickNs == Long.MAX_VALUE || consensus.nowNs() >= tickNs) {
            tickNs = consensus.nowNs() + consensus.electionTimeoutNs();
            if (ticks < TICKS) {
                ticks++;
            } else {
                endRequests(
                        sessions.stream().filter(ClientSession::awaitsConsensus).toList());
            }
        }
    }

    private void endRequests(final List<ClientSession> sessions) {
        sessions.forEach(session -> session.context().closing().kill());
        if (!sessions.isEmpty()) {
            ports.admin()
                    .onClientWarning("nothing has been committed for " + TICKS
                            + " election timeouts, and a follower's disk is full, so the requests of " + sessions.size()
                            + " connections were ended; free some space on that disk");
        }
    }

    long deadlineNs() {
        return tickNs;
    }
}
