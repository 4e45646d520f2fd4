package io.quorumlog.net.client;

import io.quorumlog.codec.ProtocolException;
import io.quorumlog.net.io.BufferPool;
import io.quorumlog.net.io.Chunk;
import io.quorumlog.net.io.LogRateLimiter;
import io.quorumlog.net.io.NetLimits;
import io.quorumlog.net.io.NetMemory;
import io.quorumlog.net.io.PendingWrites;
import io.quorumlog.net.io.Sockets;
import io.quorumlog.net.io.TlsHandshaker;
import io.quorumlog.net.io.Transport;
import io.quorumlog.session.Sessions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All connections of clients, and the memory that they share. The loop's thread only; allocates per connection, not per
 * request or turn.
 *
 * <p>Every connection reads into one common buffer. Only bytes that it can't use yet are kept, in a buffer of its own,
 * so that an idle connection holds none. Kept input and queued replies have bounds over all connections. Near a bound
 * each connection gets less, down to a minimum with which it is still served as fast as it reads and sends. A client
 * that does its part is never closed because of the memory that others hold, except by {@link ClientHeap}.
 */
public final class ClientConnections {
    private static final Logger LOG = LoggerFactory.getLogger(ClientConnections.class);
    private static final int READ_AHEAD_PARTS = 16;

    private final Selector selector;
    private final PendingWrites writes;
    private final BufferPool smallInputs;
    private final BufferPool largeInputs;
    private final BufferPool outputs;
    private final ClientHeap heap = new ClientHeap(Runtime.getRuntime().maxMemory());
    private final DeadClientDetector vanished;
    private final NanoClock clock;
    private final Chunk sharedInput = new Chunk(NetLimits.SHARED_INPUT_BYTES);
    /** Apart from {@link #waitingForSmall}, because a small request must not wait behind a large one. */
    private final ArrayDeque<ClientConnection> waitingForLarge = new ArrayDeque<>();

    private final ArrayDeque<ClientConnection> waitingForSmall = new ArrayDeque<>();
    private final ArrayDeque<ClientConnection> waitingToLookAhead = new ArrayDeque<>();
    /** Connections whose sockets are ready. Some may have to wait for the next turn. */
    private final ArrayDeque<ClientConnection> ready = new ArrayDeque<>();
    /** Connections that can make progress without new input. */
    private final ArrayDeque<ClientConnection> resumed = new ArrayDeque<>();

    private final ArrayDeque<ClientConnection> lingering = new ArrayDeque<>();
    private final LogRateLimiter foreign = new LogRateLimiter(3, TimeUnit.SECONDS.toNanos(5));
    private final LogRateLimiter unknownCertificates = new LogRateLimiter(10, TimeUnit.SECONDS.toNanos(5));

    private ClientConnection[] all = new ClientConnection[64];
    private int count;
    private int readBytes = NetLimits.CLIENT_READ_BYTES_PER_TURN;
    /**
     * Bytes that the connection that joined {@link #waitingToLookAhead} last asked for. Taken for the whole queue; each
     * connection checks for itself when it is woken.
     */
    private int lookAheadBytes;

    private Sessions sessions;
    private long nowNs;
    private long stallCheckNs;
    private long turnEndNs;

    /**
     * @param memory the bounds on the buffers of all clients together
     * @param clock tells how much of a turn is over
     */
    public ClientConnections(
            final Selector selector,
            final PendingWrites writes,
            final NetMemory memory,
            final DeadClientDetector vanished,
            final NanoClock clock) {
        this.selector = selector;
        this.writes = writes;
        this.vanished = vanished;
        this.clock = clock;
        this.smallInputs = new BufferPool(memory.smallInputBytes(), NetLimits.CACHED_BYTES / 2);
        this.largeInputs = new BufferPool(memory.largeInputBytes(), NetLimits.CACHED_BYTES / 2);
        this.outputs = new BufferPool(memory.outputBytes(), NetLimits.CACHED_BYTES);
    }

    public void start(final Sessions target, final long now) {
        sessions = target;
        nowNs = now;
    }

    // The loop's calls.

    public void time(final long now) {
        nowNs = now;
    }

    public void onAccepted(final SocketChannel channel) {
        begin(channel, Transport.plain(channel));
    }

    /** A client has come through the gate, or has failed there. */
    public void onPassed(final TlsHandshaker.Passed passed) {
        if (passed.wire() != null) {
            begin(passed.socket(), passed.wire());
        } else if (passed.failure() != null) {
            logForeign(passed.address(), passed.failure());
        }
    }

    private void begin(final SocketChannel channel, final Transport wire) {
        final ClientConnection connection = new ClientConnection(this, channel, wire, writes);
        if (count == all.length) {
            all = Arrays.copyOf(all, 2 * count);
        }
        connection.slot = count;
        all[count++] = connection;
        connection.begin(sessions);
        try {
            connection.register(selector, SelectionKey.OP_READ);
        } catch (IOException e) {
            connection.onFailure(e);
            return;
        }
        if (wire.mayHoldBytes()) {
            addReady(connection);
        }
    }

    /** Whether a connection can be served without a wait. */
    public boolean hasWork() {
        return !resumed.isEmpty() || !ready.isEmpty();
    }

    /** Queues a client whose socket is ready. The selector reports the socket again and again until it is served. */
    public void addReady(final ClientConnection connection) {
        if (!connection.isInReadyQueue) {
            connection.isInReadyQueue = true;
            ready.addLast(connection);
        }
    }

    /**
     * Serves clients. Connections that had to stop with unparsed input or unwritten replies, and can go on now, come
     * first; then those whose sockets are ready. Each of the two kinds has its own part of the turn, and is served in
     * order of arrival. So members and heartbeats have their turn soon, however many clients there are, whatever they
     * ask for, and however slow or busy the processor is. Clients that are left over are first in the next turn.
     *
     * @return how many were served
     */
    public int serve() {
        return resume() + readReady();
    }

    private int resume() {
        final int due = resumed.size();
        turnEndNs = due == 0 ? 0 : clock.nanoTime() + NetLimits.RESUMED_NS_PER_TURN;
        for (int i = 0; i < due; i++) {
            if (i > 0 && isTurnOver()) {
                return i;
            }
            resumed.pollFirst().onResumed(nowNs);
        }
        return due;
    }

    private int readReady() {
        final int due = ready.size();
        shareTurn(due);
        turnEndNs = due == 0 ? 0 : clock.nanoTime() + NetLimits.READY_NS_PER_TURN;
        for (int i = 0; i < due; i++) {
            if (i > 0 && isTurnOver()) {
                return i;
            }
            final ClientConnection connection = ready.pollFirst();
            connection.isInReadyQueue = false;
            try {
                connection.onReady(nowNs);
            } catch (IOException | ProtocolException e) {
                connection.onFailure(e);
            }
        }
        return due;
    }

    /** Whether the connections that are being served have used up their part of the turn. */
    boolean isTurnOver() {
        return clock.nanoTime() - turnEndNs >= 0;
    }

    private void shareTurn(final int readyCount) {
        readBytes = Math.max(
                NetLimits.LEAST_CLIENT_READ_BYTES_PER_TURN,
                Math.min(
                        NetLimits.CLIENT_READ_BYTES_PER_TURN, NetLimits.READ_BYTES_PER_TURN / Math.max(1, readyCount)));
    }

    /** Bytes that one connection may read in this turn. */
    int readBytes() {
        return readBytes;
    }

    /**
     * Closes clients that have vanished, and lingering connections whose time is over. Hands out free memory, and
     * closes stalled clients that hold memory for which others wait.
     */
    public void fireTimers() {
        closeVanished(vanished.fireTimers(nowNs, count > 0));
        while (mayAnybodyLookAhead()) {
            waitingToLookAhead.pollFirst().onMemoryToLookAhead();
        }
        while (!lingering.isEmpty() && nowNs - lingering.peekFirst().lingerDeadlineNs() >= 0) {
            lingering.pollFirst().close();
        }
        if (!isAnybodyWaiting()) {
            stallCheckNs = nowNs + NetLimits.STALL_CHECK_NS;
            return;
        }
        if (nowNs - stallCheckNs >= 0) {
            stallCheckNs = nowNs + NetLimits.STALL_CHECK_NS;
            closeStalled();
        }
        grantSmallMemory();
        grantLargeMemory();
    }

    /** How long the loop may wait before something is due here. */
    public long waitNs(final long now) {
        if (mayAnybodyLookAhead()) {
            return 0;
        }
        long waitNs = vanished.waitNs(now, count > 0);
        if (!lingering.isEmpty()) {
            waitNs = Math.min(waitNs, lingering.peekFirst().lingerDeadlineNs() - now);
        }
        if (isAnybodyWaiting()) {
            waitNs = Math.min(waitNs, stallCheckNs - now);
        }
        return Math.max(0, waitNs);
    }

    public int count() {
        return count;
    }

    /** Clients that are not read for want of memory or of slots for their requests; counted when asked for. */
    public int heldBack() {
        int heldBack = 0;
        for (int i = 0; i < count; i++) {
            heldBack += all[i].isHeldBack() ? 1 : 0;
        }
        return heldBack;
    }

    /** Closes all connections, without a last message to the clients. */
    public void close() {
        while (count > 0) {
            all[count - 1].close();
        }
    }

    // Memory.

    /** Whether a client waits for memory. */
    public boolean isAnybodyWaiting() {
        return !waitingForLarge.isEmpty() || !waitingForSmall.isEmpty();
    }

    /**
     * Wakes as many connections as there is memory for, the longest waiting first. They take the memory only when they
     * read.
     */
    private void grantLargeMemory() {
        long roomBytes = largeInputs.maxTakenBytes() - largeInputs.takenBytes();
        while (!waitingForLarge.isEmpty()) {
            final ClientConnection next = waitingForLarge.peekFirst();
            if (next.isOpen()) {
                roomBytes -= BufferPool.capacityFor(next.memoryNeeded());
                if (roomBytes < 0) {
                    return;
                }
            }
            waitingForLarge.pollFirst();
            next.onMemory();
        }
    }

    /**
     * Wakes as many connections as there is memory for. One that needs little does not wait behind one that needs more.
     */
    private void grantSmallMemory() {
        int grantedBytes = 0;
        for (int i = waitingForSmall.size(); i > 0; i--) {
            final ClientConnection next = waitingForSmall.pollFirst();
            if (next.isOpen() && !mayTakeSmall(next.memoryNeeded(), -grantedBytes)) {
                waitingForSmall.addLast(next);
            } else {
                grantedBytes += BufferPool.capacityFor(next.memoryNeeded());
                next.onMemory();
            }
        }
    }

    private void closeVanished(final Set<InetSocketAddress> remotes) {
        for (int i = count - 1; i >= 0 && !remotes.isEmpty(); i--) {
            final ClientConnection connection = all[i];
            if (remotes.contains(Sockets.remote(connection.channel))) {
                logForeign(connection, "vanished: has answered nothing for more than a minute");
                connection.close();
            }
        }
    }

    private void closeStalled() {
        for (int i = count - 1; i >= 0; i--) {
            final ClientConnection connection = all[i];
            final boolean wanted =
                    connection.holdsFrom(largeInputs) ? !waitingForLarge.isEmpty() : !waitingForSmall.isEmpty();
            if (wanted && connection.hasStalled(nowNs)) {
                logForeign(connection, "too slow with what it began: others wait for the memory");
                connection.close();
            }
        }
    }

    /**
     * Makes room for new clients, at the cost of those who don't log in.
     *
     * @return how many were closed
     */
    public int closeStrangers(final int most) {
        int closed = 0;
        for (int i = count - 1; i >= 0 && closed < most; i--) {
            final ClientConnection connection = all[i];
            if (connection.staysStranger(nowNs)) {
                logForeign(connection, "has not logged in, and new clients wait for room");
                connection.close();
                closed++;
            }
        }
        return closed;
    }

    /** Closes connections until their records of TLS fit into the heap. The one that has stood still longest goes first. */
    void relieveHeap() {
        while (heap.isOverfull()) {
            ClientConnection stillest = null;
            for (int i = 0; i < count; i++) {
                if (heap.mayGo(all[i].heapShare)
                        && (stillest == null || all[i].lastMovedNs() - stillest.lastMovedNs() < 0)) {
                    stillest = all[i];
                }
            }
            logForeign(stillest, "too many TLS connections are stuck or not logged in; a larger -Xmx holds more");
            stillest.close();
        }
    }

    public ClientHeap heap() {
        return heap;
    }

    /** Whether a connection may take a large buffer now. A connection that has waited and was woken comes first. */
    boolean mayTakeLarge(final int bytes, final boolean hasWaited) {
        return (hasWaited || waitingForLarge.isEmpty()) && largeInputs.hasRoomFor(bytes);
    }

    /**
     * Whether a connection may take a small buffer instead of the one it has. The last part of the memory is kept for
     * connections that need little, so that many middling requests that are never finished do not hold up short ones.
     */
    boolean mayTakeSmall(final int bytes, final int ownBytes) {
        final long most = smallInputs.maxTakenBytes();
        final long mostHere = bytes <= NetLimits.LITTLE_INPUT_BYTES ? most : most / 4 * 3;
        return smallInputs.takenBytes() - ownBytes + BufferPool.capacityFor(bytes) <= mostHere;
    }

    /**
     * Whether a connection that is read only to see its end may take a buffer of this size instead of the one it has.
     */
    boolean mayLookAhead(final int bytes, final int ownBytes) {
        final long mostHere = smallInputs.maxTakenBytes() / 4;
        return smallInputs.takenBytes() - ownBytes + BufferPool.capacityFor(bytes) <= mostHere;
    }

    /**
     * How many bytes a connection may read without knowing that they are needed. Some may have to be kept for long,
     * behind a request that waits. Half of the memory for small requests is for such bytes, and each connection that
     * reads gets a part of what is left of that half. So the other half stays free for clients that can make progress,
     * however many have to wait. The least is {@link NetLimits#LEAST_READ_BYTES}, with which any client is served.
     */
    int readAheadBytes() {
        final long leftBytes = smallInputs.maxTakenBytes() / 2 - smallInputs.takenBytes();
        return (int) Math.max(
                NetLimits.LEAST_READ_BYTES, Math.min(NetLimits.SHARED_INPUT_BYTES, leftBytes / READ_AHEAD_PARTS));
    }

    private boolean mayAnybodyLookAhead() {
        return !waitingToLookAhead.isEmpty() && mayLookAhead(lookAheadBytes, 0);
    }

    /** Lets a connection wait until this much memory is free; then it goes on looking for the end of its input. */
    void waitToLookAhead(final ClientConnection connection, final int bytes) {
        lookAheadBytes = bytes;
        waitingToLookAhead.addLast(connection);
    }

    /** Lets a connection wait, unread, until memory is free. */
    void waitForMemory(final ClientConnection connection) {
        final boolean small = isSmall(connection.memoryNeeded());
        (small ? waitingForSmall : waitingForLarge).addLast(connection);
    }

    private static boolean isSmall(final int bytes) {
        return bytes <= NetLimits.SHARED_INPUT_BYTES;
    }

    /** Bytes taken for unparsed input. */
    public long inputBytes() {
        return smallInputs.takenBytes() + largeInputs.takenBytes();
    }

    /** The bound on {@link #inputBytes}. Beyond it each client may still have {@link NetLimits#LEAST_READ_BYTES}. */
    public long maxInputBytes() {
        return smallInputs.maxTakenBytes() + largeInputs.maxTakenBytes();
    }

    /**
     * The pool for a buffer of this many unparsed bytes. Large and small requests have one each, so that they don't
     * compete.
     */
    BufferPool inputsFor(final int bytes) {
        return isSmall(bytes) ? smallInputs : largeInputs;
    }

    public BufferPool smallInputs() {
        return smallInputs;
    }

    public BufferPool largeInputs() {
        return largeInputs;
    }

    public BufferPool outputs() {
        return outputs;
    }

    /** The common buffer, empty. */
    Chunk sharedInput() {
        sharedInput.head = 0;
        sharedInput.tail = 0;
        return sharedInput;
    }

    // What the connections ask.

    /** Lets a connection go on in one of the next turns, which begin at once. */
    void addResumed(final ClientConnection connection) {
        resumed.addLast(connection);
    }

    void addLingering(final ClientConnection connection) {
        lingering.addLast(connection);
    }

    void onClosed(final ClientConnection connection) {
        heap.close(connection.heapShare);
        final ClientConnection last = all[--count];
        all[count] = null;
        if (last != connection) {
            all[connection.slot] = last;
            last.slot = connection.slot;
        }
        if (connection.isLingering()) {
            lingering.remove(connection);
        }
    }

    void logForeign(final ClientConnection connection, final String what) {
        logForeign(Sockets.remoteAddress(connection.channel), what);
    }

    private void logForeign(final String address, final String what) {
        if (foreign.permits(nowNs)) {
            LOG.warn("port=client from={} closed=\"{}\"{}", address, what, foreign.omitted());
        }
    }

    void logUnknownCertificate(final ClientConnection connection, final String name) {
        if (unknownCertificates.permits(nowNs)) {
            LOG.warn(
                    "port=client from={} certificate=\"matches no user who may log in by certificate\" name=\"{}\"{}",
                    Sockets.remoteAddress(connection.channel),
                    name,
                    unknownCertificates.omitted());
        }
    }

    long nowNs() {
        return nowNs;
    }
}
