package io.quorumlog.client;

import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.ServerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Asks a node for the members every second, on its own thread and connection. New connections alone are not enough: a
 * client may be idle, or stay with one node until that is the last known member to be removed. Thread-safe.
 *
 * <p>It runs while the client or one of its tails is open. Its failures reach no caller.
 */
final class MemberRefresh {
    /** A client connects on first use, or after this time. */
    static final Duration UNUSED = Duration.ofSeconds(30);

    private static final long PERIOD_MS = 1_000;
    private static final long LONGEST_PAUSE_MS = 8_000; // while no node is of use; each attempt is a login at all
    private static final long ATTEMPT_NS = TimeUnit.SECONDS.toNanos(2);

    private final LeaderFinder finder;
    private final Cluster cluster;
    private final long connectsAtNs;
    private int users;
    private Thread thread; // null without users

    MemberRefresh(LeaderFinder finder, Duration unused) {
        this.finder = finder;
        this.cluster = finder.cluster();
        this.connectsAtNs = System.nanoTime() + unused.toNanos();
    }

    synchronized void retain() {
        if (users++ == 0) {
            thread = new Thread(this::run, "quorumlog-members");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** To be called once for each {@link #retain}. */
    synchronized void release() {
        if (--users == 0) {
            thread.interrupt();
            thread = null;
        }
    }

    private void run() {
        NodeConnection connection = null;
        try {
            long pauseMs = PERIOD_MS;
            while (true) {
                Thread.sleep(pauseMs);
                if (cluster.knowsMembers() || !cluster.hasConnected() && connectsAtNs - System.nanoTime() <= 0) {
                    connection = ask(connection);
                    pauseMs = connection != null ? PERIOD_MS : Math.min(2 * pauseMs, LONGEST_PAUSE_MS);
                }
            }
        } catch (InterruptedException | HistoryChangedException e) {
            // The client is closed, or has stopped.
        } finally {
            if (connection != null) {
                connection.close();
            }
        }
    }

    /** Returns the connection to use next time, or null. No failure may end the thread, because nothing restarts it. */
    private NodeConnection ask(NodeConnection previous) throws InterruptedException {
        try {
            return previous != null && askAgain(previous) ? previous : askAny();
        } catch (HistoryChangedException e) {
            throw e;
        } catch (RuntimeException | Error e) {
            if (previous != null) {
                previous.close();
            }
            Failures.log("asking for the cluster's members failed unexpectedly, and will be retried", e);
            return null;
        }
    }

    /** Closes the connection unless it is worth keeping. */
    private boolean askAgain(NodeConnection connection) {
        try {
            finder.greet(connection, System.nanoTime() + ATTEMPT_NS);
            return keepIfInformed(connection);
        } catch (IOException e) {
            connection.close();
            return false;
        }
    }

    /** A connection that is worth keeping, or null. */
    private NodeConnection askAny() throws InterruptedException {
        for (ServerAddress address : cluster.candidates(true)) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            try {
                NodeConnection connection = finder.connect(address, System.nanoTime() + ATTEMPT_NS);
                if (keepIfInformed(connection)) {
                    return connection;
                }
            } catch (IOException e) {
                // The next one may answer.
            }
        }
        return null;
    }

    /** A learner, or a node without a leader, may not hear of the next change. */
    private boolean keepIfInformed(NodeConnection connection) {
        boolean isInformed = cluster.isVoter(connection.address())
                && !connection.status().getOrDefault("leader_address", "").isEmpty();
        if (!isInformed) {
            connection.close();
        }
        return isInformed;
    }
}
