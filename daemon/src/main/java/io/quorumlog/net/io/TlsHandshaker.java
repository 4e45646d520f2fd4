package io.quorumlog.net.io;

import io.quorumlog.tls.TlsContext;
import io.quorumlog.tls.TlsStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLException;
import org.agrona.LangUtil;

/**
 * Holds a port's new connections until their protocol is known, and performs the handshake for those that use TLS. A
 * handshake takes milliseconds of CPU time, so it runs on a dedicated thread, and the event loop receives a connection
 * only when it is ready for data. Loop iterations thus stay short, however many clients connect at once.
 *
 * <p>While the handshaker holds a socket, the loop may only close it.
 */
public final class TlsHandshaker implements AutoCloseable {
    private static final ByteBuffer ONLY_TLS =
            ByteBuffer.wrap("-ERR this port speaks TLS only\r\n".getBytes(StandardCharsets.US_ASCII));

    /**
     * The outcome for one connection.
     *
     * @param dialed the outgoing connection; null if the socket was accepted
     * @param transport the transport to use; null on failure, in which case the socket is closed
     * @param address the remote address, on failure
     * @param failure the reason for the failure; null if it need not be logged
     * @param isTimeout whether the other side was too slow, as opposed to refusing or closing
     */
    public record Result(
            SocketChannel socket,
            Dialer dialed,
            Transport transport,
            String address,
            String failure,
            boolean isTimeout) {}

    /** An outgoing connection that is waiting for its TLS handshake. */
    public interface Dialer {
        void onTlsResult(Result result, long nowNs);
    }

    /**
     * Handshakes started per round. Under load, started handshakes are completed before more are started. Otherwise all
     * of them would wait for the last one and time out together.
     */
    private static final int BEGUN_PER_ROUND = 8;

    /** The number of handshake slots; further connections wait. Each handshake uses about 40 KB of heap. */
    private static final int MAX_CONCURRENT_HANDSHAKES = 256;

    /** How long a handshake may keep its slot while another is waiting. Computing all slots takes seconds. */
    private static final long SLOT_NS = TimeUnit.SECONDS.toNanos(5);

    /**
     * The shorter slot limit that applies while the ClientHello is incomplete. A client sends it immediately, so the
     * time counts from the first bytes received. It allows for one retransmission.
     */
    private static final long HELLO_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final class PendingHandshake {
        private final SocketChannel socket;
        private final Dialer dialed;
        private final PeekedChannel first;
        private TlsStream tls;
        private SelectionKey key;
        private long deadlineNs;
        private long arrivedNs;
        private long heardNs;
        private long begunNs;
        private boolean hasLeft;
        private boolean isTimeout;

        PendingHandshake(final SocketChannel socket, final Dialer dialed) {
            this.socket = socket;
            this.dialed = dialed;
            this.first = dialed == null ? new PeekedChannel(socket) : null;
        }

        /** Returns the time from which this handshake must yield its slot to a waiting connection. */
        long slotEndNs() {
            return first.isAnswered() ? begunNs + SLOT_NS : heardNs + HELLO_NS;
        }
    }

    private final TlsContext context;
    private final boolean refusesPlain;
    private final boolean isForMembers;
    private final long timeoutNs;
    private final int maxWithDeadline;
    private final Runnable wakeLoop;
    private final Selector selector;
    private final Thread thread;
    private final Queue<PendingHandshake> arriving = new ConcurrentLinkedQueue<>();
    private final Queue<Result> results = new ConcurrentLinkedQueue<>();
    /** Connections that have a deadline. All have the same timeout, so the first in the queue expires first. */
    private final ArrayDeque<PendingHandshake> withDeadline = new ArrayDeque<>();

    /** Clients whose protocol is not yet known, oldest first. */
    private final Set<PendingHandshake> silent = new LinkedHashSet<>();

    /** How many {@link #silent} clients the loop has asked to close. */
    private final AtomicInteger unwanted = new AtomicInteger();

    /** Accepted TLS connections that are waiting for a slot, oldest first. */
    private final ArrayDeque<PendingHandshake> queued = new ArrayDeque<>();

    /** Accepted connections whose handshake has started, oldest first. */
    private final ArrayDeque<PendingHandshake> handshaking = new ArrayDeque<>();

    private List<Result> leaving = new ArrayList<>();
    /** Maintained by the loop thread. A count kept by the handshaker's thread would lag while that thread is busy. */
    private int pendingCount;

    private volatile boolean isClosed;

    private TlsHandshaker(
            final String purpose,
            final TlsContext context,
            final TlsMode mode,
            final boolean isForMembers,
            final long timeoutNs,
            final int maxWithDeadline,
            final Runnable wakeLoop)
            throws IOException {
        this.context = context;
        this.refusesPlain = mode == TlsMode.ONLY;
        this.isForMembers = isForMembers;
        this.timeoutNs = timeoutNs;
        this.maxWithDeadline = maxWithDeadline;
        this.wakeLoop = wakeLoop;
        this.selector = Selector.open();
        this.thread = new Thread(this::run, "tls-" + purpose);
        thread.setDaemon(true);
    }

    /**
     * Creates the handshaker for the client port. A client may delay its first byte for as long as there is spare
     * capacity; see {@link #closeSilent}.
     *
     * @param wakeLoop wakes the loop, so that it calls {@link #next}
     */
    public static TlsHandshaker forClients(final TlsSettings tls, final Runnable wakeLoop) throws IOException {
        return new TlsHandshaker(
                "client",
                tls.context(),
                tls.clients(),
                false,
                NetLimits.CLIENT_TLS_HANDSHAKE_NS,
                Integer.MAX_VALUE,
                wakeLoop);
    }

    /**
     * Creates the handshaker for incoming and outgoing peer connections.
     *
     * @param maxPending maximum number of pending connections; exceeding it closes the oldest
     */
    public static TlsHandshaker forMembers(final TlsSettings tls, final int maxPending, final Runnable wakeLoop)
            throws IOException {
        return new TlsHandshaker(
                "peer", tls.context(), tls.peers(), true, NetLimits.PEER_TLS_HANDSHAKE_NS, maxPending, wakeLoop);
    }

    public void start() {
        thread.start();
    }

    // Called on the loop thread.

    /** Takes over an incoming connection. */
    public void accepted(final SocketChannel socket) {
        pendingCount++;
        arriving.add(new PendingHandshake(socket, null));
        selector.wakeup();
    }

    /** Takes over an outgoing peer connection that is to use TLS. */
    public void dialed(final SocketChannel socket, final Dialer connection) {
        arriving.add(new PendingHandshake(socket, connection));
        selector.wakeup();
    }

    /** Returns the next result, or null if none is available. */
    public Result next() {
        final Result next = results.poll();
        if (next != null && next.dialed() == null) {
            pendingCount--;
        }
        return next;
    }

    /** Returns the number of {@link #accepted} connections that {@link #next} has not yet returned. */
    public int pendingCount() {
        return pendingCount;
    }

    /**
     * Asks to close up to {@code most} clients that have been silent for {@link NetLimits#NEW_CLIENT_GRACE_NS}, oldest
     * first.
     */
    public void closeSilent(final int most) {
        unwanted.set(most);
        selector.wakeup();
    }

    /** Closes all pending connections. */
    @Override
    public void close() {
        isClosed = true;
        selector.wakeup();
    }

    // The handshaker's thread.

    private void run() {
        try {
            while (!isClosed) {
                if (untilSlotNs() <= 0) {
                    selector.selectNow(this::process);
                } else {
                    selector.select(this::process, waitMs());
                }
                receive();
                rejectExpired();
                rejectSilent();
                beginHandshakes();
                publishResults();
            }
        } catch (final IOException e) {
            // Fatal, because no further connection could be established.
            LangUtil.rethrowUnchecked(e);
        } finally {
            selector.keys().forEach(key -> Sockets.closeQuietly(key.channel()));
            Sockets.closeQuietly(selector);
        }
    }

    private long waitMs() {
        if (!arriving.isEmpty() || unwanted.get() > 0) {
            return 1; // The previous select consumed the wake-up.
        }
        if (withDeadline.isEmpty()) {
            return 0; // no timeout
        }
        final long leftNs = Math.min(untilSlotNs(), withDeadline.peekFirst().deadlineNs - System.nanoTime());
        return Math.max(1, TimeUnit.NANOSECONDS.toMillis(leftNs) + 1);
    }

    private void receive() {
        for (PendingHandshake pending = arriving.poll(); pending != null; pending = arriving.poll()) {
            try {
                pending.key = pending.socket.register(selector, SelectionKey.OP_READ, pending);
            } catch (final ClosedChannelException e) {
                continue; // the loop has closed the socket
            }
            if (isForMembers) {
                startDeadline(pending);
            } else {
                pending.arrivedNs = System.nanoTime();
                silent.add(pending);
            }
            process(pending);
        }
    }

    private void startDeadline(final PendingHandshake pending) {
        pending.deadlineNs = System.nanoTime() + timeoutNs;
        withDeadline.addLast(pending);
        while (withDeadline.size() > maxWithDeadline) {
            reject(withDeadline.peekFirst(), "too many connections without a handshake");
        }
    }

    private void rejectExpired() {
        while (!withDeadline.isEmpty() && System.nanoTime() - withDeadline.peekFirst().deadlineNs >= 0) {
            final long ms = TimeUnit.NANOSECONDS.toMillis(timeoutNs);
            final PendingHandshake late = withDeadline.peekFirst();
            late.isTimeout = true;
            reject(late, (late.tls == null ? "no handshake within " : "no TLS handshake within ") + ms + " ms");
        }
    }

    private void rejectSilent() {
        for (int left = unwanted.getAndSet(0); left > 0 && !silent.isEmpty(); left--) {
            final PendingHandshake oldest = silent.iterator().next();
            if (System.nanoTime() - oldest.arrivedNs < NetLimits.NEW_CLIENT_GRACE_NS) {
                return;
            }
            reject(oldest, "sent nothing, and new clients are waiting to connect");
        }
    }

    /** Returns the time until the next handshake may start; {@link Long#MAX_VALUE} if none is waiting. */
    private long untilSlotNs() {
        if (queued.isEmpty()) {
            return Long.MAX_VALUE;
        }
        return handshaking.size() < MAX_CONCURRENT_HANDSHAKES ? 0 : slowest().slotEndNs() - System.nanoTime();
    }

    /** Returns the handshake whose slot expires first. */
    private PendingHandshake slowest() {
        PendingHandshake slowest = handshaking.peekFirst();
        for (final PendingHandshake pending : handshaking) {
            if (pending.slotEndNs() - slowest.slotEndNs() < 0) {
                slowest = pending;
            }
        }
        return slowest;
    }

    private void beginHandshakes() {
        for (int i = 0; i < BEGUN_PER_ROUND && untilSlotNs() <= 0; i++) {
            if (handshaking.size() == MAX_CONCURRENT_HANDSHAKES) {
                freeSlot(slowest());
            }
            if (handshaking.size() < MAX_CONCURRENT_HANDSHAKES) {
                begin(queued.pollFirst());
            }
        }
    }

    private void freeSlot(final PendingHandshake pending) {
        process(pending); // Its bytes may have arrived while this thread was busy with other handshakes.
        if (System.nanoTime() - pending.slotEndNs() >= 0) {
            reject(pending, "too many unfinished TLS handshakes");
        }
    }

    private void begin(final PendingHandshake pending) {
        // In a long queue, clients time out and reconnect. Handshakes for abandoned connections would keep it long.
        if (pending.first.hasHungUp()) {
            reject(pending, null);
            return;
        }
        pending.begunNs = System.nanoTime();
        pending.tls = TlsStream.server(pending.first, context, isForMembers);
        handshaking.addLast(pending);
        process(pending);
    }

    private void process(final SelectionKey key) {
        process((PendingHandshake) key.attachment());
    }

    private void process(final PendingHandshake pending) {
        if (pending.hasLeft) {
            return;
        }
        try {
            final Transport transport = advance(pending);
            if (transport != null) {
                leave(pending, transport, null, null);
            }
        } catch (final IOException | RuntimeException e) {
            // Clients and health checks may disconnect at any time. For accepted connections, log only TLS errors.
            reject(pending, pending.dialed != null || e instanceof SSLException ? reason(e) : null);
        }
    }

    /** @return the connection's transport; null if it is not ready yet or was rejected */
    private Transport advance(final PendingHandshake pending) throws IOException {
        if (pending.tls == null && pending.dialed != null) {
            pending.tls = TlsStream.member(pending.socket, context);
        } else if (pending.tls == null) {
            final PeekedChannel.Protocol protocol = pending.first.detectProtocol();
            if (protocol == PeekedChannel.Protocol.PLAIN) {
                return refusesPlain ? refusePlain(pending) : Transport.plain(pending.first);
            }
            if (protocol == PeekedChannel.Protocol.TLS) {
                silent.remove(pending);
                pending.heardNs = System.nanoTime();
                pending.key.interestOps(0);
                queued.addLast(pending);
                if (!isForMembers) {
                    startDeadline(pending);
                }
            }
            return null;
        }
        final int awaited = pending.tls.handshake();
        if (awaited == 0) {
            return Transport.encrypted(pending.socket, pending.tls);
        }
        pending.key.interestOps(awaited);
        return null;
    }

    private Transport refusePlain(final PendingHandshake pending) throws IOException {
        // A member would parse the text as a frame, and report that error instead of the closed connection.
        if (!isForMembers || pending.first.isText()) {
            // Closing a socket with unread bytes sends a TCP reset, which would discard the reply at the client.
            final ByteBuffer unread = ByteBuffer.allocate(NetLimits.SHARED_INPUT_BYTES);
            pending.socket.read(unread);
            pending.socket.write(ONLY_TLS.duplicate());
            pending.socket.shutdownOutput();
        }
        reject(pending, "plaintext connection refused: this port requires TLS");
        return null;
    }

    private static String reason(final Exception e) {
        if (e.getMessage() == null) {
            return "closed during the TLS handshake";
        }
        // OpenSSL sends its alert unencrypted, which the JDK mentions only in the cause.
        final boolean isPlainAlert = String.valueOf(e.getCause()).contains("Unexpected plaintext alert");
        return "TLS: " + (isPlainAlert ? "the other end rejected this node's certificate" : e.getMessage());
    }

    private void reject(final PendingHandshake pending, final String reason) {
        if (!pending.hasLeft) {
            final String address = Sockets.remoteAddress(pending.socket);
            Sockets.closeQuietly(pending.tls != null ? pending.tls : pending.socket);
            leave(pending, null, address, reason);
        }
    }

    private void leave(
            final PendingHandshake pending, final Transport transport, final String address, final String failure) {
        pending.hasLeft = true;
        silent.remove(pending);
        withDeadline.remove(pending);
        (pending.tls == null ? queued : handshaking).remove(pending);
        pending.key.cancel();
        leaving.add(new Result(pending.socket, pending.dialed, transport, address, failure, pending.isTimeout));
    }

    private void publishResults() throws IOException {
        while (!leaving.isEmpty()) {
            final List<Result> ready = leaving;
            leaving = new ArrayList<>();
            // Only a select deregisters the canceled keys, so that closing the sockets releases their descriptors.
            selector.selectNow(this::process);
            results.addAll(ready);
            wakeLoop.run();
        }
    }
}
