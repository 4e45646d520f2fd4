package io.quorumlog.net.io;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections on one port, a limited number per turn, and hands them on. It pauses for a moment while there
 * is no room for more; otherwise the selector would report the waiting connections in every turn. They stay in the
 * kernel's queue.
 */
public final class Acceptor implements SelectionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(Acceptor.class);

    private final String purpose;
    private final ServerSocketChannel server;
    private final Consumer<SocketChannel> accepted;
    private final Supplier<String> lack;
    private final Runnable makeRoom;
    private final int acceptsPerTurn;
    private final SelectionKey key;
    private final LogRateLimiter throttle = new LogRateLimiter(1, TimeUnit.MINUTES.toNanos(1));
    private boolean isPaused;
    private long resumeNs;

    /**
     * @param purpose "client" or "peer", for the log
     * @param acceptsPerTurn the limit, so that a flood of connections does not hold up those that are there
     * @param lack says what is lacking for one more connection; null if nothing is
     * @param makeRoom runs before each pause in which a connection waits for what is lacking
     */
    public Acceptor(
            final String purpose,
            final ServerSocketChannel server,
            final Selector selector,
            final Consumer<SocketChannel> accepted,
            final int acceptsPerTurn,
            final Supplier<String> lack,
            final Runnable makeRoom)
            throws IOException {
        this.purpose = purpose;
        this.server = server;
        this.accepted = accepted;
        this.acceptsPerTurn = acceptsPerTurn;
        this.lack = lack;
        this.makeRoom = makeRoom;
        this.key = server.register(selector, SelectionKey.OP_ACCEPT, this);
    }

    @Override
    public void onReady(final long nowNs) {
        if (!server.isOpen()) {
            return;
        }
        for (int i = 0; i < acceptsPerTurn; i++) {
            final String lacking = lack.get();
            if (lacking != null) {
                // Only in the first round is it certain that somebody waits. Else the next turn tells.
                if (i == 0) {
                    makeRoom.run();
                    pause(nowNs, lacking);
                }
                return;
            }
            final SocketChannel channel;
            try {
                channel = server.accept();
            } catch (IOException e) {
                pause(nowNs, e.getMessage());
                return;
            }
            if (channel == null) {
                return;
            }
            try {
                Sockets.configure(channel);
            } catch (IOException e) {
                // The other end has gone already.
                Sockets.closeQuietly(channel);
                continue;
            }
            accepted.accept(channel);
        }
    }

    /** Not called for the failure of a single connection: {@link #onReady} handles that itself. */
    @Override
    public void onFailure(final Exception reason) {
        throw new IllegalStateException(purpose + " port failed", reason);
    }

    private void pause(final long nowNs, final String reason) {
        isPaused = true;
        resumeNs = nowNs + NetLimits.ACCEPT_PAUSE_NS;
        key.interestOps(0);
        if (throttle.permits(nowNs)) {
            LOG.warn(
                    "port={} accepting=paused reason=\"{}\"; new connections wait{}",
                    purpose,
                    reason,
                    throttle.omitted());
        }
    }

    /** Accepts again once a pause is over. */
    public void fireTimers(final long nowNs) {
        if (isPaused && nowNs - resumeNs >= 0 && key.isValid()) {
            isPaused = false;
            key.interestOps(SelectionKey.OP_ACCEPT);
        }
    }

    /** How long the loop may wait before something is due here. */
    public long waitNs(final long nowNs) {
        return isPaused ? Math.max(0, resumeNs - nowNs) : Long.MAX_VALUE;
    }

    /** Closes the port: it refuses new connections from now on. */
    public void close() {
        isPaused = false;
        Sockets.closeQuietly(server);
    }
}
