package io.quorumlog.net.client;

import io.quorumlog.auth.ClientInfo;
import io.quorumlog.net.io.BufferPool;
import io.quorumlog.net.io.Chunk;
import io.quorumlog.net.io.Connection;
import io.quorumlog.net.io.NetLimits;
import io.quorumlog.net.io.OutputBuffer;
import io.quorumlog.net.io.PendingWrites;
import io.quorumlog.net.io.Sockets;
import io.quorumlog.net.io.Transport;
import io.quorumlog.request.Presence;
import io.quorumlog.request.ReplyOutput;
import io.quorumlog.session.ClientSession;
import io.quorumlog.session.Sessions;
import io.quorumlog.tls.CertificateNames;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import org.agrona.MutableDirectBuffer;

/**
 * A client's socket, which passes input to its {@link ClientSession} and sends the replies. The socket is read only
 * while the session wants input and there is memory for the bytes that it may leave unconsumed; otherwise TCP applies
 * back-pressure. Nothing is allocated per request.
 *
 * <p>When the session is finished and the last reply is written, the connection lingers: output is shut down, and input
 * is discarded until the client closes or a short timeout expires. Closing immediately with unread bytes would send a
 * TCP reset, which discards the last reply from the client's receive buffer.
 *
 * <p>TCP keepalive detects a dead client within two and a half minutes if no data was in flight to it; otherwise
 * {@link DeadClientDetector} does. A live client that does not read is closed only if it causes harm; see
 * {@link NetLimits#STALLED_INPUT_NS}.
 */
public final class ClientConnection extends Connection implements ReplyOutput {
    private final ClientConnections clients;
    private final long begunNs;
    private ClientSession session;

    /** The user name in the client's certificate, until it is logged as unknown; null without a certificate. */
    private String certificateName;

    /** Input that the session has not consumed; null if there is none. */
    private Chunk held;

    /** The pool that owns {@link #held}. */
    private BufferPool heldFrom;

    /** Input that follows {@link #held}; null until it is first needed. */
    private PipelineBuffer pipeline;
    /** Whether {@link #pipeline} takes no input until {@link #resumePipeline}. */
    private boolean isPipelinePaused;

    /** The number of the last stall after which the client was found present. */
    private int survivedStall;

    private boolean isGone;
    private boolean inputEnded;
    private boolean isFinished;
    private boolean isLingering;
    private boolean isResumed;
    private boolean waitsForMemory;
    private boolean hasWaitedForMemory;
    /** Whether a READ is blocked and there is no spare memory for the input that follows it. */
    private boolean waitsToLookAhead;
    /** Whether the session had more to write than there was room for. */
    private boolean ranOutOfRoom;

    private int memoryNeeded;
    private int readLimit;
    private long lastMovedNs;
    /** Bytes received since the last check by {@link #isTooSlow}. */
    private long arrivedBytes;
    /** Consecutive checks that found too few {@link #arrivedBytes} for the same request. */
    private int slowChecks;

    private long lingerDeadlineNs;

    final ClientHeap.Share heapShare;

    /** Index among all connections; changed by {@link ClientConnections} only. */
    int slot;
    /** Whether this connection is queued for reading; changed by {@link ClientConnections} only. */
    boolean isInReadyQueue;

    ClientConnection(
            final ClientConnections clients,
            final SocketChannel channel,
            final Transport transport,
            final PendingWrites writes) {
        super(
                channel,
                transport,
                new OutputBuffer(
                        clients.outputs(), NetLimits.FIRST_OUTPUT_CHUNK_BYTES, NetLimits.LARGEST_OUTPUT_CHUNK_BYTES),
                writes);
        this.clients = clients;
        this.heapShare = clients.heap().open(transport.isEncrypted());
        this.survivedStall = clients.stalls().past();
        this.begunNs = clients.nowNs();
        this.lastMovedNs = clients.nowNs();
    }

    void begin(final Sessions sessions) {
        final SocketAddress remote = Sockets.remote(channel);
        final X509Certificate certificate = transport().certificate();
        certificateName = certificate == null ? null : CertificateNames.identity(certificate);
        session =
                sessions.open(this, new ClientInfo(Sockets.describe(remote), Sockets.isLocal(remote), certificateName));
    }

    // Input.

    @Override
    public void onReady(final long nowNs) throws IOException {
        if (!isOpen()) {
            return;
        }
        if (isReady(SelectionKey.OP_WRITE)) {
            onWritable();
        }
        if (isReady(SelectionKey.OP_READ) || transport().mayHoldBytes() || hasBufferedRequests()) {
            if (isLingering || mustDiscard()) {
                discardInput();
            } else if (!mayRead() && mustReadAhead()) {
                readAhead(nowNs - lastMovedNs);
                settle();
            } else {
                read(nowNs);
                settle();
            }
        }
    }

    /** A client that is still sending its pipeline would never read the last replies. */
    private boolean mustDiscard() {
        return isFinished && !inputEnded && !session.isUnauthenticated();
    }

    private void releasePipeline() {
        if (pipeline != null) {
            pipeline.release();
            pipeline = null;
        }
    }

    boolean holdsStalledPipeline(final long nowNs) {
        return !isPipelinePaused
                && hasBufferedRequests()
                && !output.isEmpty()
                && nowNs - lastMovedNs >= NetLimits.STALLED_INPUT_NS;
    }

    private boolean hasBufferedRequests() {
        return pipeline != null && !pipeline.isEmpty();
    }

    /** Whether the session waits for a client that may itself be waiting to send. */
    private boolean mustReadAhead() {
        return ranOutOfRoom
                && !output.isEmpty()
                && !inputEnded
                && !isFinished
                && !isPipelinePaused
                && !session.isUnauthenticated()
                && (pipeline == null || !pipeline.hasEnded());
    }

    private void readAhead(final long stalledNs) throws IOException {
        pipeline = pipeline == null ? new PipelineBuffer(clients.pipelines(), clients.outputs()) : pipeline;
        // A client that is reading its replies needs no help.
        isPipelinePaused = stalledNs < NetLimits.PIPELINE_CHECK_NS || !pipeline.fill(this, clients.readBytes());
        if (isPipelinePaused && stalledNs >= NetLimits.STALLED_INPUT_NS) {
            clients.logClosed(
                    this,
                    "it has read no reply for 30 seconds, and its pipeline exceeds the " + (pipeline.bytes() >> 20)
                            + " MiB that could be buffered; send shorter pipelines");
            close();
        } else if (isPipelinePaused) {
            clients.addPausedPipeline(this, stalledNs >= NetLimits.PIPELINE_CHECK_NS);
        }
    }

    @Override
    public Presence presence() {
        final int stall = clients.countStalls();
        if (!isGone && stall != survivedStall && clients.stalls().isRecent()) {
            isGone = inputEnded || findsEnd();
            if (isGone) {
                clients.logClosed(this, "the client left while this node was stalled, so its XADD IDMP is refused");
            } else if (clients.stalls().isWaking()) {
                return Presence.UNKNOWN;
            }
        }
        survivedStall = stall;
        return isGone ? Presence.GONE : Presence.PRESENT;
    }

    /** Buffers the input, as far as there is memory, to see whether it ends. */
    private boolean findsEnd() {
        pipeline = pipeline == null ? new PipelineBuffer(clients.pipelines(), clients.outputs()) : pipeline;
        try {
            pipeline.fill(this, NetLimits.READ_BYTES_PER_ITERATION);
        } catch (IOException e) {
            return true;
        } finally {
            pipeline.releaseUnused();
        }
        if (hasBufferedRequests()) {
            clients.addReady(this);
        }
        return pipeline.hasEnded();
    }

    void resumePipeline() {
        isPipelinePaused = false;
        if (!isLingering) {
            settle();
        }
    }

    private void read(final long nowNs) throws IOException {
        // The share limits how many requests run. A large request is only one, and would wait for dozens of shares.
        int budget = session.bytesNeeded() > NetLimits.SHARED_INPUT_BYTES
                ? Math.max(
                        clients.readBytes(),
                        Math.min(NetLimits.CLIENT_READ_BYTES_PER_ITERATION, session.bytesNeeded() - length()))
                : clients.readBytes();
        while (budget > 0 && mayRead()) {
            final Chunk target = chunkToRead();
            if (target == null) {
                return;
            }
            final ByteBuffer space = target.space();
            final int room = Math.min(Math.min(space.remaining(), readLimit), budget);
            space.limit(space.position() + room);
            final int count = hasBufferedRequests() ? pipeline.read(space) : read(space);
            if (count > 0) {
                target.tail += count;
                budget -= count;
                arrivedBytes += count;
                lastMovedNs = nowNs;
                offer(target);
            }
            keep(target);
            if (count < 0) {
                onInputEnd();
                return;
            }
            if (count < room && !transport().mayHoldBytes() || clients.isTimeBudgetSpent()) {
                return;
            }
        }
    }

    /**
     * Whether more input is wanted. While a READ is blocked, the session consumes nothing but must still see the end of
     * the stream. Input before that end is buffered as long as there is spare memory.
     */
    private boolean mayRead() {
        if (inputEnded || waitsForMemory || session.isFinished() || !session.wantsInput()) {
            return false;
        }
        if (session.onlyAwaitsEnd()) {
            return !waitsToLookAhead && length() < NetLimits.LOOK_AHEAD_BYTES;
        }
        return length() < Math.max(session.bytesNeeded(), NetLimits.SHARED_INPUT_BYTES);
    }

    /** Bytes that the session has not consumed. */
    private int length() {
        return held == null ? 0 : held.length();
    }

    /**
     * Returns a buffer with the unconsumed bytes, followed by free space. Up to {@link #readLimit} bytes may be read
     * into it, and all of them can be retained if the session does not consume them. Returns null if there is not
     * enough memory, in which case the connection waits for memory.
     */
    private Chunk chunkToRead() {
        final int length = length();
        final int needed = session.bytesNeeded();
        if (needed > NetLimits.SHARED_INPUT_BYTES) {
            // Do not read past the request, so that nothing is left over in a large buffer.
            readLimit = needed - length;
            return largeChunk(needed);
        }
        if (held != null && session.onlyAwaitsEnd()) {
            return chunkToLookAhead(length);
        }
        int most = Math.min(length + clients.readAheadBytes(), NetLimits.SHARED_INPUT_BYTES);
        if (most < needed || !mayKeep(most)) {
            most = needed <= NetLimits.LITTLE_INPUT_BYTES
                    ? BufferPool.capacityFor(needed)
                    : NetLimits.SHARED_INPUT_BYTES;
            if (!mayKeep(most)) {
                waitForMemory(most);
                return null;
            }
        }
        readLimit = most - length;
        final Chunk shared = clients.sharedInput();
        if (held != null) {
            shared.tail = length;
            shared.buffer.putBytes(0, held.buffer, held.head, length);
        }
        return shared;
    }

    /**
     * Whether this many unconsumed bytes may be retained. Above {@link NetLimits#LITTLE_INPUT_BYTES}, there must be
     * room for {@link NetLimits#SHARED_INPUT_BYTES}, because a line's length is unknown until it ends. If memory were
     * taken incrementally, many clients could each hold a part and wait for the rest.
     */
    private boolean mayKeep(final int bytes) {
        if (bytes <= NetLimits.LEAST_READ_BYTES || held != null && held.capacity() >= bytes) {
            return true;
        }
        final int most = bytes <= NetLimits.LITTLE_INPUT_BYTES ? bytes : NetLimits.SHARED_INPUT_BYTES;
        return clients.mayTakeSmall(most, heldSmallBytes());
    }

    private int heldSmallBytes() {
        return held != null && heldFrom == clients.smallInputs() ? held.capacity() : 0;
    }

    private Chunk largeChunk(final int needed) {
        if (held != null && held.capacity() >= needed) {
            held.moveToFront();
            return held;
        }
        final int capacity = session.bytesExpected();
        if (!mayTakeLarge(capacity)) {
            waitForMemory(capacity);
            return null;
        }
        hold(held, capacity, clients.largeInputs());
        return held;
    }

    private boolean mayTakeLarge(final int bytes) {
        final boolean may = clients.mayTakeLarge(bytes, hasWaitedForMemory);
        hasWaitedForMemory &= !may;
        return may;
    }

    /**
     * Returns a buffer for the input after a blocked READ, which can be retained but not yet executed. The buffer grows
     * while memory is plentiful. Returns null if it is full and cannot grow now.
     */
    private Chunk chunkToLookAhead(final int length) {
        held.moveToFront();
        if (held.room() == 0) {
            final int wanted = Math.min(2 * length, NetLimits.LOOK_AHEAD_BYTES);
            if (!clients.mayLookAhead(wanted, heldSmallBytes())) {
                waitsToLookAhead = true;
                clients.waitToLookAhead(this, wanted);
                return null;
            }
            hold(held, wanted, clients.smallInputs());
        }
        readLimit = held.room();
        return held;
    }

    private void waitForMemory(final int bytes) {
        waitsForMemory = true;
        memoryNeeded = bytes;
        clients.waitForMemory(this);
    }

    /** Passes bytes to the session until it stops consuming them. */
    private void offer(final Chunk chunk) {
        while (chunk.length() > 0) {
            final int consumed = session.onInput(chunk.buffer, chunk.head, chunk.tail);
            if (consumed == 0) {
                return;
            }
            chunk.head += consumed;
            slowChecks = 0;
            lastMovedNs = clients.nowNs();
        }
    }

    /**
     * Retains the bytes that the session did not consume, in a buffer that is not much larger than needed. If there are
     * none, releases the buffer.
     */
    private void keep(final Chunk chunk) {
        final int length = chunk.length();
        if (length == 0) {
            releaseHeld();
            return;
        }
        final int needed = session.bytesNeeded();
        final boolean large = needed > NetLimits.SHARED_INPUT_BYTES
                && (held != null && held.capacity() >= needed || mayTakeLarge(session.bytesExpected()));
        final boolean medium = needed > length
                && needed > NetLimits.LITTLE_INPUT_BYTES
                && needed <= NetLimits.SHARED_INPUT_BYTES
                && mayKeep(NetLimits.SHARED_INPUT_BYTES);
        final int wanted = large ? needed : medium ? NetLimits.SHARED_INPUT_BYTES : length;
        final boolean fits = held != null
                && held.capacity() >= wanted
                && (large || held.capacity() <= Math.max(4 * BufferPool.capacityFor(wanted), 4 * 1024));
        if (!fits) {
            hold(
                    chunk,
                    large ? session.bytesExpected() : wanted,
                    large ? clients.largeInputs() : chunk == held ? heldFrom : clients.smallInputs());
        } else if (chunk != held) {
            held.buffer.putBytes(0, chunk.buffer, chunk.head, length);
            held.head = 0;
            held.tail = length;
        }
    }

    /** Moves the bytes of {@code from} into a new buffer owned by this connection. */
    private void hold(final Chunk from, final int capacity, final BufferPool pool) {
        final Chunk chunk = pool.take(capacity);
        if (from != null) {
            chunk.tail = from.length();
            chunk.buffer.putBytes(0, from.buffer, from.head, from.length());
        }
        releaseHeld();
        held = chunk;
        heldFrom = pool;
    }

    private void releaseHeld() {
        if (held != null) {
            heldFrom.release(held);
            held = null;
        }
    }

    private void offerHeld() {
        if (held != null) {
            offer(held);
            keep(held);
        }
    }

    private void onInputEnd() {
        inputEnded = true;
        session.onEndOfInput();
        offerHeld();
    }

    // Resuming.

    @Override
    public void onSessionReady() {
        resume();
    }

    @Override
    public void resumeNow() {
        if (isOpen() && !isLingering) {
            offerHeld();
            settle();
        }
    }

    private void resume() {
        if (!isResumed && isOpen()) {
            isResumed = true;
            clients.addResumed(this);
        }
    }

    /** Continues pending work: entries to write and requests to execute. */
    void onResumed(final long nowNs) {
        isResumed = false;
        if (!isOpen() || isLingering) {
            return;
        }
        session.onProgress();
        offerHeld();
        settle();
    }

    /** Called when memory is available, so that the socket may be read again. */
    void onMemory() {
        waitsForMemory = false;
        hasWaitedForMemory = true;
        slowChecks = 0;
        lastMovedNs = clients.nowNs();
        if (isOpen()) {
            settle();
        }
    }

    /** Called when there is enough spare memory to look ahead again. */
    void onMemoryToLookAhead() {
        waitsToLookAhead = false;
        if (isOpen()) {
            settle();
        }
    }

    /** Whether reading is paused for lack of memory or request slots. */
    boolean isHeldBack() {
        return waitsForMemory || session.isFull();
    }

    /** Bytes of memory that this connection waits for. */
    int memoryNeeded() {
        return memoryNeeded;
    }

    /** Returns when bytes were last received, or were sent while more remained queued. */
    long lastMovedNs() {
        return lastMovedNs;
    }

    /** Whether the client must authenticate and has not done so within the grace period. */
    boolean isAuthenticationOverdue(final long nowNs) {
        return session.isUnauthenticated() && nowNs - begunNs >= NetLimits.NEW_CLIENT_GRACE_NS;
    }

    boolean holdsFrom(final BufferPool pool) {
        return held != null && heldFrom == pool;
    }

    /**
     * Whether the client is too slow to finish a request, or has left its replies unread for too long. A client whose
     * socket is not being read is not at fault, unless it is waiting for memory and already holds more than
     * {@link NetLimits#LITTLE_INPUT_BYTES} from the same pool. Calls are counted, so call this once per
     * {@link NetLimits#STALL_CHECK_NS} while other clients are waiting for memory.
     */
    boolean hasStalled(final long nowNs) {
        if (held == null) {
            return false;
        }
        final boolean isAwaited = mayRead() && held.length() < session.bytesNeeded();
        if (isAwaited && held.capacity() > NetLimits.LITTLE_INPUT_BYTES) {
            return isTooSlow();
        }
        if (nowNs - lastMovedNs < NetLimits.STALLED_INPUT_NS) {
            return false;
        }
        if (waitsForMemory) {
            return held.capacity() > NetLimits.LITTLE_INPUT_BYTES && holdsFrom(clients.inputsFor(memoryNeeded));
        }
        return isAwaited || !output.isEmpty();
    }

    /** Counts checks rather than elapsed time, so that a pause of this process does not count against the client. */
    private boolean isTooSlow() {
        slowChecks = arrivedBytes < NetLimits.LEAST_BYTES_PER_CHECK ? slowChecks + 1 : 0;
        arrivedBytes = 0;
        return slowChecks >= NetLimits.MAX_SLOW_CHECKS;
    }

    @Override
    public void cutOff(final boolean isUrgent) {
        if (isUrgent) {
            clients.logClosed(this, "reading entries that must be deleted now because disk space is low");
            close();
        } else if (!output.isEmpty() && clients.nowNs() - lastMovedNs >= NetLimits.STALLED_INPUT_NS) {
            clients.logClosed(this, "stopped reading a reply whose entries are due for deletion");
            close();
        }
    }

    @Override
    public void disconnect() {
        close();
    }

    @Override
    public void onWritten() {
        if (!output.isEmpty()) {
            lastMovedNs = clients.nowNs();
        }
        if (ranOutOfRoom && output.queuedBytes() < NetLimits.ENTRY_OUTPUT_BYTES / 2) {
            ranOutOfRoom = false;
            resume();
        }
        if (!isLingering) {
            settle();
        }
    }

    /**
     * Selects for input only while more is wanted, and ends the connection once the session is finished and its last
     * reply is written.
     */
    private void settle() {
        if (!isOpen()) {
            return;
        }
        if (certificateName != null && session.isUnidentified()) {
            clients.logUnknownCertificate(this, certificateName);
            certificateName = null;
        }
        if (session.isFinished() && !isFinished) {
            isFinished = true;
            releaseHeld();
            releasePipeline();
            if (session.isHttp()) {
                clients.logClosed(this, "HTTP is not supported on this port");
            } else if (session.isTlsHello()) {
                clients.logClosed(this, "the client started TLS on a plaintext connection; see tls-clients");
            } else if (session.isProxied()) {
                clients.logClosed(this, "the PROXY protocol is not supported; turn it off for this port");
            }
        }
        final boolean mayRead = mayRead();
        interestIn(SelectionKey.OP_READ, mayRead || mustReadAhead() || mustDiscard());
        if (isFinished && output.isEmpty() && !transport().hasUnwritten()) {
            end();
        } else if (mayRead && (transport().mayHoldBytes() || hasBufferedRequests())) {
            clients.addReady(this);
        }
        if (transport().isEncrypted() && isOpen()) {
            clients.heap().count(heapShare, transport().bufferBytes(), session.isUnauthenticated());
            clients.relieveHeap();
        }
    }

    // Closing.

    private void end() {
        if (inputEnded) {
            close();
            return;
        }
        try {
            transport().shutdownOutput();
        } catch (IOException e) {
            close();
            return;
        }
        isLingering = true;
        lingerDeadlineNs = clients.nowNs() + NetLimits.LINGER_NS;
        clients.addLingering(this);
        interestIn(SelectionKey.OP_READ, true);
    }

    private void discardInput() throws IOException {
        int budget = clients.readBytes();
        while (budget > 0) {
            final int count = channel.read(clients.sharedInput().space());
            if (count < 0) {
                inputEnded = true;
                if (isLingering) {
                    close();
                } else {
                    settle();
                }
                return;
            }
            if (count == 0) {
                return;
            }
            budget -= count;
        }
    }

    boolean isLingering() {
        return isLingering;
    }

    /** Returns when a lingering connection is closed, regardless of what the client does. */
    long lingerDeadlineNs() {
        return lingerDeadlineNs;
    }

    /** Closes the connection without logging, because client disconnects are routine. */
    @Override
    public void onFailure(final Exception reason) {
        close();
    }

    void close() {
        if (isOpen()) {
            closeSocket();
            session.close();
            releaseHeld();
            releasePipeline();
            clients.onClosed(this);
        }
    }

    // Output.

    @Override
    public MutableDirectBuffer claim(final int length) {
        return output.claim(length);
    }

    @Override
    public int claimedOffset() {
        return output.claimedOffset();
    }

    @Override
    public void commit(final int length) {
        output.commit(length);
        outputQueued();
    }

    @Override
    public int room() {
        final long queued = output.queuedBytes();
        if (!clients.outputs().isExhausted()) {
            return hasQueued(NetLimits.ENTRY_OUTPUT_BYTES) ? 0 : MAX_CLAIM_BYTES;
        }
        return hasQueued(NetLimits.LEAST_OUTPUT_BYTES)
                ? 0
                : (int) Math.max(LEAST_ROOM_BYTES, NetLimits.LEAST_OUTPUT_BYTES - queued);
    }

    @Override
    public boolean isOverfull() {
        // While the total output budget is exhausted, each client may queue only a little.
        final long most =
                clients.outputs().isExhausted() ? NetLimits.LEAST_OUTPUT_BYTES : NetLimits.CLIENT_OUTPUT_BYTES;
        return hasQueued(most);
    }

    private boolean hasQueued(final long most) {
        if (output.queuedBytes() < most) {
            return false;
        }
        ranOutOfRoom = true;
        // If the socket is already full, no write follows that would settle this.
        if (mustReadAhead()) {
            interestIn(SelectionKey.OP_READ, true);
        }
        return true;
    }
}
