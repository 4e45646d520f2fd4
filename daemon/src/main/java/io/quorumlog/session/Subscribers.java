package io.quorumlog.session;

import io.quorumlog.connection.NodeContext;
import io.quorumlog.connection.Ports;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The sessions that want to be told of changes among the members. It also tells whether there was a change, and
 * allocates only then.
 */
final class Subscribers {
    private final NodeContext node;
    private final Ports ports;
    /** In an order that does not depend on addresses in memory. */
    private final Set<ClientSession> all = new LinkedHashSet<>();

    private int seenLeaderId;
    private long seenConnected;
    private int seenVersion;

    Subscribers(final NodeContext node) {
        this.node = node;
        this.ports = node.ports();
    }

    void add(final ClientSession session) {
        all.add(session);
    }

    void remove(final ClientSession session) {
        all.remove(session);
    }

    int count() {
        return all.size();
    }

    /** Whether the leader, the members or their connections have changed since the last call. To be called in each turn. */
    boolean haveMembersChanged() {
        final int leaderId = ports.consensus().reachableLeaderId();
        final long connected = all.isEmpty() ? seenConnected : ports.consensus().connectedMembers();
        final int version = ports.consensus().membersVersion();
        final boolean changed = leaderId != seenLeaderId || connected != seenConnected || version != seenVersion;
        seenLeaderId = leaderId;
        seenConnected = connected;
        seenVersion = version;
        if (changed) {
            node.onLeader(leaderId);
        }
        return changed;
    }

    void publishChanges() {
        // A copy: a connection that can't be written to may be closed.
        List.copyOf(all).forEach(ClientSession::publishChanges);
    }
}
