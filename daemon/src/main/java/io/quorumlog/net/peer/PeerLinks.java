package io.quorumlog.net.peer;

import io.quorumlog.clock.ClusterClock;
import io.quorumlog.codec.ProtocolException;
import io.quorumlog.codec.peer.ClockReading;
import io.quorumlog.codec.peer.FrameReader;
import io.quorumlog.net.io.BufferPool;
import io.quorumlog.net.io.Chunk;
import io.quorumlog.net.io.LogRateLimiter;
import io.quorumlog.net.io.NetLimits;
import io.quorumlog.net.io.NetMemory;
import io.quorumlog.net.io.NetSettings;
import io.quorumlog.net.io.OutputBuffer;
import io.quorumlog.net.io.PendingWrites;
import io.quorumlog.net.io.Sockets;
import io.quorumlog.net.io.TlsHandshaker;
import io.quorumlog.net.io.TlsMode;
import io.quorumlog.net.io.TlsSettings;
import io.quorumlog.net.io.Transport;
import io.quorumlog.replica.PeerTransport;
import io.quorumlog.replica.ReplicaPort;
import io.quorumlog.tls.CertificateNames;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.agrona.MutableDirectBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All connections to other members: the links, and the connections on the peer port that have not said yet whose they
 * are. The loop's thread only.
 */
public final class PeerLinks implements PeerTransport {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLinks.class);

    private final NetSettings settings;
    private final Selector selector;
    private final PendingWrites writes;
    private final PeerLink[] links;
    private final BufferPool inputs;
    private final BufferPool outputs;
    private final FrameReader reader;
    private final int inputBytes;
    private final int maxOutputBytes;
    private final int maxStrangers;
    private final ArrayDeque<PeerConnection> strangers = new ArrayDeque<>(NetLimits.MAX_STRANGERS);
    /** Connections that hold bytes of which the selector does not know. */
    private final ArrayDeque<PeerConnection> unread = new ArrayDeque<>();
    /** Where connections find out whether they speak TLS; null if none does. */
    private final TlsHandshaker gate;

    private final LogRateLimiter refusals = new LogRateLimiter(3, TimeUnit.SECONDS.toNanos(10));
    private final LogRateLimiter misnomers = new LogRateLimiter(1, TimeUnit.MINUTES.toNanos(10));
    private ReplicaPort replica;
    private ClusterClock clock;
    private PeerHandshake greeting;
    private long nowNs;
    private PeerConnection claimed;
    /** Whether the links have heard that the cluster's id is known. */
    private boolean hasToldCluster;

    /** The cluster's level, as the links have heard. */
    private int toldLevel;

    /** See {@link #rest}. */
    private boolean isQuiescent;

    /**
     * @param memory sizes of the connections' buffers
     * @param maxStrangers most connections that have not said yet who they are; one more closes the oldest
     * @param resolvers runs lookups of names
     * @param wakeup wakes the loop
     * @throws IOException if the system gives no selector
     */
    public PeerLinks(
            final NetSettings settings,
            final NetMemory memory,
            final int maxStrangers,
            final Selector selector,
            final PendingWrites writes,
            final Executor resolvers,
            final Runnable wakeup)
            throws IOException {
        this.settings = settings;
        this.gate = tls().peers() == TlsMode.OFF ? null : TlsHandshaker.forMembers(tls(), maxStrangers, wakeup);
        this.maxStrangers = maxStrangers;
        this.selector = selector;
        this.writes = writes;
        this.reader = new FrameReader(settings.peerLimits());
        this.inputBytes = memory.peerInputBytes();
        this.maxOutputBytes = memory.peerOutputBytes();
        // The number of connections, and the bound of each, limit what is taken. Only free buffers need a bound here.
        final int peers = settings.peers().size();
        final long strangersBytes = (long) maxStrangers * NetLimits.FIRST_OUTPUT_CHUNK_BYTES;
        this.inputs = new BufferPool(Long.MAX_VALUE, (long) peers * inputBytes + strangersBytes);
        this.outputs = new BufferPool(Long.MAX_VALUE, (long) peers * maxOutputBytes + strangersBytes);
        // A candidate writes to all other members in one turn, and the whole cluster waits for it then.
        outputs.prepare(peers, maxOutputBytes);
        this.links = new PeerLink[peers];
        for (int i = 0; i < links.length; i++) {
            final NetSettings.Peer peer = settings.peers().get(i);
            final HostResolver lookup = new HostResolver(peer.host(), InetAddress::getAllByName, resolvers, wakeup);
            links[i] = new PeerLink(this, peer, settings.nodeId() < peer.id(), lookup, settings);
        }
    }

    public void start(final ReplicaPort target, final ClusterClock clusterClock, final long now) {
        replica = target;
        clock = clusterClock;
        greeting = new PeerHandshake(settings, this, target);
        nowNs = now;
        if (gate != null) {
            gate.start();
        }
        for (final PeerLink link : links) {
            link.start(now);
        }
    }

    // Sending.

    @Override
    public MutableDirectBuffer claim(final int member, final int maxLength) {
        final PeerLink link = link(member);
        claimed = link == null ? null : link.current();
        return claimed == null ? null : claimed.claim(maxLength);
    }

    @Override
    public int claimedOffset() {
        return claimed.output.claimedOffset();
    }

    @Override
    public void commit(final int length) {
        claimed.commit(length, nowNs);
    }

    // The loop's calls.

    public void time(final long now) {
        nowNs = now;
    }

    /** Does what is due on the links and on connections that have not greeted. */
    public void fireTimers() {
        if (!hasToldCluster && greeting.isClusterKnown()) {
            hasToldCluster = true;
            for (final PeerLink link : links) {
                link.onClusterKnown();
            }
        }
        if (replica.level() != toldLevel) {
            toldLevel = replica.level();
            for (final PeerLink link : links) {
                link.onLevel();
            }
        }
        for (int i = 0; i < links.length; i++) {
            links[i].fireTimers(nowNs);
        }
        while (!strangers.isEmpty() && nowNs - strangers.peekFirst().deadlineNs() >= 0) {
            final PeerConnection oldest = strangers.peekFirst();
            oldest.close(oldest.lateness());
        }
    }

    /** How long the loop may wait before something is due here. */
    public long waitNs(final long now) {
        long waitNs = strangers.isEmpty()
                ? Long.MAX_VALUE
                : Math.max(0, strangers.peekFirst().deadlineNs() - now);
        for (int i = 0; i < links.length; i++) {
            waitNs = Math.min(waitNs, links[i].waitNs(now));
        }
        return waitNs;
    }

    /**
     * Sets whether the loop sleeps on when members send something. {@link #readAtRest} finds it in the next turn, which
     * begins after a heartbeat at the latest. A connection with a part of a frame still wakes the loop, because the
     * rest of a large frame does not fit the socket's buffer.
     */
    public void rest(final boolean on) {
        isQuiescent = on;
        for (int i = 0; i < links.length; i++) {
            if (links[i].current() != null) {
                final PeerConnection current = links[i].current();
                current.interestIn(SelectionKey.OP_READ, !on || current.hasPartOfAFrame());
            }
        }
    }

    /** Reads what the members have sent without waking the loop. */
    public void readAtRest(final long now) {
        for (int i = 0; i < links.length && isQuiescent; i++) {
            final PeerConnection current = links[i].current();
            if (current == null) {
                continue;
            }
            readUnasked(current, now);
        }
    }

    private static void readUnasked(final PeerConnection connection, final long now) {
        try {
            connection.readUnasked(now);
        } catch (IOException | ProtocolException e) {
            connection.onFailure(e);
        }
    }

    /** Lets a connection be read in one of the next turns, which begin at once. */
    void readAgain(final PeerConnection connection) {
        if (!connection.isToBeReadAgain) {
            connection.isToBeReadAgain = true;
            unread.addLast(connection);
        }
    }

    /** Whether a connection holds bytes that can be read without a wait. */
    public boolean holdBytes() {
        return !unread.isEmpty();
    }

    /** Takes what has come through the gate, and reads what no selector reports. */
    public void readHeld(final long now) {
        if (gate != null) {
            for (TlsHandshaker.Passed passed = gate.next(); passed != null; passed = gate.next()) {
                onPassed(passed, now);
            }
        }
        for (int i = unread.size(); i > 0; i--) {
            final PeerConnection next = unread.pollFirst();
            next.isToBeReadAgain = false;
            if (next.isOpen()) {
                readUnasked(next, now);
            }
        }
    }

    private void onPassed(final TlsHandshaker.Passed passed, final long now) {
        if (passed.dialed() != null) {
            passed.dialed().onPassed(passed, now);
        } else if (passed.wire() != null) {
            welcome(passed.socket(), passed.wire());
        } else if (passed.failure() != null) {
            logRefusal(passed.address(), passed.failure());
        }
    }

    /** Users may have certificates of the same signer. They are sent away before they hear anything of the cluster. */
    private void welcome(final SocketChannel socket, final Transport wire) {
        if (tls().peers() == TlsMode.ONLY && !greeting.isOfMember(wire.certificate())) {
            final String address = Sockets.remoteAddress(socket);
            wire.close();
            logRefusal(
                    address,
                    "refused: its certificate is for " + CertificateNames.describe(wire.certificate())
                            + ", which is no other member's host");
            return;
        }
        greet(socket, wire);
    }

    /** Somebody has connected to the peer port. */
    public void onAccepted(final SocketChannel channel) {
        if (gate == null) {
            greet(channel, Transport.plain(channel));
        } else {
            gate.accepted(channel);
        }
    }

    private void greet(final SocketChannel channel, final Transport wire) {
        if (strangers.size() == maxStrangers) {
            strangers.peekFirst().close("too many connections without a handshake");
        }
        final PeerConnection stranger = PeerConnection.accepted(this, channel, wire, nowNs);
        strangers.addLast(stranger);
        try {
            stranger.begin();
        } catch (IOException e) {
            stranger.onFailure(e);
            return;
        }
        if (wire.mayHoldBytes()) {
            readAgain(stranger);
        }
    }

    /** Whether frames can go to that member now. */
    public boolean isConnected(final int member) {
        final PeerLink link = link(member);
        return link != null && link.current() != null;
    }

    /** Whether frames to that member go by TLS. */
    public boolean isEncrypted(final int member) {
        return isConnected(member) && link(member).current().isEncrypted();
    }

    /** Ends all connections, without telling the replica. */
    public void close() {
        for (final PeerLink link : links) {
            link.discard();
        }
        for (final PeerConnection stranger : strangers) {
            stranger.discard();
        }
        strangers.clear();
        if (gate != null) {
            gate.close();
        }
    }

    // What the connections ask.

    /** A member asks for this one's clock, or tells its own: the next entry, perhaps of this turn, is stamped by it. */
    void onClockReading(final int member, final ClockReading reading) {
        final long beforeMs = clock.stampMs();
        clock.onReading(member, reading);
        if (clock.stampMs() != beforeMs) {
            replica.time(nowNs, clock.stampMs());
        }
    }

    /** The link to a member; null for one that is no peer. */
    public PeerLink link(final int member) {
        for (int i = 0; i < links.length; i++) {
            if (links[i].id() == member) {
                return links[i];
            }
        }
        return null;
    }

    /**
     * The address that a connection to {@code target} is to leave from; null lets the system choose. The bind address
     * is used only if the operator named it, and if packets from it can reach the target at all: not from loopback to
     * another machine.
     */
    InetAddress sourceFor(final InetAddress target) {
        final InetAddress source = settings.bindAddress();
        final boolean fits = !source.isAnyLocalAddress()
                && source.isLoopbackAddress() == target.isLoopbackAddress()
                && source.getClass() == target.getClass();
        return settings.pinSource() && fits ? source : null;
    }

    /** Connections that have not said whose they are. */
    public int strangers() {
        return strangers.size();
    }

    void forgetStranger(final PeerConnection stranger) {
        strangers.remove(stranger);
    }

    void onStrangerClosed(final PeerConnection stranger, final String reason) {
        strangers.remove(stranger);
        logRefusal(stranger.address(), reason);
    }

    private void logRefusal(final String address, final String reason) {
        if (refusals.permits(nowNs)) {
            LOG.warn("port=peer from={} closed=\"{}\"{}", address, reason, refusals.omitted());
        }
    }

    /**
     * Holds a certificate against the host that the settings name for a member, so that no member can say that it is
     * another. While plain connections are taken too, it would guard nothing to refuse one.
     *
     * @param certificate null if the connection is plain
     */
    void checkCertificate(final int member, final X509Certificate certificate) {
        final String reason = greeting.certificateRefusal(member, certificate);
        if (reason == null) {
            return;
        }
        if (tls().peers() == TlsMode.ONLY) {
            throw new ProtocolException("refused: " + reason);
        }
        if (misnomers.permits(nowNs)) {
            LOG.warn("peer={}: {}; tls-peers=only will refuse it{}", member, reason, misnomers.omitted());
        }
    }

    TlsSettings tls() {
        return settings.tls();
    }

    TlsHandshaker gate() {
        return gate;
    }

    OutputBuffer newOutput() {
        return new OutputBuffer(outputs, NetLimits.FIRST_OUTPUT_CHUNK_BYTES, NetLimits.FIRST_OUTPUT_CHUNK_BYTES);
    }

    Chunk takeInput() {
        return inputs.take(inputBytes);
    }

    BufferPool inputs() {
        return inputs;
    }

    /** What is said, and checked, when a connection begins. */
    PeerHandshake greeting() {
        return greeting;
    }

    FrameReader reader() {
        return reader;
    }

    Selector selector() {
        return selector;
    }

    PendingWrites writes() {
        return writes;
    }

    ReplicaPort replica() {
        return replica;
    }

    ClusterClock clock() {
        return clock;
    }

    int memberId() {
        return settings.nodeId();
    }

    long term() {
        return replica.term();
    }

    int maxOutputBytes() {
        return maxOutputBytes;
    }

    long silenceNs() {
        return settings.silenceNs();
    }

    long nowNs() {
        return nowNs;
    }
}
