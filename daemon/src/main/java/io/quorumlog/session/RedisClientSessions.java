package io.quorumlog.session;

import io.quorumlog.connection.Ports;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The sessions of Redis libraries. A library takes {@code NOTLEADER} for an error like any other and keeps using the
 * connection. So it would be refused for ever once this node has ceased to lead. Only a closed connection makes it look
 * for the leader.
 *
 * <p>The connections are closed when there is a new leader to be found, or when the election has taken too long: this
 * node may be cut off from the other members, but not from its clients. A connection that is made soon afterwards is
 * closed when it is refused, because a member that had not yet heard of the change may have sent the library here.
 */
final class RedisClientSessions {
    /** Longer than the time in which a member may still name the old leader, and a library then connects. */
    private static final long LATE_NS = TimeUnit.SECONDS.toNanos(10);

    private final Ports ports;
    /** In an order that does not depend on addresses in memory. */
    private final Set<ClientSession> all = new LinkedHashSet<>();

    private long closeAtNs = Long.MAX_VALUE;
    private boolean hasClosed;
    private long closedNs;

    RedisClientSessions(final Ports ports) {
        this.ports = ports;
    }

    /**
     * @return whether it comes so soon after the others were closed that it may be here by mistake. It must then be
     *     closed if it is refused.
     */
    boolean add(final ClientSession session) {
        all.add(session);
        return hasClosed && ports.consensus().nowNs() - closedNs < LATE_NS;
    }

    void remove(final ClientSession session) {
        all.remove(session);
    }

    int count() {
        return all.size();
    }

    /** This node has ceased to lead. */
    void onLeadershipLost() {
        closeAtNs = ports.consensus().nowNs() + ports.consensus().uncertainAfterNs();
    }

    /** When {@link #onProgress} must be called at the latest. */
    long deadlineNs() {
        return closeAtNs;
    }

    /** To be called when the leader has changed, and at the deadline. */
    void onProgress() {
        if (closeAtNs == Long.MAX_VALUE) {
            return;
        }
        if (ports.consensus().isLeader()) {
            closeAtNs = Long.MAX_VALUE;
        } else if (ports.consensus().reachableLeaderId() != 0
                || ports.consensus().nowNs() >= closeAtNs) {
            closeAtNs = Long.MAX_VALUE;
            hasClosed = true;
            closedNs = ports.consensus().nowNs();
            // A copy: a connection that is closed at once leaves the set.
            List.copyOf(all).forEach(ClientSession::onLeadershipLost);
        }
    }
}
