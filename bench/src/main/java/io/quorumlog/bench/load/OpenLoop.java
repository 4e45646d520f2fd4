package io.quorumlog.bench.load;

import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.bench.load.AppendPipe.RefusedException;
import io.quorumlog.client.internal.Access;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * A load that sends appends at fixed times, without waiting for earlier replies. Appends that are due within 0.1 ms
 * are sent together. Latency counts from the time at which an append was due. So a stall counts for every append that
 * it delays. With a client that waits for each reply, it would count only once.
 *
 * <p>When leadership moves, the load follows. Appends that were in flight then stay unanswered, and those due meanwhile
 * are sent late.
 *
 * <p>The caller's thread sends; each connection has a thread that reads.
 */
public final class OpenLoop implements AutoCloseable {
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long LAST_REPLIES_NS = TimeUnit.SECONDS.toNanos(5);

    /**
     * Interval between two sends. Appends that are due within it are sent together; their delay counts as
     * latency. To send each of 350,000 appends per second separately would keep a processor busy, and the nodes would have
     * to wait for that.
     */
    private static final long BETWEEN_TURNS_NS = 100_000;

    private static final long LEADER_PAUSE_NS = 1_000_000;

    private static final int MOST_IN_FLIGHT = 64 * 1024;

    private final List<InetSocketAddress> servers;
    private final boolean isCluster;
    private final Access access;
    private final int connections;
    private final Append append;
    private final Histogram latencies = AppendPipe.newHistogram();
    private final List<Receiver> receivers = new ArrayList<>();
    private long recordFromNs;
    private long unanswered;
    private volatile boolean isStopped;

    /** @param servers members, of which one leads */
    public OpenLoop(final List<InetSocketAddress> servers, final int connections, final int payloadBytes) {
        this(servers, Access.ANONYMOUS, connections, payloadBytes);
    }

    /** The same with authentication or TLS. */
    public OpenLoop(
            final List<InetSocketAddress> servers, final Access access, final int connections, final int payloadBytes) {
        this(servers, true, access, connections, Append.of(payloadBytes));
    }

    /** One connection to one server, which is not asked whether it leads. */
    public OpenLoop(final InetSocketAddress server, final Append append) {
        this(List.of(server), false, Access.ANONYMOUS, 1, append);
    }

    private OpenLoop(
            final List<InetSocketAddress> servers,
            final boolean isCluster,
            final Access access,
            final int connections,
            final Append append) {
        this.servers = servers;
        this.isCluster = isCluster;
        this.access = access;
        this.connections = connections;
        this.append = append;
    }

    /**
     * Sends for the given times, and waits for the last replies. Counts appends that were due after the warm-up.
     *
     * @param rate appends per second
     */
    public LoadResult run(final double rate, final long warmUpNs, final long measureNs) throws IOException {
        TimerSlack.minimize();
        connect();
        final double intervalNs = TimeUnit.SECONDS.toNanos(1) / rate;
        final long startNs = System.nanoTime();
        final long end = (long) ((warmUpNs + measureNs) / intervalNs);
        recordFromNs = startNs + warmUpNs;
        receivers.forEach(receiver -> receiver.pipe.recordFrom(recordFromNs));
        long sent = 0;
        long turnNs = startNs - BETWEEN_TURNS_NS;
        while (sent < end && !isStopped) {
            if (hasFailed()) {
                reconnect();
            }
            final long nowNs = System.nanoTime();
            final long dueInNs = startNs + (long) (sent * intervalNs) + 1 - nowNs;
            final long waitNs = Math.max(dueInNs, turnNs + BETWEEN_TURNS_NS - nowNs);
            if (waitNs > 0) {
                LockSupport.parkNanos(waitNs);
                continue;
            }
            turnNs = nowNs + waitNs;
            long due = Math.min(end, (long) ((nowNs - startNs) / intervalNs) + 1) - sent;
            for (; due > 0 && receiver(sent).pipe.hasRoom(); due--) {
                receiver(sent).pipe.add(1, startNs + (long) (sent * intervalNs));
                sent++;
            }
            flush();
        }
        final long measuredNs = isStopped ? System.nanoTime() - recordFromNs : measureNs;
        awaitLastReplies();
        disconnect();
        return new LoadResult(latencies, measuredNs, unanswered);
    }

    /** Ends a run early. Thread-safe. */
    public void stop() {
        isStopped = true;
    }

    private Receiver receiver(final long number) {
        return receivers.get((int) (number % receivers.size()));
    }

    private void flush() {
        for (final Receiver receiver : receivers) {
            try {
                receiver.pipe.flush();
            } catch (final IOException e) {
                receiver.failure = e;
            }
        }
    }

    private boolean hasFailed() {
        for (int i = 0; i < receivers.size(); i++) {
            if (receivers.get(i).failure != null) {
                return true;
            }
        }
        return false;
    }

    private void awaitLastReplies() {
        final long deadlineNs = System.nanoTime() + LAST_REPLIES_NS;
        while (receivers.stream().anyMatch(receiver -> receiver.pipe.inFlight() > 0)
                && !hasFailed()
                && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(LEADER_PAUSE_NS);
        }
    }

    private void reconnect() throws IOException {
        for (final Receiver receiver : receivers) {
            if (receiver.failure instanceof RefusedException refusal && !refusal.isForWantOfALeader()) {
                throw refusal;
            }
        }
        disconnect();
        connect();
    }

    private void connect() throws IOException {
        final long deadlineNs = System.nanoTime() + PATIENCE_NS;
        while (System.nanoTime() - deadlineNs < 0) {
            final InetSocketAddress leader = isCluster ? NodeQuery.findLeader(servers, access) : servers.get(0);
            if (leader != null) {
                try {
                    for (int i = 0; i < connections; i++) {
                        receivers.add(new Receiver(new AppendPipe(leader, access, append, MOST_IN_FLIGHT)));
                    }
                    return;
                } catch (final IOException gone) {
                    disconnect();
                }
            }
            LockSupport.parkNanos(LEADER_PAUSE_NS);
        }
        throw new IOException(
                "none of " + servers + " leads within " + TimeUnit.NANOSECONDS.toSeconds(PATIENCE_NS) + " s");
    }

    private void disconnect() throws IOException {
        for (final Receiver receiver : receivers) {
            receiver.end();
            unanswered += receiver.pipe.inFlight();
            latencies.add(receiver.latencies);
        }
        receivers.clear();
    }

    @Override
    public void close() throws IOException {
        disconnect();
    }

    /** A connection, and the thread that reads it. */
    private final class Receiver implements Runnable {
        private final AppendPipe pipe;
        private final Histogram latencies = AppendPipe.newHistogram();
        private final Thread thread = new Thread(this, "receiver");
        private final Thread sender = Thread.currentThread();
        private volatile Exception failure;

        Receiver(final AppendPipe pipe) {
            this.pipe = pipe;
            pipe.recordFrom(recordFromNs);
            thread.setDaemon(true);
            thread.start();
        }

        @Override
        public void run() {
            try {
                while (true) {
                    pipe.receive(latencies);
                }
            } catch (final IOException | RefusedException e) {
                failure = e;
                LockSupport.unpark(sender);
            }
        }

        /** Closes the connection and waits for its thread to end. Then the caller may use the thread's histogram. */
        void end() throws IOException {
            pipe.close();
            boolean interrupted = false;
            while (thread.isAlive()) {
                try {
                    thread.join();
                } catch (final InterruptedException e) {
                    interrupted = true;
                }
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
