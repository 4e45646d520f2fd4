package io.quorumlog.net.peer;

import io.quorumlog.codec.ProtocolException;
import io.quorumlog.codec.peer.ClockReading;
import io.quorumlog.codec.peer.FrameTooLargeException;
import io.quorumlog.codec.peer.Handshake;
import io.quorumlog.codec.peer.KeepAlive;
import io.quorumlog.codec.peer.MessageKind;
import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.net.io.Chunk;
import io.quorumlog.net.io.Connection;
import io.quorumlog.net.io.NetLimits;
import io.quorumlog.net.io.NetSettings;
import io.quorumlog.net.io.PeekedChannel;
import io.quorumlog.net.io.Sockets;
import io.quorumlog.net.io.TlsHandshaker;
import io.quorumlog.net.io.Transport;
import io.quorumlog.replica.MemberSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.agrona.MutableDirectBuffer;

/**
 * One TCP connection to another member. The package's comment describes the steps of the handshake. Both ends consider
 * the connection up only after the last step, so a spurious connection (to a wrong address, or a stale one in the
 * backlog of a peer that was paused) never replaces a working one.
 *
 * <p>Once the connection is up, nothing is allocated per message.
 */
final class PeerConnection extends Connection implements TlsHandshaker.Dialer {
    private static final long PROMPT_REFUSAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int KEEP_ALIVES_PER_TIMEOUT = 4;

    private enum Stage {
        CONNECTING,
        /** The {@link TlsHandshaker} holds the socket. */
        TLS_HANDSHAKE,
        PEER_HANDSHAKE,
        CONFIRMING,
        UP
    }

    private final PeerLinks links;
    private final boolean isDialed;
    private final String address;
    private final KeepAlive keepAlive = new KeepAlive();
    private PeerLink link;
    private Stage stage;
    /** Whether the peer has been sent this member's cluster ID, which may become known only later. */
    private boolean hasNamedCluster;
    /** Upper half of the cluster ID that the peer reported. Both halves are 0 until it reports one. */
    private long theirClusterHigh;

    private long theirClusterLow;

    private int theirId;
    private long theirIncarnation;
    private int theirMaxEntryBytes;

    private int theirElectionTimeoutMs;
    private MemberSettings theirSettings;
    private boolean isPeerOnPageCache;

    private int theirMaxFrameBytes = Integer.MAX_VALUE;
    private Chunk input;
    private final long dialedNs;
    private long connectedNs;
    private long deadlineNs;
    private long lastReceivedNs;
    private long lastSentNs;
    private long nowNs;

    /** Whether this connection is queued for reading; changed by {@link PeerLinks} only. */
    boolean isToBeReadAgain;

    private PeerConnection(
            final PeerLinks links,
            final SocketChannel channel,
            final Transport transport,
            final String address,
            final PeerLink link,
            final long nowNs) {
        super(channel, transport, links.newOutput(), links.writes());
        this.links = links;
        this.address = address;
        this.link = link;
        this.isDialed = link != null;
        this.stage = isDialed ? Stage.CONNECTING : Stage.PEER_HANDSHAKE;
        this.nowNs = nowNs;
        this.dialedNs = nowNs;
        this.deadlineNs = nowNs + (isDialed ? link.connectTimeoutNs(nowNs) : NetLimits.HANDSHAKE_NS);
    }

    /** Creates an outgoing connection. The socket is connecting or already connected. */
    static PeerConnection dialed(
            final PeerLinks links,
            final SocketChannel channel,
            final String address,
            final PeerLink link,
            final long now) {
        return new PeerConnection(links, channel, Transport.plain(channel), address, link, now);
    }

    /** Creates an incoming connection, whose remote end has not identified itself yet. */
    static PeerConnection accepted(
            final PeerLinks links, final SocketChannel channel, final Transport transport, final long nowNs) {
        return new PeerConnection(links, channel, transport, Sockets.remoteAddress(channel), null, nowNs);
    }

    /** Registers the socket with the loop's selector. */
    void begin() throws IOException {
        if (!isDialed) {
            input = links.inputs().take(NetLimits.MAX_HANDSHAKE_BYTES + 1);
            register(links.selector(), SelectionKey.OP_READ);
        } else if (channel.isConnected()) {
            register(links.selector(), 0);
            onConnected();
        } else {
            register(links.selector(), SelectionKey.OP_CONNECT);
        }
    }

    String address() {
        return address;
    }

    long lastReceivedNs() {
        return lastReceivedNs;
    }

    long lastSentNs() {
        return lastSentNs;
    }

    /**
     * While a large frame arrives, the leader hears nothing else from this member, and it steps down after an election
     * timeout of silence.
     */
    long keepAliveIntervalNs() {
        if (!hasPartOfAFrame()) {
            return NetSettings.KEEP_ALIVE_NS;
        }
        final long timeoutNs = theirElectionTimeoutMs > 0
                ? TimeUnit.MILLISECONDS.toNanos(theirElectionTimeoutMs)
                : links.electionTimeoutNs();
        return Math.min(NetSettings.KEEP_ALIVE_NS, timeoutNs / KEEP_ALIVES_PER_TIMEOUT);
    }

    int theirElectionTimeoutMs() {
        return theirElectionTimeoutMs;
    }

    /** Returns the state and settings that the peer reported in its handshake. */
    MemberSettings theirSettings() {
        return theirSettings;
    }

    /** Called when the cluster's feature level has risen. Disconnects a peer that does not support the new level. */
    void onLevel() {
        final String reason = stage == Stage.UP
                ? links.replica().levelRefusal(theirSettings.speaks(), theirSettings.supports())
                : null;
        if (reason != null) {
            close("refused: " + reason);
        }
    }

    /** Whether the peer reported that it acknowledges entries before they are flushed. */
    boolean isPeerOnPageCache() {
        return isPeerOnPageCache;
    }

    /** Returns the value from the peer's handshake that identifies its process. */
    long theirIncarnation() {
        return theirIncarnation;
    }

    /** Returns when this connection times out unless it is up by then. */
    long deadlineNs() {
        return deadlineNs;
    }

    /** Returns the reason to report when the deadline has passed. */
    String timeoutReason() {
        return stage == Stage.CONNECTING
                ? "no answer within " + (deadlineNs - dialedNs) / 1_000_000 + " ms"
                : "no handshake within " + NetLimits.HANDSHAKE_NS / 1_000_000 + " ms";
    }

    boolean isEncrypted() {
        return transport().isEncrypted();
    }

    // Sending.

    /**
     * Claims space for a frame. Returns null if so much is queued that the frame must be dropped. All queued bytes are
     * in one buffer, so a maximum-size claim wastes nothing if little of it is used. (The handshake may still be queued
     * in a small buffer before that one.)
     */
    MutableDirectBuffer claim(final int maxLength) {
        if (output.heldBytes() + output.growthFor(maxLength)
                > links.maxOutputBytes() + NetLimits.FIRST_OUTPUT_CHUNK_BYTES) {
            return null;
        }
        return output.claim(maxLength);
    }

    long queuedBytes() {
        return output.queuedBytes();
    }

    void commit(final int length, final long now) {
        output.commit(length);
        if (length > 0) {
            lastSentNs = now;
            outputQueued();
        }
        if (length > theirMaxFrameBytes) {
            // Send the frame anyway, so that the peer also logs the mismatch in its settings.
            link.sizes().onSent(now, length, theirMaxEntryBytes);
        }
    }

    /** Sends a keep-alive. It is skipped if there is no room, because enough other frames are then in flight. */
    void sendKeepAlive(final long now) {
        final MutableDirectBuffer buffer = claim(KeepAlive.LENGTH);
        if (buffer != null) {
            keepAlive.wrapAndEncode(buffer, output.claimedOffset(), links.memberId(), links.term());
            commit(KeepAlive.LENGTH, now);
        }
    }

    private void sendHandshake(final boolean refusesDuplicate) {
        final MutableDirectBuffer buffer = output.claim(Handshake.MAX_LENGTH);
        commit(links.peerHandshake().encode(buffer, output.claimedOffset(), theirId, refusesDuplicate), links.nowNs());
        hasNamedCluster = links.peerHandshake().isClusterKnown();
    }

    /**
     * Called when this member has learned its cluster ID. A connection that came up earlier is sent the ID in another
     * handshake. A peer that has reported a different cluster in the meantime is refused now.
     */
    void onClusterKnown() {
        if (stage != Stage.UP || hasNamedCluster) {
            return;
        }
        sendHandshake(false);
        final String reason = links.peerHandshake()
                .clusterRefusal(link.id(), theirClusterHigh, theirClusterLow, theirSettings.blank());
        if (reason != null) {
            // The peer must be able to see the reason, as with the initial handshake.
            writeAtOnce();
            close("refused: " + reason);
        }
    }

    /** Tells the peer that it was removed, and disconnects. If the message is lost, its next handshake is told the same. */
    void onRemoved() {
        sendHandshake(false);
        writeAtOnce();
        close("it was removed from the cluster");
    }

    /** Writes as much as the socket takes now. */
    void writeAtOnce() {
        try {
            transport().write(output, new ByteBuffer[NetLimits.BUFFERS_PER_WRITE]);
        } catch (final IOException e) {
            // The next regular write reports it, unless the connection is closed before that.
            return;
        }
    }

    // Receiving.

    @Override
    public void onReady(final long now) throws IOException {
        if (!isOpen()) {
            return;
        }
        nowNs = now;
        if (stage == Stage.CONNECTING) {
            if (channel.finishConnect()) {
                interestIn(SelectionKey.OP_CONNECT, false);
                onConnected();
            }
            return;
        }
        if (isReady(SelectionKey.OP_WRITE)) {
            onWritable();
        }
        if (isReady(SelectionKey.OP_READ)) {
            read();
        }
    }

    boolean hasPartOfAFrame() {
        return input.length() > 0;
    }

    /** Reads even though the selector has not reported the socket. */
    void readUnselected(final long now) throws IOException {
        nowNs = now;
        read();
    }

    private void onConnected() {
        link.onConnected(nowNs - dialedNs);
        connectedNs = nowNs;
        if (link.dialsTls()) {
            stage = Stage.TLS_HANDSHAKE;
            deadlineNs = nowNs + 2 * NetLimits.PEER_TLS_HANDSHAKE_NS; // the handshaker times out first
            links.tlsHandshaker().dialed(channel, this);
        } else {
            beginPeerHandshake();
        }
    }

    private void beginPeerHandshake() {
        stage = Stage.PEER_HANDSHAKE;
        deadlineNs = nowNs + NetLimits.HANDSHAKE_NS;
        interestIn(SelectionKey.OP_READ, true);
        input = links.takeInput();
        sendHandshake(false);
    }

    /** Called when the TLS handshake of this outgoing connection has succeeded or failed. */
    @Override
    public void onTlsResult(final TlsHandshaker.Result result, final long now) {
        if (!isOpen()) {
            return;
        }
        nowNs = now;
        if (result.transport() == null) {
            // A peer that is starting or overloaded has bound its port but does not answer. That is no reason for
            // plaintext.
            if (!result.isTimeout() && isPrompt()) {
                link.onTlsFailed();
            }
            close(result.failure());
            return;
        }
        transport(result.transport());
        beginPeerHandshake();
        links.readAgain(this);
    }

    private void read() throws IOException {
        int budget = NetLimits.PEER_READ_BYTES_PER_ITERATION;
        while (budget > 0) {
            makeRoom();
            final ByteBuffer space = input.space();
            final int room = Math.min(space.remaining(), NetLimits.PEER_READ_AHEAD_BYTES);
            space.limit(space.position() + room);
            final int count = read(space);
            if (count < 0) {
                throw new IOException("closed by the other end");
            }
            input.tail += count;
            budget -= count;
            if (count > 0) {
                lastReceivedNs = nowNs;
                takeFrames();
                budget = links.replica().hasReceivedEnough() ? 0 : budget;
            }
            if (!isOpen() || count < room && !transport().mayHoldBytes()) {
                return;
            }
        }
        if (transport().mayHoldBytes()) {
            links.readAgain(this);
        }
    }

    /** The remaining bytes are less than one frame. After they are moved to the front, the whole frame fits. */
    private void makeRoom() {
        if (input.head == input.tail) {
            input.head = 0;
            input.tail = 0;
        } else if (input.room() < NetLimits.PEER_READ_AHEAD_BYTES) {
            input.moveToFront();
        }
    }

    private void takeFrames() throws IOException {
        while (isOpen()) {
            if (stage != Stage.UP) {
                checkHandshakeLength();
            }
            final int length = links.reader().frameLength(input.buffer, input.head, input.tail);
            if (length == 0) {
                reportEntriesInFlight();
                return;
            }
            final PeerMessage message = links.reader().message(input.buffer, input.head, length);
            input.head += length;
            onMessage(message);
        }
    }

    /** A frame of entries may take long to arrive. Meanwhile, the part received shows that the leader is alive. */
    private void reportEntriesInFlight() {
        if (stage != Stage.UP || input.length() < PeerMessage.HEADER_LENGTH) {
            return;
        }
        final byte kind = input.buffer.getByte(input.head + PeerMessage.KIND_OFFSET);
        if (kind == MessageKind.APPEND_ENTRIES || kind == MessageKind.BATCH_PART) {
            final long term = input.buffer.getLong(input.head + PeerMessage.TERM_OFFSET, ByteOrder.LITTLE_ENDIAN);
            links.replica().onEntriesInFlight(link.id(), term);
        }
    }

    private void checkHandshakeLength() {
        if (input.length() < PeerMessage.KIND_OFFSET) {
            return;
        }
        final int length = input.buffer.getInt(input.head, ByteOrder.LITTLE_ENDIAN);
        if (PeekedChannel.isTls(length)) {
            throw new ProtocolException("the peer uses TLS, but tls-peers is off on this node");
        }
        if (length < 0 || length > NetLimits.MAX_HANDSHAKE_BYTES) {
            throw new ProtocolException(
                    "expected a handshake, but got a frame of " + Integer.toUnsignedString(length) + " bytes");
        }
    }

    private void onMessage(final PeerMessage message) throws IOException {
        switch (stage) {
            case PEER_HANDSHAKE -> {
                if (message instanceof Handshake handshake) {
                    onHandshake(handshake);
                } else {
                    throw new ProtocolException("expected a handshake, but got " + message);
                }
            }
            case CONFIRMING -> onConfirmation(message);
            case UP -> onPeerMessage(message);
            case CONNECTING, TLS_HANDSHAKE -> throw new IllegalStateException("bytes before the connection");
        }
    }

    private void onHandshake(final Handshake handshake) throws IOException {

        theirId = handshake.from();
        theirIncarnation = handshake.incarnation();
        if (isDialed) {
            check(handshake);
            sendKeepAlive(nowNs);
            becomeUp();
            return;
        }
        if (links.peerHandshake().isProbe(handshake)) {
            if (!PeerHandshake.hasCluster(handshake)) {
                // This node may be dialing that member at another address.
                sendHandshake(false);
                writeAtOnce();
            }
            throw new IOException("the members have not changed"); // Not worth logging.
        }
        sendHandshake(links.peerHandshake().isDuplicateProcess(theirId, handshake.incarnation()));
        try {
            check(handshake);
        } catch (final ProtocolException e) {
            // The remote end must receive our handshake before the connection is closed.
            writeAtOnce();
            throw e;
        }
        stage = Stage.CONFIRMING;
    }

    /**
     * Refuses the remote end if its handshake is not that of a valid peer. Otherwise records its settings and cluster
     * ID.
     */
    private void check(final Handshake handshake) {
        if (link != null
                && handshake.from() == link.id()
                && links.peerHandshake().reportsRemoval(handshake)) {
            links.checkCertificate(handshake.from(), transport().certificate());
            links.replica().onRemoved(handshake.from());
            throw new ProtocolException("this node was removed from the cluster");
        }
        final String reason = links.peerHandshake().refusal(handshake, isDialed ? link : null);
        if (reason != null) {
            throw new ProtocolException("refused: " + reason);
        }
        links.checkCertificate(handshake.from(), transport().certificate());
        final int largest = handshake.maxEntryBytes();
        if (largest >= 1 && largest <= LogRecord.MAX_PAYLOAD_BYTES) {
            theirMaxEntryBytes = largest;
            theirMaxFrameBytes = new PeerLimits(largest).maxFrameBytes();
        }
        theirElectionTimeoutMs = handshake.electionTimeoutMs();
        theirSettings = PeerHandshake.settingsOf(handshake);
        isPeerOnPageCache = handshake.isPageCache();
        theirClusterHigh = handshake.clusterIdHigh();
        theirClusterLow = handshake.clusterIdLow();
    }

    private void onConfirmation(final PeerMessage message) throws IOException {
        if (!(message instanceof KeepAlive) || message.from() != theirId) {
            throw new ProtocolException("expected a handshake confirmation, but got " + message);
        }
        if (links.peerHandshake().isDuplicateProcess(theirId, theirIncarnation)) {
            throw new ProtocolException("another process has connected as member " + theirId + " meanwhile");
        }
        if (links.replica().directory().isRemoved(theirId) || !links.hasRoomFor(theirId)) {
            throw new ProtocolException("member " + theirId + " is no longer admitted");
        }
        link = links.linkFor(theirId);
        if (link.isFirstDialer() && link.current() != null && link.current().isDialed) {
            throw new IOException("both sides have connected"); // Not worth logging.
        }
        final Chunk larger = links.takeInput();
        larger.buffer.putBytes(0, input.buffer, input.head, input.length());
        larger.tail = input.length();
        links.inputs().release(input);
        input = larger;
        links.removeUnidentified(this);
        becomeUp();
    }

    private void becomeUp() {
        stage = Stage.UP;
        output.chunkBytes(links.maxOutputBytes());
        lastReceivedNs = nowNs;
        link.onUp(this, nowNs);
        if (links.peerHandshake().isClusterKnown()) {
            onClusterKnown();
        }
    }

    private void onPeerMessage(final PeerMessage message) {
        if (message == null) {
            // A message from a newer version, which this version may ignore.
            return;
        }
        if (message.from() != link.id()) {
            throw new ProtocolException(
                    "frame from member " + message.from() + " on member " + link.id() + "'s connection");
        }
        if (message instanceof KeepAlive) {
            links.replica().onPeerAlive(link.id());
            return;
        }
        if (message instanceof ClockReading reading) {
            links.replica().onPeerAlive(link.id());
            links.onClockReading(link.id(), reading);
            return;
        }
        if (message instanceof Handshake handshake) {
            // The peer did not know its cluster ID at first, and reports it now.
            check(handshake);
            return;
        }
        links.replica().onPeerMessage(link.id(), message);
    }

    // Closing.

    @Override
    public void onWritten() {
        // The replica claims space itself when it wants to send. However, a read may have been waiting for a TLS
        // response to be written.
        if (stage == Stage.UP && transport().mayHoldBytes()) {
            links.readAgain(this);
        }
    }

    @Override
    public void onFailure(final Exception reason) {
        if (isDialed && stage != Stage.UP && reason instanceof SSLException && isPrompt()) {
            // With TLS 1.3, the server rejects a certificate only after the client considers the handshake complete.
            link.onTlsFailed();
        }
        if (!isDialed && stage != Stage.UP && reason instanceof IOException) {
            // An incoming connection that ends before it is up is not logged: it was a health check, or a member that
            // gave up before this node was running.
            links.removeUnidentified(this);
            discard();
            return;
        }
        if (stage == Stage.UP && reason instanceof FrameTooLargeException tooLarge) {
            link.sizes().onRefused(links.nowNs(), tooLarge.frameBytes(), theirMaxEntryBytes);
        }
        close(reason.getMessage() == null ? reason.getClass().getSimpleName() : reason.getMessage());
    }

    /** A refusal ends a handshake at once. A later end may be the timeout of an overloaded member. */
    private boolean isPrompt() {
        return links.nowNs() - connectedNs < PROMPT_REFUSAL_NS;
    }

    /** Closes the connection and logs the reason. Notifies the replica if the connection was up. */
    void close(final String reason) {
        if (!isOpen()) {
            return;
        }
        final boolean wasUp = stage == Stage.UP;
        discard();
        if (wasUp) {
            link.onDown(this, reason, links.nowNs());
        } else if (isDialed) {
            link.onAttemptFailed(reason, links.nowNs());
        } else {
            links.onUnidentifiedClosed(this, reason);
        }
    }

    /** Closes the connection without logging or notifying the replica. */
    void discard() {
        closeSocket();
        if (input != null) {
            links.inputs().release(input);
            input = null;
        }
    }
}
