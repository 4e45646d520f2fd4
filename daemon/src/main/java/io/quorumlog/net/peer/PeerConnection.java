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
import javax.net.ssl.SSLException;
import org.agrona.MutableDirectBuffer;

/**
 * One connection to another member, from its first byte to its last. {@code docs/internals/peer-connections.md} has the steps of the
 * greeting. Both ends count the connection as up only after the last step. So one that was dialed by mistake (a wrong
 * address, or a peer that was paused and finds old connections in its queue) never replaces one that works.
 *
 * <p>Allocates nothing a message once it is up.
 */
final class PeerConnection extends Connection implements TlsHandshaker.Dialer {
    private enum Stage {
        CONNECTING,
        /** By TLS, at the gate. */
        SHAKING_HANDS,
        GREETING,
        CONFIRMING,
        UP
    }

    private final PeerLinks links;
    private final boolean isDialed;
    private final String address;
    private final KeepAlive keepAlive = new KeepAlive();
    private PeerLink link;
    private Stage stage;
    /** Whether the other end has been told this member's cluster id, which may become known only later. */
    private boolean hasNamedCluster;
    /** Upper half of the cluster id that the other end has named; both halves are 0 until it does. */
    private long theirClusterHigh;

    private long theirClusterLow;

    private long theirIncarnation;
    /** The other end's setting; 0 if it has not said. */
    private int theirMaxEntryBytes;

    private int theirElectionTimeoutMs;
    private MemberSettings theirSettings;
    private boolean isPeerOnPageCache;

    private int theirMaxFrameBytes = Integer.MAX_VALUE;
    private Chunk input;
    private long deadlineNs;
    private long lastReceivedNs;
    private long lastSentNs;
    private long nowNs;

    /** Whether this waits to be read; changed by {@link PeerLinks} only. */
    boolean isToBeReadAgain;

    private PeerConnection(
            final PeerLinks links,
            final SocketChannel channel,
            final Transport wire,
            final String address,
            final PeerLink link,
            final long nowNs) {
        super(channel, wire, links.newOutput(), links.writes());
        this.links = links;
        this.address = address;
        this.link = link;
        this.isDialed = link != null;
        this.stage = isDialed ? Stage.CONNECTING : Stage.GREETING;
        this.nowNs = nowNs;
        this.deadlineNs = nowNs + NetLimits.HANDSHAKE_NS;
    }

    /** A connection that this member begins; the socket is connecting, or connected already. */
    static PeerConnection dialed(
            final PeerLinks links,
            final SocketChannel channel,
            final String address,
            final PeerLink link,
            final long now) {
        return new PeerConnection(links, channel, Transport.plain(channel), address, link, now);
    }

    /** A connection that the other end has begun. It has not said yet who it is. */
    static PeerConnection accepted(
            final PeerLinks links, final SocketChannel channel, final Transport wire, final long nowNs) {
        return new PeerConnection(links, channel, wire, Sockets.remoteAddress(channel), null, nowNs);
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

    /** The peer's setting; 0 if it does not say. */
    int theirElectionTimeoutMs() {
        return theirElectionTimeoutMs;
    }

    /** What the peer said of itself and its settings. */
    MemberSettings theirSettings() {
        return theirSettings;
    }

    /** To be called when the cluster's level has risen: a peer that does not speak it can't take part any more. */
    void onLevel() {
        final String reason = stage == Stage.UP
                ? links.replica().levelRefusal(theirSettings.speaks(), theirSettings.supports())
                : null;
        if (reason != null) {
            close("refused: " + reason);
        }
    }

    /** Whether the peer said that it acknowledges entries before they are flushed. */
    boolean isPeerOnPageCache() {
        return isPeerOnPageCache;
    }

    /** Which process of the member the other end is, as it said in its handshake. */
    long theirIncarnation() {
        return theirIncarnation;
    }

    /** When this connection is given up, unless it is up by then. */
    long deadlineNs() {
        return deadlineNs;
    }

    /** The reason to give it up once the deadline has passed. */
    String lateness() {
        final long ms = NetLimits.HANDSHAKE_NS / 1_000_000;
        return stage == Stage.CONNECTING ? "no answer within " + ms + " ms" : "no handshake within " + ms + " ms";
    }

    /** Whether the frames go by TLS. */
    boolean isEncrypted() {
        return wire().isEncrypted();
    }

    // Sending.

    /**
     * Room for a frame; null if so much is queued that the frame must be lost. All queued bytes are in one buffer, so
     * that a claim for the largest frame wastes nothing if little of it is used. (The handshake may still wait in a
     * small buffer before it.)
     */
    MutableDirectBuffer claim(final int maxLength) {
        if (output.heldBytes() + output.growthFor(maxLength)
                > links.maxOutputBytes() + NetLimits.FIRST_OUTPUT_CHUNK_BYTES) {
            return null;
        }
        return output.claim(maxLength);
    }

    void commit(final int length, final long now) {
        output.commit(length);
        if (length > 0) {
            lastSentNs = now;
            outputQueued();
        }
        if (length > theirMaxFrameBytes) {
            // It goes out all the same: the other end is to say, too, what is wrong with its settings.
            link.sizes().onSent(now, length, theirMaxEntryBytes);
        }
    }

    /**
     * Tells the peer that this member is alive. It is left out if there is no room for it, because enough other frames
     * are on their way then.
     */
    void sendKeepAlive(final long now) {
        final MutableDirectBuffer buffer = claim(KeepAlive.LENGTH);
        if (buffer != null) {
            keepAlive.wrapAndEncode(buffer, output.claimedOffset(), links.memberId(), links.term());
            commit(KeepAlive.LENGTH, now);
        }
    }

    private void sendHandshake(final boolean refusesDouble) {
        final MutableDirectBuffer buffer = output.claim(Handshake.MAX_LENGTH);
        commit(links.greeting().encode(buffer, output.claimedOffset(), refusesDouble), links.nowNs());
        hasNamedCluster = links.greeting().isClusterKnown();
    }

    /**
     * To be called when this member knows its cluster's id. A connection that came up before is told the id by one more
     * handshake. A peer that has named another cluster meanwhile is refused now.
     */
    void onClusterKnown() {
        if (stage != Stage.UP || hasNamedCluster) {
            return;
        }
        sendHandshake(false);
        final String reason = links.greeting().clusterRefusal(link.id(), theirClusterHigh, theirClusterLow);
        if (reason != null) {
            // The other end must see the reason, as with a first handshake.
            writeAtOnce();
            close("refused: " + reason);
        }
    }

    /**
     * Writes a last small frame before the connection is closed. If the socket is full, the other end does not get it.
     */
    private void writeAtOnce() {
        try {
            wire().write(output, new ByteBuffer[NetLimits.BUFFERS_PER_WRITE]);
        } catch (final IOException e) {
            // The connection is at its end in any case.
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
            socketTakesMore();
        }
        if (isReady(SelectionKey.OP_READ)) {
            read();
        }
    }

    boolean hasPartOfAFrame() {
        return input.length() > 0;
    }

    /** Reads, although the selector has not reported the socket. */
    void readUnasked(final long now) throws IOException {
        nowNs = now;
        read();
    }

    private void onConnected() {
        if (link.dialsTls()) {
            stage = Stage.SHAKING_HANDS;
            deadlineNs = nowNs + 2 * NetLimits.PEER_TLS_HANDSHAKE_NS; // the gate is stricter
            links.gate().dialed(channel, this);
        } else {
            greet();
        }
    }

    private void greet() {
        stage = Stage.GREETING;
        deadlineNs = nowNs + NetLimits.HANDSHAKE_NS;
        interestIn(SelectionKey.OP_READ, true);
        input = links.takeInput();
        sendHandshake(false);
    }

    /** The connection that this member dialed has left the gate. */
    @Override
    public void onPassed(final TlsHandshaker.Passed passed, final long now) {
        if (!isOpen()) {
            return;
        }
        nowNs = now;
        if (passed.wire() == null) {
            link.onTlsFailed();
            close(passed.failure());
            return;
        }
        wire(passed.wire());
        greet();
        links.readAgain(this);
    }

    private void read() throws IOException {
        int budget = NetLimits.PEER_READ_BYTES_PER_TURN;
        while (budget > 0) {
            makeRoom();
            final ByteBuffer space = input.space();
            final int room = space.remaining();
            final int count = read(space);
            if (count < 0) {
                throw new IOException("closed by the other end");
            }
            input.tail += count;
            budget -= count;
            if (count > 0) {
                lastReceivedNs = nowNs;
                takeFrames();
            }
            if (!isOpen() || count < room && !wire().mayHoldBytes()) {
                return;
            }
        }
        if (wire().mayHoldBytes()) {
            links.readAgain(this);
        }
    }

    /**
     * The remaining bytes are less than a frame. Once they are at the front, the buffer has room for the whole frame.
     */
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
                checkGreetingLength();
            }
            final int length = links.reader().frameLength(input.buffer, input.head, input.tail);
            if (length == 0) {
                tellOfEntriesUnderWay();
                return;
            }
            final PeerMessage message = links.reader().message(input.buffer, input.head, length);
            input.head += length;
            onMessage(message);
        }
    }

    /** A frame of entries may take long to arrive. Meanwhile the part that is here shows that the leader is alive. */
    private void tellOfEntriesUnderWay() {
        if (stage == Stage.UP
                && input.length() >= PeerMessage.HEADER_LENGTH
                && input.buffer.getByte(input.head + PeerMessage.KIND_OFFSET) == MessageKind.APPEND_ENTRIES) {
            final long term = input.buffer.getLong(input.head + PeerMessage.TERM_OFFSET, ByteOrder.LITTLE_ENDIAN);
            links.replica().onEntriesInFlight(link.id(), term);
        }
    }

    private void checkGreetingLength() {
        if (input.length() < PeerMessage.KIND_OFFSET) {
            return;
        }
        final int length = input.buffer.getInt(input.head, ByteOrder.LITTLE_ENDIAN);
        if (PeekedChannel.isTls(length)) {
            throw new ProtocolException("it speaks TLS, and tls-peers is off here");
        }
        if (length < 0 || length > NetLimits.MAX_HANDSHAKE_BYTES) {
            throw new ProtocolException("no handshake, but a frame of " + Integer.toUnsignedString(length) + " bytes");
        }
    }

    private void onMessage(final PeerMessage message) {
        switch (stage) {
            case GREETING -> {
                if (message instanceof Handshake handshake) {
                    onHandshake(handshake);
                } else {
                    throw new ProtocolException("no handshake, but " + message);
                }
            }
            case CONFIRMING -> onConfirmation(message);
            case UP -> onPeerMessage(message);
            case CONNECTING, SHAKING_HANDS -> throw new IllegalStateException("bytes before the connection");
        }
    }

    private void onHandshake(final Handshake handshake) {

        theirIncarnation = handshake.incarnation();
        if (isDialed) {
            check(handshake);
            sendKeepAlive(nowNs);
            becomeUp();
            return;
        }
        final int from = handshake.from();
        sendHandshake(links.greeting().isDouble(from, handshake.incarnation()));
        try {
            check(handshake);
        } catch (final ProtocolException e) {
            // The other end must see our handshake before the connection ends.
            writeAtOnce();
            throw e;
        }
        link = links.link(from);
        stage = Stage.CONFIRMING;
    }

    /** Refuses the other end if its handshake shows that it is no peer, and notes the cluster that it names. */
    private void check(final Handshake handshake) {
        final String reason = links.greeting().refusal(handshake, isDialed ? link : null);
        if (reason != null) {
            throw new ProtocolException("refused: " + reason);
        }
        links.checkCertificate(handshake.from(), wire().certificate());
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

    private void onConfirmation(final PeerMessage message) {
        if (!(message instanceof KeepAlive) || message.from() != link.id()) {
            throw new ProtocolException("no confirmation of the handshake, but " + message);
        }
        if (links.greeting().isDouble(link.id(), theirIncarnation)) {
            throw new ProtocolException("another process has connected as member " + link.id() + " meanwhile");
        }
        final Chunk larger = links.takeInput();
        larger.buffer.putBytes(0, input.buffer, input.head, input.length());
        larger.tail = input.length();
        links.inputs().release(input);
        input = larger;
        links.forgetStranger(this);
        becomeUp();
    }

    private void becomeUp() {
        stage = Stage.UP;
        output.chunkBytes(links.maxOutputBytes());
        lastReceivedNs = nowNs;
        link.onUp(this, nowNs);
        if (links.greeting().isClusterKnown()) {
            onClusterKnown();
        }
    }

    private void onPeerMessage(final PeerMessage message) {
        if (message == null) {
            // A message of a later version. This one does not need to understand it.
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
            // The peer did not know its cluster's id at first, and tells it now.
            check(handshake);
            return;
        }
        links.replica().onPeerMessage(link.id(), message);
    }

    // The end.

    @Override
    public void onWritten() {
        // The replica asks for room itself when it wants to send. But a read may have waited for an answer of TLS to
        // leave.
        if (stage == Stage.UP && wire().mayHoldBytes()) {
            links.readAgain(this);
        }
    }

    @Override
    public void onFailure(final Exception reason) {
        if (isDialed && stage != Stage.UP && reason instanceof SSLException) {
            // With TLS 1.3 the other end refuses a certificate only when this one takes the handshake for done.
            link.onTlsFailed();
        }
        if (!isDialed && stage != Stage.UP && reason instanceof IOException) {
            // A connection that ends before it is up needs no line in the log: it was a health check, or a member that
            // gave up before this one ran.
            links.forgetStranger(this);
            discard();
            return;
        }
        if (stage == Stage.UP && reason instanceof FrameTooLargeException tooLarge) {
            link.sizes().onRefused(links.nowNs(), tooLarge.frameBytes(), theirMaxEntryBytes);
        }
        close(reason.getMessage() == null ? reason.getClass().getSimpleName() : reason.getMessage());
    }

    /** Ends the connection, and tells the replica and the log if it was up. */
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
            links.onStrangerClosed(this, reason);
        }
    }

    /** Ends the connection without telling the replica or the log. */
    void discard() {
        closeSocket();
        if (input != null) {
            links.inputs().release(input);
            input = null;
        }
    }
}
