package io.quorumlog.client;

import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.ServerAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/** Connections that no call uses at the moment. Thread-safe. */
final class ConnectionPool {
    /** It closes each connection that it is given. */
    static final ConnectionPool NONE = new ConnectionPool(0, Duration.ZERO);

    private final int most;
    private final long oldestNs;
    private final Deque<NodeConnection> idle = new ArrayDeque<>();
    private boolean closed;

    ConnectionPool(int most, Duration oldest) {
        this.most = most;
        this.oldestNs = oldest.toNanos();
    }

    /** An idle connection to this node that still seems to work, or null. */
    NodeConnection take(ServerAddress address) {
        while (true) {
            NodeConnection connection = remove(address);
            if (connection == null) {
                return null;
            }
            if (!isTooOld(connection) && connection.isQuiet()) {
                return connection;
            }
            connection.close();
        }
    }

    private boolean isTooOld(NodeConnection connection) {
        return System.nanoTime() - connection.lastHeardNs() >= oldestNs;
    }

    /** Closes the idle connections to a node. */
    void drop(ServerAddress address) {
        for (NodeConnection connection = remove(address); connection != null; connection = remove(address)) {
            connection.close();
        }
    }

    private synchronized NodeConnection remove(ServerAddress address) {
        for (NodeConnection connection : idle) {
            if (connection.address().equals(address)) {
                idle.remove(connection);
                return connection;
            }
        }
        return null;
    }

    /** Takes back a connection that has no request open. */
    void giveBack(NodeConnection connection) {
        NodeConnection surplus = add(connection);
        if (surplus != null) {
            surplus.close();
        }
    }

    private synchronized NodeConnection add(NodeConnection connection) {
        if (closed) {
            return connection;
        }
        idle.addFirst(connection);
        return idle.size() > most || isTooOld(idle.getLast()) ? idle.removeLast() : null;
    }

    synchronized void close() {
        closed = true;
        idle.forEach(NodeConnection::close);
        idle.clear();
    }
}
