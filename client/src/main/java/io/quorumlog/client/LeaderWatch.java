package io.quorumlog.client;

import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.ServerAddress;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Asks the other members for the leader while a reply is overdue, once for all calls. Each address has its own thread, because it may be
 * silent too. Thread-safe.
 */
@NullMarked
final class LeaderWatch {
    static final long OVERDUE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long INTERVAL_MS = 50;
    private static final long PAUSE_AFTER_FAILURE_MS = 500;
    private static final long ATTEMPT_NS = TimeUnit.SECONDS.toNanos(3);

    /** A connection stays open for this long, so that a leader that is often slow does not cause a handshake each time. */
    private static final long LINGER_MS = 10_000;

    private final LeaderFinder finder;

    /** For each address with a thread, when a call last needed its answer. */
    private final Map<ServerAddress, Long> neededNs = new HashMap<>();

    private volatile boolean isClosed;

    LeaderWatch(final LeaderFinder finder) {
        this.finder = finder;
    }

    /** Makes the next request fail once it is overdue, and another node leads in a higher term. */
    void guard(final NodeConnection connection, final long blockNs) {
        connection.watch(System.nanoTime() + blockNs + OVERDUE_NS, this::onOverdue);
    }

    private void onOverdue(final NodeConnection connection) throws IOException {
        if (isDeposed(connection)) {
            throw new IOException("is no longer the leader");
        }
    }

    /**
     * Returns whether another node is known to lead in a higher term. It does not wait, and the members are asked only as long as
     * it is called at least every {@value #INTERVAL_MS} ms.
     */
    boolean isDeposed(final NodeConnection connection) {
        if (finder.leaveIfDeposed(connection)) {
            return true;
        }
        finder.othersThan(connection).forEach(this::need);
        return false;
    }

    private synchronized void need(final ServerAddress address) {
        if (!isClosed && neededNs.put(address, System.nanoTime()) == null) {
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
            while (!isClosed && wasNeededWithin(address, LINGER_MS)) {
                Thread.sleep(INTERVAL_MS);
                if (wasNeededWithin(address, INTERVAL_MS)) {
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

    void close() {
        isClosed = true;
    }
}
