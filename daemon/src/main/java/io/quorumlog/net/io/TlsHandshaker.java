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
 * Where the connections of one port wait until it is clear what they speak, and shake hands if that is TLS. A handshake
 * takes milliseconds of the processor. So the gate has a thread of its own, and the loop gets a connection only when bytes
 * can flow. However many connect at once, the loop's turns stay short.
 *
 * <p>While a socket is here, the loop does nothing with it but close it.
 */
public final class TlsHandshaker implements AutoCloseable {
    private static final ByteBuffer ONLY_TLS =
            ByteBuffer.wrap("-ERR this port speaks TLS only\r\n".getBytes(StandardCharsets.US_ASCII));

    /**
     * A connection that leaves the gate.
     *
     * @param dialed the connection for which this member dialed; null if the other end did
     * @param wire how it goes on; null if it has failed, and its socket is closed
     * @param address the other end's, if it has failed
     * @param failure the reason then, in words; null if nobody need know it
     */
    public record Passed(SocketChannel socket, Dialer dialed, Transport wire, String address, String failure) {}

    /** The outgoing connection that waits for a handshake. */
    public interface Dialer {
        void onPassed(Passed passed, long nowNs);
    }

    /**
     * Handshakes begun in one round. In a crowd, those that have begun are ended before more begin: else all would wait for
     * the last, and run out of time together.
     */
    private static final int BEGUN_PER_ROUND = 8;

    /** Handshakes that are under way at a time; further ones wait. Each takes some 40 KB of the heap. */
    private static final int MOST_SHAKING = 256;

    /** How long a handshake may keep a place for which another one waits. All places take seconds to compute. */
    private static final long PLACE_NS = TimeUnit.SECONDS.toNanos(5);

    /**
     * The same while the client's hello is not whole. A client sends that at once, so the time counts from its first bytes.
     * One packet that is sent again fits in.
     */
    private static final long HELLO_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final class Guest {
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

        Guest(final SocketChannel socket, final Dialer dialed) {
            this.socket = socket;
            this.dialed = dialed;
            this.first = dialed == null ? new PeekedChannel(socket) : null;
        }

        /** From when on it must give its place to one who waits. */
        long placeEndNs() {
            return first.isAnswered() ? begunNs + PLACE_NS : heardNs + HELLO_NS;
        }
    }

    private final TlsContext context;
    private final boolean refusesPlain;
    private final boolean isForMembers;
    private final long patienceNs;
    private final int mostHurried;
    private final Runnable wakeLoop;
    private final Selector selector;
    private final Thread thread;
    private final Queue<Guest> arriving = new ConcurrentLinkedQueue<>();
    private final Queue<Passed> passed = new ConcurrentLinkedQueue<>();
    /** Guests whose time is limited. All are given the same time, so the first is the first to be late. */
    private final ArrayDeque<Guest> hurried = new ArrayDeque<>();

    /** Clients who have not shown what they speak, the oldest first. */
    private final Set<Guest> silent = new LinkedHashSet<>();

    /** How many of {@link #silent} the loop wants closed. */
    private final AtomicInteger unwanted = new AtomicInteger();

    /** Accepted guests who speak TLS and wait for a place, the oldest first. */
    private final ArrayDeque<Guest> queued = new ArrayDeque<>();

    /** Accepted guests whose handshake has begun, the oldest first. */
    private final ArrayDeque<Guest> shaking = new ArrayDeque<>();

    private List<Passed> leaving = new ArrayList<>();
    /** The loop's own count. One by the gate's thread would lag behind while that computes. */
    private int guests;

    private volatile boolean isClosed;

    private TlsHandshaker(
            final String purpose,
            final TlsContext context,
            final TlsMode use,
            final boolean isForMembers,
            final long patienceNs,
            final int mostHurried,
            final Runnable wakeLoop)
            throws IOException {
        this.context = context;
        this.refusesPlain = use == TlsMode.ONLY;
        this.isForMembers = isForMembers;
        this.patienceNs = patienceNs;
        this.mostHurried = mostHurried;
        this.wakeLoop = wakeLoop;
        this.selector = Selector.open();
        this.thread = new Thread(this::run, "tls-" + purpose);
        thread.setDaemon(true);
    }

    /**
     * The client port's gate. A client may be silent before its first byte for as long as there is room: see
     * {@link #closeSilent}.
     *
     * @param wakeLoop lets the loop ask {@link #next}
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
     * The peer port's gate, and that of the connections to other members.
     *
     * @param mostStrangers most that wait here; one more closes the oldest
     */
    public static TlsHandshaker forMembers(final TlsSettings tls, final int mostStrangers, final Runnable wakeLoop)
            throws IOException {
        return new TlsHandshaker(
                "peer", tls.context(), tls.peers(), true, NetLimits.PEER_TLS_HANDSHAKE_NS, mostStrangers, wakeLoop);
    }

    public void start() {
        thread.start();
    }

    // The loop's calls.

    /** Somebody has connected. */
    public void accepted(final SocketChannel socket) {
        guests++;
        arriving.add(new Guest(socket, null));
        selector.wakeup();
    }

    /** This member has connected with another one, and is to speak TLS with it. */
    public void dialed(final SocketChannel socket, final Dialer connection) {
        arriving.add(new Guest(socket, connection));
        selector.wakeup();
    }

    /** The next connection that leaves; null if there is none now. */
    public Passed next() {
        final Passed next = passed.poll();
        if (next != null && next.dialed() == null) {
            guests--;
        }
        return next;
    }

    /** Connections that were {@link #accepted}, and that {@link #next} has not given back. */
    public int guests() {
        return guests;
    }

    /** Has at most so many clients closed that have been silent for {@link NetLimits#NEWCOMER_NS}, the oldest first. */
    public void closeSilent(final int most) {
        unwanted.set(most);
        selector.wakeup();
    }

    /** Ends all connections that wait here. */
    @Override
    public void close() {
        isClosed = true;
        selector.wakeup();
    }

    // The gate's thread.

    private void run() {
        try {
            while (!isClosed) {
                if (untilPlaceNs() <= 0) {
                    selector.selectNow(this::goOn);
                } else {
                    selector.select(this::goOn, waitMs());
                }
                receive();
                sendLateAway();
                sendSilentAway();
                beginHandshakes();
                letPass();
            }
        } catch (final IOException e) {
            // Nobody could connect any more.
            LangUtil.rethrowUnchecked(e);
        } finally {
            selector.keys().forEach(key -> Sockets.closeQuietly(key.channel()));
            Sockets.closeQuietly(selector);
        }
    }

    private long waitMs() {
        if (!arriving.isEmpty() || unwanted.get() > 0) {
            return 1; // The wake-up for it was used up by the selector's last call.
        }
        if (hurried.isEmpty()) {
            return 0; // for ever
        }
        final long leftNs = Math.min(untilPlaceNs(), hurried.peekFirst().deadlineNs - System.nanoTime());
        return Math.max(1, TimeUnit.NANOSECONDS.toMillis(leftNs) + 1);
    }

    private void receive() {
        for (Guest guest = arriving.poll(); guest != null; guest = arriving.poll()) {
            try {
                guest.key = guest.socket.register(selector, SelectionKey.OP_READ, guest);
            } catch (final ClosedChannelException e) {
                continue; // the loop has given it up
            }
            if (isForMembers) {
                hurry(guest);
            } else {
                guest.arrivedNs = System.nanoTime();
                silent.add(guest);
            }
            goOn(guest);
        }
    }

    private void hurry(final Guest guest) {
        guest.deadlineNs = System.nanoTime() + patienceNs;
        hurried.addLast(guest);
        while (hurried.size() > mostHurried) {
            sendAway(hurried.peekFirst(), "too many connections without a handshake");
        }
    }

    private void sendLateAway() {
        while (!hurried.isEmpty() && System.nanoTime() - hurried.peekFirst().deadlineNs >= 0) {
            final long ms = TimeUnit.NANOSECONDS.toMillis(patienceNs);
            final Guest late = hurried.peekFirst();
            sendAway(late, (late.tls == null ? "no handshake within " : "no TLS handshake within ") + ms + " ms");
        }
    }

    private void sendSilentAway() {
        for (int left = unwanted.getAndSet(0); left > 0 && !silent.isEmpty(); left--) {
            final Guest oldest = silent.iterator().next();
            if (System.nanoTime() - oldest.arrivedNs < NetLimits.NEWCOMER_NS) {
                return;
            }
            sendAway(oldest, "has sent nothing, and new clients wait for room");
        }
    }

    /** Until the next handshake may begin; {@link Long#MAX_VALUE} if none waits. */
    private long untilPlaceNs() {
        if (queued.isEmpty()) {
            return Long.MAX_VALUE;
        }
        return shaking.size() < MOST_SHAKING ? 0 : slowest().placeEndNs() - System.nanoTime();
    }

    /** The guest whose place ends first. */
    private Guest slowest() {
        Guest slowest = shaking.peekFirst();
        for (final Guest guest : shaking) {
            if (guest.placeEndNs() - slowest.placeEndNs() < 0) {
                slowest = guest;
            }
        }
        return slowest;
    }

    private void beginHandshakes() {
        for (int i = 0; i < BEGUN_PER_ROUND && untilPlaceNs() <= 0; i++) {
            if (shaking.size() == MOST_SHAKING) {
                freePlace(slowest());
            }
            if (shaking.size() < MOST_SHAKING) {
                begin(queued.pollFirst());
            }
        }
    }

    private void freePlace(final Guest guest) {
        goOn(guest); // Its bytes may have come while the gate computed for others.
        if (System.nanoTime() - guest.placeEndNs() >= 0) {
            sendAway(guest, "too many TLS handshakes that do not end");
        }
    }

    private void begin(final Guest guest) {
        // Clients give up in a long queue, and come again. Handshakes for those that have gone would keep it long.
        if (guest.first.hasHungUp()) {
            sendAway(guest, null);
            return;
        }
        guest.begunNs = System.nanoTime();
        guest.tls = TlsStream.server(guest.first, context, isForMembers);
        shaking.addLast(guest);
        goOn(guest);
    }

    private void goOn(final SelectionKey key) {
        goOn((Guest) key.attachment());
    }

    private void goOn(final Guest guest) {
        if (guest.hasLeft) {
            return;
        }
        try {
            final Transport wire = advance(guest);
            if (wire != null) {
                leave(guest, wire, null, null);
            }
        } catch (final IOException | RuntimeException e) {
            // Clients and health checks connect and go as they like. Only a fault in what was said is worth a line.
            sendAway(guest, guest.dialed != null || e instanceof SSLException ? reason(e) : null);
        }
    }

    /** @return how the connection goes on; null if something must come or go before */
    private Transport advance(final Guest guest) throws IOException {
        if (guest.tls == null && guest.dialed != null) {
            guest.tls = TlsStream.member(guest.socket, context);
        } else if (guest.tls == null) {
            final PeekedChannel.Language language = guest.first.listen();
            if (language == PeekedChannel.Language.PLAIN) {
                return refusesPlain ? refusePlain(guest) : Transport.plain(guest.first);
            }
            if (language == PeekedChannel.Language.TLS) {
                silent.remove(guest);
                guest.heardNs = System.nanoTime();
                guest.key.interestOps(0);
                queued.addLast(guest);
                if (!isForMembers) {
                    hurry(guest);
                }
            }
            return null;
        }
        final int awaited = guest.tls.handshake();
        if (awaited == 0) {
            return Transport.encrypted(guest.socket, guest.tls);
        }
        guest.key.interestOps(awaited);
        return null;
    }

    private Transport refusePlain(final Guest guest) throws IOException {
        // A member would take the text for a frame, and report that instead of the connection's end.
        if (!isForMembers || guest.first.isText()) {
            // With bytes unread, closing the socket would take the answer away from the client.
            final ByteBuffer unread = ByteBuffer.allocate(NetLimits.SHARED_INPUT_BYTES);
            guest.socket.read(unread);
            guest.socket.write(ONLY_TLS.duplicate());
            guest.socket.shutdownOutput();
        }
        sendAway(guest, "it does not speak TLS, and no other connection is taken");
        return null;
    }

    private static String reason(final Exception e) {
        if (e.getMessage() == null) {
            return "closed during the TLS handshake";
        }
        // Java says so of an alert that comes as plain text, as OpenSSL sends it.
        final boolean isPlainAlert = e.getMessage().startsWith("Insufficient buffer remaining for AEAD");
        return "TLS: " + (isPlainAlert ? "the other end does not take this node's certificate" : e.getMessage());
    }

    private void sendAway(final Guest guest, final String reason) {
        if (!guest.hasLeft) {
            final String address = Sockets.remoteAddress(guest.socket);
            Sockets.closeQuietly(guest.tls != null ? guest.tls : guest.socket);
            leave(guest, null, address, reason);
        }
    }

    private void leave(final Guest guest, final Transport wire, final String address, final String failure) {
        guest.hasLeft = true;
        silent.remove(guest);
        hurried.remove(guest);
        (guest.tls == null ? queued : shaking).remove(guest);
        guest.key.cancel();
        leaving.add(new Passed(guest.socket, guest.dialed, wire, address, failure));
    }

    private void letPass() throws IOException {
        while (!leaving.isEmpty()) {
            final List<Passed> ready = leaving;
            leaving = new ArrayList<>();
            // Only this takes the sockets out of the selector, so that closing them frees their descriptors.
            selector.selectNow(this::goOn);
            passed.addAll(ready);
            wakeLoop.run();
        }
    }
}
