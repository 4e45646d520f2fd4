package io.quorumlog.client;

import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.CallTime;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.RefusedException;
import io.quorumlog.client.internal.ServerAddress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections, and tells the {@link Cluster} what their nodes say. The kernel accepts connections even for a stopped process, so each
 * one starts with a handshake, in which the node answers STATUS. Thread-safe.
 */
@NullMarked
final class LeaderFinder {
    private final Cluster cluster;
    private final Access access;
    private final LeaderWatch watch;

    LeaderFinder(final Cluster cluster, final Access access) {
        this.cluster = cluster;
        this.access = access;
        watch = new LeaderWatch(cluster, this);
    }

    Cluster cluster() {
        return cluster;
    }

    LeaderWatch watch() {
        return watch;
    }

    /** Returns a new connection to the leader. It throws like {@link NodeSearch#serve}. */
    NodeConnection connectToLeader(final CallTime time) {
        return new NodeSearch(this, ConnectionPool.NONE, CallKind.CHANGE, time).connect();
    }

    /** Connects for a search, which leaves a silent address as soon as a node at another one leads. */
    NodeConnection connectInSearch(final ServerAddress address, final long deadlineNs) throws IOException {
        return connect(address, deadlineNs, watch.ofHandshake());
    }

    /**
     * Connects to a node of the cluster.
     *
     * @throws IOException if none answers there by the deadline. The message follows the address.
     * @throws HistoryChangedException if the cluster was re-created from a survivor
     */
    NodeConnection connect(final ServerAddress address, final long deadlineNs) throws IOException {
        return connect(address, deadlineNs, null);
    }

    private NodeConnection connect(
            final ServerAddress address, final long deadlineNs, final NodeConnection.@Nullable Watch guard)
            throws IOException {
        cluster.survivor().check();
        final long startNs = System.nanoTime();
        NodeConnection connection = null;
        try {
            connection = NodeConnection.open(address, access, deadlineNs, guard);
            greet(connection, deadlineNs);
            cluster.onHandshake(address, System.nanoTime() - startNs, true);
            return connection;
        } catch (IOException | RuntimeException e) {
            if (connection != null) {
                connection.close();
            }
            final boolean hasAnswered =
                    connection != null && !connection.status().isEmpty();
            if (e instanceof IOException && !hasAnswered && !(e instanceof LeaderWatch.Superseded)) {
                cluster.onNoAnswer(address);
            }
            cluster.onHandshake(address, System.nanoTime() - startNs, hasAnswered);
            cluster.onUnusable(address);
            throw e;
        }
    }

    /** Asks for STATUS, and learns from it. It throws like {@link #connect(ServerAddress, long)}. */
    void greet(final NodeConnection connection, final long deadlineNs) throws IOException {
        connection.greet(deadlineNs);
        cluster.learn(connection.address(), connection.status());
    }

    /** Returns the message of a refusal that may end a search, or null. A refusal ends a worker, so it must not come from half-written files. */
    @Nullable
    String refusal(final ServerAddress address, final IOException e) {
        final boolean isOfTls = e.getCause() instanceof SSLException;
        if (!(e instanceof RefusedException) || (isOfTls && access.isRenewingTls())) {
            return null;
        }
        final String message = inWords(e);
        return address + " " + message + (isOfTls && message.contains("certificate") ? access.describeTlsFiles() : "");
    }

    /** Returns what has happened, in words that follow an address. */
    static String inWords(final IOException e) {
        final String message = e.getMessage();
        if (message == null) {
            return e.getClass().getSimpleName();
        }
        return e instanceof InterruptedIOException || e instanceof RefusedException
                ? message
                : message.toLowerCase(Locale.ROOT);
    }

    /** An interrupted wait is the caller's wish to stop, and not the node's fault. */
    static void checkInterrupt() {
        if (Thread.currentThread().isInterrupted()) {
            throw new UnavailableException("interrupted");
        }
    }

    /**
     * Sleeps, but not beyond the deadline.
     *
     * @throws UnavailableException if the thread is interrupted. Its interrupt status stays set.
     */
    static void pause(final long pauseNs, final long deadlineNs) {
        try {
            TimeUnit.NANOSECONDS.sleep(Math.min(pauseNs, deadlineNs - System.nanoTime()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted");
        }
    }
}
