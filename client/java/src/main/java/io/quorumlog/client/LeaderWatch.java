package io.quorumlog.client;

import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.ServerAddress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Asks the other members for the leader while a reply or a handshake is overdue, once for all calls. Each address has its own thread, because it may be
 * silent too. Thread-safe.
 */
@NullMarked
final class LeaderWatch {
    static final long OVERDUE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** A blocking request is overdue this long after its BLOCK time. */
    private static final long AFTER_BLOCK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A former leader has this long to report its successor's term. */
    private static final long LAST_CHANCE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long INTERVAL_MS = 25;

    /** A call that waits says so at least this often. */
    private static final long NEED_MS = 50;

    private static final long PAUSE_AFTER_FAILURE_MS = 500;
    private static final long ATTEMPT_NS = TimeUnit.SECONDS.toNanos(3);

    /** A connection stays open for this long, so that a leader that is often slow does not cause a handshake each time. */
    private static final long LINGER_MS = 10_000;

    /** Ends the wait for a node because another one leads. */
    static final class Superseded extends InterruptedIOException {
        private static final long serialVersionUID = 1L;

        private Superseded(final String message) {
            super(message);
        }
    }

    private final Cluster cluster;
    private final LeaderFinder finder;

    /** For each address with a thread, when a call last needed its answer. */
    private final Map<ServerAddress, Long> neededNs = new HashMap<>();

    private volatile boolean isClosed;

    LeaderWatch(final Cluster cluster, final LeaderFinder finder) {
        this.cluster = cluster;
        this.finder = finder;
    }

    static Superseded deposed() {
        return new Superseded("is no longer the leader");
    }

    /** Makes the next request fail once it is overdue, and another node leads in a higher term. */
    void guard(final NodeConnection connection, final long blockNs) {
        guard(connection, blockNs, overdue -> {
            if (isDeposed(overdue)) {
                throw deposed();
            }
        });
    }

    /** Does the same for a change that cannot be repeated. It waits for a former leader that is still in touch, as after a transfer. */
    void guardChange(final NodeConnection connection, final long blockNs) {
        final AtomicReference<@Nullable Long> deposedNs = new AtomicReference<>();
        guard(connection, blockNs, overdue -> {
            need(overdue.address());
            if (!isDeposed(overdue) || cluster.hasReportedNewestTerm(overdue.status())) {
                return;
            }
            final Long sinceNs = deposedNs.compareAndExchange(null, System.nanoTime());
            if (sinceNs != null && System.nanoTime() - sinceNs >= LAST_CHANCE_NS) {
                throw deposed();
            }
        });
    }

    private static void guard(
            final NodeConnection connection, final long blockNs, final NodeConnection.OverdueCheck check) {
        connection.watch(new NodeConnection.Watch(Math.max(OVERDUE_NS, blockNs + AFTER_BLOCK_NS), check));
    }

    /** Makes a handshake that starts now fail once it is overdue, and another node says that it leads. */
    NodeConnection.Watch ofHandshake() {
        final long startNs = System.nanoTime();
        return new NodeConnection.Watch(OVERDUE_NS, overdue -> {
            if (cluster.leaveForLeader(overdue.address(), startNs)) {
                throw new Superseded("does not answer, and another node leads");
            }
            askOthers(overdue);
        });
    }

    /**
     * Returns whether another node is known to lead in a higher term. It does not wait, and the members are asked only as long as
     * it is called at least every {@value #NEED_MS} ms.
     */
    boolean isDeposed(final NodeConnection connection) {
        if (cluster.leaveIfDeposed(connection.address(), connection.status())) {
            return true;
        }
        askOthers(connection);
        return false;
    }

    private void askOthers(final NodeConnection connection) {
        cluster.othersThan(connection.address(), connection.status()).forEach(this::need);
    }

    private synchronized void need(final ServerAddress address) {
        if (neededNs.put(address, System.nanoTime()) == null) {
            final Thread thread = new Thread(() -> run(address), "quorumlog-leader-watch");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private synchronized boolean wasNeededWithin(final ServerAddress address, final long spanMs) {
        final Long timeNs = neededNs.get(address);
        return timeNs != null && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - timeNs) <= spanMs;
    }

    private void run(final ServerAddress address) {
        try {
            askWhileNeeded(address);
        } catch (InterruptedException e) {
            // The next call that needs an answer starts another thread.
        } finally {
            synchronized (this) {
                neededNs.remove(address);
            }
        }
    }

    private void askWhileNeeded(final ServerAddress address) throws InterruptedException {
        try (NodeConnection connection = finder.connect(address, System.nanoTime() + ATTEMPT_NS)) {
            while (wasNeededWithin(address, isClosed ? NEED_MS : LINGER_MS)) {
                Thread.sleep(INTERVAL_MS);
                if (wasNeededWithin(address, NEED_MS)) {
                    finder.greet(connection, System.nanoTime() + ATTEMPT_NS);
                }
            }
        } catch (IOException e) {
            Thread.sleep(PAUSE_AFTER_FAILURE_MS);
        } catch (HistoryChangedException e) {
            // The client has stopped, and each of its calls says so.
        } catch (RuntimeException | Error e) {
            Failures.log("asking " + address + " for the leader failed unexpectedly, and will be retried", e);
            Thread.sleep(PAUSE_AFTER_FAILURE_MS);
        }
    }

    /** Keeps no idle connections from now on. The watch still works, because a tail outlives its client. */
    void close() {
        isClosed = true;
    }
}
