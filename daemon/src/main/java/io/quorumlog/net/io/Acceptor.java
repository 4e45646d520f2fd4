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
 * Accepts a limited number of connections per loop iteration on one port, and passes them to a consumer. While there is
 * no capacity for more, it pauses briefly, because the selector would otherwise report the waiting connections in every
 * iteration. They stay in the kernel's backlog.
 */
public final class Acceptor implements SelectionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(Acceptor.class);

    private final String purpose;
    private final ServerSocketChannel server;
    private final Consumer<SocketChannel> accepted;
    private final Supplier<String> missingResource;
    private final Runnable makeRoom;
    private final int acceptsPerIteration;
    private final SelectionKey key;
    private final LogRateLimiter throttle = new LogRateLimiter(1, TimeUnit.MINUTES.toNanos(1));
    private boolean isPaused;
    private long resumeNs;

    /**
     * @param purpose "client" or "peer", for log messages
     * @param acceptsPerIteration keeps a connection flood from delaying established connections
     * @param missingResource describes the resource that is missing for another connection, or returns null
     * @param makeRoom runs before each pause that is caused by a missing resource
     */
    public Acceptor(
            final String purpose,
            final ServerSocketChannel server,
            final Selector selector,
            final Consumer<SocketChannel> accepted,
            final int acceptsPerIteration,
            final Supplier<String> missingResource,
            final Runnable makeRoom)
            throws IOException {
        this.purpose = purpose;
        this.server = server;
        this.accepted = accepted;
        this.acceptsPerIteration = acceptsPerIteration;
        this.missingResource = missingResource;
        this.makeRoom = makeRoom;
        this.key = server.register(selector, SelectionKey.OP_ACCEPT, this);
    }

    @Override
    public void onReady(final long nowNs) {
        if (!server.isOpen()) {
            return;
        }
        for (int i = 0; i < acceptsPerIteration; i++) {
            final String lacking = missingResource.get();
            if (lacking != null) {
                // Only on the first pass is a connection known to be waiting. Otherwise the next select will tell.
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
                // The remote end has already disconnected.
                Sockets.closeQuietly(channel);
                continue;
            }
            accepted.accept(channel);
        }
    }

    /** Not called when a single connection fails, which {@link #onReady} handles itself. */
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

    /** Resumes accepting once the pause has ended. */
    public void fireTimers(final long nowNs) {
        if (isPaused && nowNs - resumeNs >= 0 && key.isValid()) {
            isPaused = false;
            key.interestOps(SelectionKey.OP_ACCEPT);
        }
    }

    /** Returns the time until the next timer is due. */
    public long waitNs(final long nowNs) {
        return isPaused ? Math.max(0, resumeNs - nowNs) : Long.MAX_VALUE;
    }

    /** Closes the port, so that new connections are refused. */
    public void close() {
        isPaused = false;
        Sockets.closeQuietly(server);
    }
}
