package io.quorumlog.net.peer;

import io.quorumlog.clock.ClusterClock;
import io.quorumlog.codec.ProtocolException;
import io.quorumlog.codec.peer.ClockReading;
import io.quorumlog.codec.peer.FrameReader;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.membership.PeerTransport;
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
import io.quorumlog.replica.ReplicaPort;
import io.quorumlog.tls.CertificateNames;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.agrona.MutableDirectBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All peer connections: the links to the other members, and the connections on the peer port that have not identified
 * themselves yet. Loop thread only.
 */
public final class PeerLinks implements PeerTransport {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLinks.class);

    private final NetSettings settings;
    private final Selector selector;
    private final PendingWrites writes;
    private final Function<String, HostResolver> lookups;
    private final int maxPeers;
    private final BufferPool inputs;
    private final BufferPool outputs;
    private final FrameReader reader;
    private final int inputBytes;
    private final int maxOutputBytes;
    private final int maxUnidentified;
    private final ArrayDeque<PeerConnection> unidentified = new ArrayDeque<>(NetLimits.MAX_UNIDENTIFIED_PEERS);
    /** Connections with buffered input that the selector does not report. */
    private final ArrayDeque<PeerConnection> unread = new ArrayDeque<>();
    /** Detects TLS on peer connections and performs the TLS handshakes; null if peer TLS is off. */
    private final TlsHandshaker tlsHandshaker;

    private final LogRateLimiter refusals = new LogRateLimiter(3, TimeUnit.SECONDS.toNanos(10));
    private final LogRateLimiter certificateMismatches = new LogRateLimiter(1, TimeUnit.MINUTES.toNanos(10));
    /** In ascending order of IDs. Replaced, never modified. */
    private PeerLink[] links = {};
    /** The version of the directory that the links reflect; -1 if they must be updated anyway. */
    private int directoryVersion = -1;

    private ReplicaPort replica;
    private ClusterClock clock;
    private PeerHandshake peerHandshake;
    private long nowNs;
    private PeerConnection claimed;
    /** Whether the links have been notified that the cluster ID is known. */
    private boolean hasToldCluster;

    /** The feature level of which the links were last notified. */
    private int toldLevel;

    /** See {@link #setQuiescent}. */
    private boolean isQuiescent;

    /**
     * @param memory the sizes of the connections' buffers
     * @param maxUnidentified maximum number of unidentified connections; exceeding it closes the oldest
     * @param resolvers runs DNS lookups
     * @param wakeup wakes the loop
     * @throws IOException if a selector cannot be opened
     */
    public PeerLinks(
            final NetSettings settings,
            final NetMemory memory,
            final int maxUnidentified,
            final Selector selector,
            final PendingWrites writes,
            final Executor resolvers,
            final Runnable wakeup)
            throws IOException {
        this.settings = settings;
        this.tlsHandshaker =
                tls().peers() == TlsMode.OFF ? null : TlsHandshaker.forMembers(tls(), maxUnidentified, wakeup);
        this.maxUnidentified = maxUnidentified;
        this.selector = selector;
        this.writes = writes;
        this.reader = new FrameReader(settings.peerLimits());
        this.inputBytes = memory.peerInputBytes();
        this.maxOutputBytes = memory.peerOutputBytes();
        // The number of connections and their individual limits bound the buffers in use. Only free buffers need a
        // limit here.
        final int peers = settings.peerIds().length;
        final long unidentifiedBytes = (long) maxUnidentified * NetLimits.FIRST_OUTPUT_CHUNK_BYTES;
        this.inputs = new BufferPool(Long.MAX_VALUE, (long) peers * inputBytes + unidentifiedBytes);
        this.outputs = new BufferPool(Long.MAX_VALUE, (long) peers * maxOutputBytes + unidentifiedBytes);
        // Preallocate, because a candidate writes to all other members in one iteration while the whole cluster waits.
        outputs.prepare(peers, maxOutputBytes);
        this.maxPeers = memory.maxPeers();
        this.lookups = host -> new HostResolver(host, InetAddress::getAllByName, resolvers, wakeup);
    }

    public void start(final ReplicaPort target, final ClusterClock clusterClock, final long now) {
        replica = target;
        clock = clusterClock;
        clock.setVoters(id -> target.directory().members().isVoter(id));
        peerHandshake = new PeerHandshake(settings, this, target);
        nowNs = now;
        if (tlsHandshaker != null) {
            tlsHandshaker.start();
        }
        updateLinks();
    }

    /** Follows the directory. A connected node that it does not name is kept, because the directory may be behind. */
    private void updateLinks() {
        final PeerDirectory directory = replica.directory();
        for (final PeerLink link : links) {
            if (directory.isRemoved(link.id())) {
                link.onRemoved();
            }
        }
        setLinks(IntStream.concat(
                Arrays.stream(directory.peerIds()),
                Arrays.stream(links).filter(link -> link.current() != null).mapToInt(PeerLink::id)));
        directoryVersion = directory.version();
    }

    private void setLinks(final IntStream wanted) {
        final int[] ids = wanted.distinct().sorted().toArray();
        final PeerLink[] next = new PeerLink[ids.length];
        for (int i = 0; i < ids.length; i++) {
            next[i] = link(ids[i]) != null ? link(ids[i]) : new PeerLink(this, ids[i], settings, nowNs);
            next[i].follow(replica.directory(), lookups);
        }
        for (final PeerLink link : links) {
            if (Arrays.binarySearch(ids, link.id()) < 0) {
                link.discard();
            }
        }
        links = next;
        clock.setPeers(ids);
    }

    /** Returns the link for a node whose connection was admitted, which the directory may not name yet. */
    PeerLink linkFor(final int member) {
        if (link(member) == null) {
            setLinks(IntStream.concat(Arrays.stream(links).mapToInt(PeerLink::id), IntStream.of(member)));
        }
        return link(member);
    }

    void onLinkDown(final int member) {
        if (!replica.directory().isPeer(member)) {
            directoryVersion = -1;
        }
    }

    /** Whether there is memory for a connection to this member. */
    boolean hasRoomFor(final int member) {
        return isConnected(member)
                || Arrays.stream(links).filter(link -> link.current() != null).count() < maxPeers;
    }

    public int maxPeers() {
        return maxPeers;
    }

    // Sending.

    @Override
    public MutableDirectBuffer claim(final int member, final int maxLength) {
        final PeerLink link = link(member);
        claimed = link == null ? null : link.current();
        return claimed == null ? null : claimed.claim(maxLength);
    }

    @Override
    public long queuedBytes(final int member) {
        final PeerLink link = link(member);
        return link == null || link.current() == null ? 0 : link.current().queuedBytes();
    }

    @Override
    public int claimedOffset() {
        return claimed.output.claimedOffset();
    }

    @Override
    public void commit(final int length) {
        claimed.commit(length, nowNs);
    }

    @Override
    public void writeClaimed() {
        claimed.writeAtOnce();
    }

    // Called by the event loop.

    public void time(final long now) {
        nowNs = now;
    }

    /** Runs the due timers of the links and of the unidentified connections. */
    public void fireTimers() {
        if (replica.directory().version() != directoryVersion) {
            updateLinks();
        }
        if (!hasToldCluster && peerHandshake.isClusterKnown()) {
            hasToldCluster = true;
            for (final PeerLink link : links) {
                link.onClusterKnown();
            }
        }
        if (replica.neededLevel() != toldLevel) {
            toldLevel = replica.neededLevel();
            for (final PeerLink link : links) {
                link.onLevel();
            }
        }
        for (int i = 0; i < links.length; i++) {
            links[i].fireTimers(nowNs);
        }
        while (!unidentified.isEmpty() && nowNs - unidentified.peekFirst().deadlineNs() >= 0) {
            final PeerConnection oldest = unidentified.peekFirst();
            oldest.close(oldest.timeoutReason());
        }
    }

    /** Returns the time until the next timer is due. */
    public long waitNs(final long now) {
        if (replica.directory().version() != directoryVersion) {
            return 0;
        }
        long waitNs = unidentified.isEmpty()
                ? Long.MAX_VALUE
                : Math.max(0, unidentified.peekFirst().deadlineNs() - now);
        for (int i = 0; i < links.length; i++) {
            waitNs = Math.min(waitNs, links[i].waitNs(now));
        }
        return waitNs;
    }

    /**
     * Sets quiescent mode, in which input from peers does not wake the loop. {@link #readWhileQuiescent} reads it in
     * the next iteration, which starts after one heartbeat interval at the latest. A connection with a partial frame
     * still wakes the loop, because the rest of a large frame does not fit in the socket's buffer.
     */
    public void setQuiescent(final boolean on) {
        isQuiescent = on;
        for (int i = 0; i < links.length; i++) {
            if (links[i].current() != null) {
                final PeerConnection current = links[i].current();
                current.interestIn(SelectionKey.OP_READ, !on || current.hasPartOfAFrame());
            }
        }
    }

    /** In quiescent mode, reads the input that arrived without waking the loop. */
    public void readWhileQuiescent(final long now) {
        for (int i = 0; i < links.length && isQuiescent; i++) {
            final PeerConnection current = links[i].current();
            if (current == null) {
                continue;
            }
            readUnselected(current, now);
        }
    }

    private static void readUnselected(final PeerConnection connection, final long now) {
        try {
            connection.readUnselected(now);
        } catch (IOException | ProtocolException e) {
            connection.onFailure(e);
        }
    }

    /** Schedules a connection to be read in an upcoming iteration. The loop does not block until then. */
    void readAgain(final PeerConnection connection) {
        if (!connection.isToBeReadAgain) {
            connection.isToBeReadAgain = true;
            unread.addLast(connection);
        }
    }

    /** Whether any connection has buffered input that can be read without waiting. */
    public boolean holdBytes() {
        return !unread.isEmpty();
    }

    /** Takes the results of the {@link TlsHandshaker}, and reads buffered input that the selector does not report. */
    public void readHeld(final long now) {
        if (tlsHandshaker != null) {
            for (TlsHandshaker.Result result = tlsHandshaker.next(); result != null; result = tlsHandshaker.next()) {
                onTlsResult(result, now);
            }
        }
        for (int i = unread.size(); i > 0; i--) {
            final PeerConnection next = unread.pollFirst();
            next.isToBeReadAgain = false;
            if (next.isOpen()) {
                readUnselected(next, now);
            }
        }
    }

    private void onTlsResult(final TlsHandshaker.Result result, final long now) {
        if (result.dialed() != null) {
            result.dialed().onTlsResult(result, now);
        } else if (result.transport() != null) {
            admit(result.socket(), result.transport());
        } else if (result.failure() != null) {
            logRefusal(result.address(), result.failure());
        }
    }

    /** Clients may have certificates from the same CA. Rejects them before they learn anything about the cluster. */
    private void admit(final SocketChannel socket, final Transport transport) {
        if (tls().peers() == TlsMode.ONLY && !peerHandshake.isOfMember(transport.certificate())) {
            final String address = Sockets.remoteAddress(socket);
            transport.close();
            logRefusal(
                    address,
                    "refused: its certificate is for " + CertificateNames.describe(transport.certificate())
                            + ", which is not the host of any other member; a new member needs ADD first");
            return;
        }
        beginPeerHandshake(socket, transport);
    }

    /** Handles a new connection on the peer port. */
    public void onAccepted(final SocketChannel channel) {
        if (tlsHandshaker == null) {
            beginPeerHandshake(channel, Transport.plain(channel));
        } else {
            tlsHandshaker.accepted(channel);
        }
    }

    private void beginPeerHandshake(final SocketChannel channel, final Transport transport) {
        if (unidentified.size() == maxUnidentified) {
            unidentified.peekFirst().close("too many connections without a handshake");
        }
        final PeerConnection connection = PeerConnection.accepted(this, channel, transport, nowNs);
        unidentified.addLast(connection);
        try {
            connection.begin();
        } catch (IOException e) {
            connection.onFailure(e);
            return;
        }
        if (transport.mayHoldBytes()) {
            readAgain(connection);
        }
    }

    /** Whether frames can currently be sent to the member. */
    public boolean isConnected(final int member) {
        final PeerLink link = link(member);
        return link != null && link.current() != null;
    }

    /** Whether the connection to the member uses TLS. */
    public boolean isEncrypted(final int member) {
        return isConnected(member) && link(member).current().isEncrypted();
    }

    /** Whether a connected member has {@code durability=page-cache}. */
    public boolean isOnPageCache(final int member) {
        return isConnected(member) && link(member).current().isPeerOnPageCache();
    }

    /** Closes all connections without notifying the replica. */
    public void close() {
        for (final PeerLink link : links) {
            link.discard();
        }
        for (final PeerConnection connection : unidentified) {
            connection.discard();
        }
        unidentified.clear();
        if (tlsHandshaker != null) {
            tlsHandshaker.close();
        }
    }

    // Called by the connections.

    /**
     * Handles a member's clock request or reading. The result applies to the timestamp of the next entry, which may be
     * appended in this same iteration.
     */
    void onClockReading(final int member, final ClockReading reading) {
        final long beforeMs = clock.stampMs();
        clock.onReading(member, reading);
        if (clock.stampMs() != beforeMs) {
            replica.time(nowNs, clock.stampMs());
        }
    }

    /** Returns the link to a member, or null if the ID is not that of a peer. */
    public PeerLink link(final int member) {
        for (int i = 0; i < links.length; i++) {
            if (links[i].id() == member) {
                return links[i];
            }
        }
        return null;
    }

    /**
     * Returns the source address for a connection to {@code target}, or null to let the system choose. The bind address
     * is used only if the operator specified it and it can reach the target; a loopback address cannot reach another
     * machine.
     */
    InetAddress sourceFor(final InetAddress target) {
        final InetAddress source = settings.bindAddress();
        final boolean fits = !source.isAnyLocalAddress()
                && source.isLoopbackAddress() == target.isLoopbackAddress()
                && source.getClass() == target.getClass();
        return settings.pinSource() && fits ? source : null;
    }

    /** Returns the number of connections that have not identified themselves. */
    public int unidentified() {
        return unidentified.size();
    }

    void removeUnidentified(final PeerConnection connection) {
        unidentified.remove(connection);
    }

    void onUnidentifiedClosed(final PeerConnection connection, final String reason) {
        unidentified.remove(connection);
        logRefusal(connection.address(), reason);
    }

    private void logRefusal(final String address, final String reason) {
        if (refusals.permits(nowNs)) {
            LOG.warn("port=peer from={} closed=\"{}\"{}", address, reason, refusals.omitted());
        }
    }

    /**
     * Checks a certificate against the member's configured host, so that no member can impersonate another. While
     * plaintext connections are also accepted, refusing it would add no security, so a mismatch is only logged.
     *
     * @param certificate null for a plaintext connection
     */
    void checkCertificate(final int member, final X509Certificate certificate) {
        final String reason = peerHandshake.certificateRefusal(member, certificate);
        if (reason == null) {
            return;
        }
        if (tls().peers() == TlsMode.ONLY) {
            throw new ProtocolException("refused: " + reason);
        }
        if (certificateMismatches.permits(nowNs)) {
            LOG.warn("peer={}: {}; tls-peers=only will refuse it{}", member, reason, certificateMismatches.omitted());
        }
    }

    TlsSettings tls() {
        return settings.tls();
    }

    TlsHandshaker tlsHandshaker() {
        return tlsHandshaker;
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

    PeerHandshake peerHandshake() {
        return peerHandshake;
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

    long electionTimeoutNs() {
        return settings.electionTimeoutNs();
    }

    long silenceNs() {
        return settings.silenceNs();
    }

    long nowNs() {
        return nowNs;
    }
}
