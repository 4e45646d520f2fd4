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
 * All client connections and the memory that they share. Loop thread only; allocates per connection, but not per
 * request or loop iteration.
 *
 * <p>Every connection reads into one shared buffer. Only bytes that cannot be consumed yet are retained in a dedicated
 * buffer, so an idle connection holds none. Retained input and queued replies have limits across all connections. Near
 * a limit, each connection gets less, down to a minimum at which it is still served as fast as it reads and sends. A
 * well-behaved client is never closed because of memory that others hold, except by {@link ClientHeap}.
 */
public final class ClientConnections {
    private static final Logger LOG = LoggerFactory.getLogger(ClientConnections.class);
    private static final int READ_AHEAD_PARTS = 16;

    private final Selector selector;
    private final PendingWrites writes;
    private final BufferPool smallInputs;
    private final BufferPool largeInputs;
    private final BufferPool outputs;
    private final BufferPool pipelines;
    private final ClientHeap heap = new ClientHeap(Runtime.getRuntime().maxMemory() - NetMemory.extraHeapBytes());
    private final DeadClientDetector deadClientDetector;
    private final LoopStalls stalls;
    private final NanoClock clock;
    private final Chunk sharedInput = new Chunk(NetLimits.SHARED_INPUT_BYTES);
    /** Separate from {@link #waitingForSmall}, because a small request must not wait for a large one. */
    private final ArrayDeque<ClientConnection> waitingForLarge = new ArrayDeque<>();

    private final ArrayDeque<ClientConnection> waitingForSmall = new ArrayDeque<>();
    private final ArrayDeque<ClientConnection> waitingToLookAhead = new ArrayDeque<>();
    /** Connections whose sockets are ready. Some may have to wait for the next iteration. */
    private final ArrayDeque<ClientConnection> ready = new ArrayDeque<>();
    /** Connections that can make progress without new input. */
    private final ArrayDeque<ClientConnection> resumed = new ArrayDeque<>();

    private final ArrayDeque<ClientConnection> lingering = new ArrayDeque<>();
    private final ArrayDeque<ClientConnection> pausedPipelines = new ArrayDeque<>();
    private final LogRateLimiter closeLogLimiter = new LogRateLimiter(3, TimeUnit.SECONDS.toNanos(5));
    private final LogRateLimiter unknownCertificates = new LogRateLimiter(10, TimeUnit.SECONDS.toNanos(5));

    private ClientConnection[] all = new ClientConnection[64];
    private int count;
    private int readBytes = NetLimits.CLIENT_READ_BYTES_PER_ITERATION;
    /**
     * Bytes requested by the connection that most recently joined {@link #waitingToLookAhead}. The value stands in for
     * the whole queue; each connection checks its own need when it is woken.
     */
    private int lookAheadBytes;

    private Sessions sessions;
    private long nowNs;
    private long stallCheckNs;
    private long pipelineCheckNs;
    private boolean isPipelineMemoryWanted;
    private long budgetEndNs;

    /**
     * @param memory the limits on the buffers of all clients together
     * @param clock measures the time spent in an iteration
     */
    public ClientConnections(
            final Selector selector,
            final PendingWrites writes,
            final NetMemory memory,
            final DeadClientDetector deadClientDetector,
            final LoopStalls stalls,
            final NanoClock clock) {
        this.selector = selector;
        this.writes = writes;
        this.deadClientDetector = deadClientDetector;
        this.stalls = stalls;
        this.clock = clock;
        this.smallInputs = new BufferPool(memory.smallInputBytes(), NetLimits.CACHED_BYTES / 2);
        this.largeInputs = new BufferPool(memory.largeInputBytes(), NetLimits.CACHED_BYTES / 2);
        this.outputs = new BufferPool(memory.outputBytes(), NetLimits.CACHED_BYTES);
        this.pipelines = new BufferPool(memory.pipelineBytes(), 0);
    }

    public void start(final Sessions target, final long now) {
        sessions = target;
        nowNs = now;
    }

    // Called by the event loop.

    /** Changes the limits on the buffers of all clients together. */
    public void limit(final NetMemory memory) {
        smallInputs.limit(memory.smallInputBytes());
        largeInputs.limit(memory.largeInputBytes());
        outputs.limit(memory.outputBytes());
        pipelines.limit(memory.pipelineBytes());
    }

    public void time(final long now) {
        nowNs = now;
    }

    public void onAccepted(final SocketChannel channel) {
        begin(channel, Transport.plain(channel));
    }

    /** Takes over a client from the {@link TlsHandshaker}, or logs its failure. */
    public void onTlsResult(final TlsHandshaker.Result result) {
        if (result.transport() != null) {
            begin(result.socket(), result.transport());
        } else if (result.failure() != null) {
            logClosed(result.address(), result.failure());
        }
    }

    private void begin(final SocketChannel channel, final Transport transport) {
        final ClientConnection connection = new ClientConnection(this, channel, transport, writes);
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
        if (transport.mayHoldBytes()) {
            addReady(connection);
        }
    }

    /** Whether any connection can be served without waiting. */
    public boolean hasWork() {
        return !resumed.isEmpty() || !ready.isEmpty();
    }

    /** Queues a client whose socket is ready. The selector keeps reporting the socket until it is served. */
    public void addReady(final ClientConnection connection) {
        if (!connection.isInReadyQueue) {
            connection.isInReadyQueue = true;
            ready.addLast(connection);
        }
    }

    /**
     * Serves clients. Connections that can resume work on unparsed input or unwritten replies come first, followed by
     * those whose sockets are ready. Each group has its own time budget and is served in order of arrival. Peers and
     * heartbeats are therefore handled promptly, regardless of the number of clients, their requests, and the speed or
     * load of the CPU. Clients that were not served come first in the next iteration.
     *
     * @return the number of connections served
     */
    public int serve() {
        return resume() + readReady();
    }

    private int resume() {
        final int due = resumed.size();
        budgetEndNs = due == 0 ? 0 : clock.nanoTime() + NetLimits.RESUMED_NS_PER_ITERATION;
        for (int i = 0; i < due; i++) {
            if (i > 0 && isTimeBudgetSpent()) {
                return i;
            }
            resumed.pollFirst().onResumed(nowNs);
        }
        return due;
    }

    private int readReady() {
        final int due = ready.size();
        divideReadBudget(due);
        budgetEndNs = due == 0 ? 0 : clock.nanoTime() + NetLimits.READY_NS_PER_ITERATION;
        for (int i = 0; i < due; i++) {
            if (i > 0 && isTimeBudgetSpent()) {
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

    /** Whether the group of connections being served has used up its time budget. */
    boolean isTimeBudgetSpent() {
        return clock.nanoTime() - budgetEndNs >= 0;
    }

    private void divideReadBudget(final int readyCount) {
        readBytes = Math.max(
                NetLimits.LEAST_CLIENT_READ_BYTES_PER_ITERATION,
                Math.min(
                        NetLimits.CLIENT_READ_BYTES_PER_ITERATION,
                        NetLimits.READ_BYTES_PER_ITERATION / Math.max(1, readyCount)));
    }

    /** Returns the bytes that one connection may read in this iteration. */
    int readBytes() {
        return readBytes;
    }

    /**
     * Closes dead clients and lingering connections that have expired. Grants free memory to waiting clients, and
     * closes stalled clients that hold memory for which others are waiting.
     */
    public void fireTimers() {
        closeDeadClients(deadClientDetector.fireTimers(nowNs, count > 0));
        if (isPipelineMemoryWanted && nowNs - pipelineCheckNs >= 0) {
            isPipelineMemoryWanted = false;
            closeStalledPipelines();
        }
        while (!pausedPipelines.isEmpty() && nowNs - pipelineCheckNs >= 0) {
            pausedPipelines.pollFirst().resumePipeline();
        }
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

    /** Returns the time until the next timer is due. */
    public long waitNs(final long now) {
        if (mayAnybodyLookAhead()) {
            return 0;
        }
        long waitNs = deadClientDetector.waitNs(now, count > 0);
        if (!pausedPipelines.isEmpty()) {
            waitNs = Math.min(waitNs, pipelineCheckNs - now);
        }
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

    public boolean areAllLingering() {
        return lingering.size() == count;
    }

    /** Counts the clients whose reading is paused for lack of memory or request slots. */
    public int heldBack() {
        int heldBack = 0;
        for (int i = 0; i < count; i++) {
            heldBack += all[i].isHeldBack() ? 1 : 0;
        }
        return heldBack;
    }

    /** Closes all connections without sending a final message. */
    public void close() {
        while (count > 0) {
            all[count - 1].close();
        }
    }

    // Memory.

    /** Whether any client is waiting for memory. */
    public boolean isAnybodyWaiting() {
        return !waitingForLarge.isEmpty() || !waitingForSmall.isEmpty();
    }

    /**
     * Wakes as many connections as there is memory for, in order of arrival. They take the memory only when they read.
     */
    private void grantLargeMemory() {
        long roomBytes = largeInputs.maxTakenBytes() - largeInputs.takenBytes();
        while (!waitingForLarge.isEmpty()) {
            final ClientConnection next = waitingForLarge.peekFirst();
            if (next.isOpen()) {
                roomBytes -= BufferPool.capacityFor(next.memoryNeeded());
                // The budget may have shrunk below one long list of IDs.
                if (roomBytes < 0 && largeInputs.takenBytes() > 0) {
                    return;
                }
            }
            waitingForLarge.pollFirst();
            next.onMemory();
        }
    }

    /** Wakes as many connections as there is memory for. Smaller requests may overtake larger ones. */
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

    private void closeDeadClients(final Set<InetSocketAddress> remotes) {
        for (int i = count - 1; i >= 0 && !remotes.isEmpty(); i--) {
            final ClientConnection connection = all[i];
            if (remotes.contains(Sockets.remote(connection.channel))) {
                logClosed(connection, "unreachable: no response for more than a minute");
                connection.close();
            }
        }
    }

    private void closeStalledPipelines() {
        for (int i = count - 1; i >= 0; i--) {
            if (all[i].holdsStalledPipeline(nowNs)) {
                logClosed(all[i], "it has read no reply for 30 seconds, and other pipelines need its memory");
                all[i].close();
            }
        }
    }

    private void closeStalled() {
        for (int i = count - 1; i >= 0; i--) {
            final ClientConnection connection = all[i];
            final boolean wanted =
                    connection.holdsFrom(largeInputs) ? !waitingForLarge.isEmpty() : !waitingForSmall.isEmpty();
            if (wanted && connection.hasStalled(nowNs)) {
                logClosed(connection, "too slow, and holding memory that other clients are waiting for");
                connection.close();
            }
        }
    }

    /**
     * Makes room for new clients by closing those that have not authenticated in time.
     *
     * @return the number of connections closed
     */
    public int closeUnauthenticated(final int most) {
        int closed = 0;
        for (int i = count - 1; i >= 0 && closed < most; i--) {
            final ClientConnection connection = all[i];
            if (connection.isAuthenticationOverdue(nowNs)) {
                logClosed(connection, "not authenticated, and new clients are waiting to connect");
                connection.close();
                closed++;
            }
        }
        return closed;
    }

    /** Closes connections, longest stalled first, until the buffered TLS records fit within the heap limit. */
    void relieveHeap() {
        while (heap.isOverfull()) {
            ClientConnection longestStalled = null;
            for (int i = 0; i < count; i++) {
                if (heap.isEvictable(all[i].heapShare)
                        && (longestStalled == null || all[i].lastMovedNs() - longestStalled.lastMovedNs() < 0)) {
                    longestStalled = all[i];
                }
            }
            logClosed(longestStalled, "too many stalled or unauthenticated TLS connections; increase -Xmx");
            longestStalled.close();
        }
    }

    public ClientHeap heap() {
        return heap;
    }

    /** Whether a connection may take a large buffer now. A connection that was woken after waiting has priority. */
    boolean mayTakeLarge(final int bytes, final boolean hasWaited) {
        return (hasWaited || waitingForLarge.isEmpty())
                && (largeInputs.hasRoomFor(bytes) || largeInputs.takenBytes() == 0);
    }

    /**
     * Whether a connection may replace its buffer with a small one of this size. The last quarter of the memory is
     * reserved for the smallest requests, so that many unfinished medium-sized requests do not block them.
     */
    boolean mayTakeSmall(final int bytes, final int ownBytes) {
        final long most = smallInputs.maxTakenBytes();
        final long mostHere = bytes <= NetLimits.LITTLE_INPUT_BYTES ? most : most / 4 * 3;
        return smallInputs.takenBytes() - ownBytes + BufferPool.capacityFor(bytes) <= mostHere;
    }

    /**
     * Whether a connection that is read only to detect the end of its stream may replace its buffer with one of this
     * size.
     */
    boolean mayLookAhead(final int bytes, final int ownBytes) {
        final long mostHere = smallInputs.maxTakenBytes() / 4;
        return smallInputs.takenBytes() - ownBytes + BufferPool.capacityFor(bytes) <= mostHere;
    }

    /**
     * Returns how many bytes a connection may read speculatively. Some may have to be retained for a long time, if they
     * follow a blocked request. Half of the memory for small requests is available for such bytes, and each connection
     * gets a fraction of what is left of that half. The other half thus stays free for clients that can make progress,
     * however many are blocked. The minimum is {@link NetLimits#LEAST_READ_BYTES}, which is enough to serve any client.
     */
    int readAheadBytes() {
        final long leftBytes = smallInputs.maxTakenBytes() / 2 - smallInputs.takenBytes();
        return (int) Math.max(
                NetLimits.LEAST_READ_BYTES, Math.min(NetLimits.SHARED_INPUT_BYTES, leftBytes / READ_AHEAD_PARTS));
    }

    private boolean mayAnybodyLookAhead() {
        return !waitingToLookAhead.isEmpty() && mayLookAhead(lookAheadBytes, 0);
    }

    /** Suspends a connection's look-ahead for the end of its stream until this much memory is free. */
    void waitToLookAhead(final ClientConnection connection, final int bytes) {
        lookAheadBytes = bytes;
        waitingToLookAhead.addLast(connection);
    }

    /** Suspends reading from a connection until memory is free. */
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

    /** The limit on {@link #inputBytes}. Beyond it, each client may still hold {@link NetLimits#LEAST_READ_BYTES}. */
    public long maxInputBytes() {
        return smallInputs.maxTakenBytes() + largeInputs.maxTakenBytes();
    }

    /**
     * Returns the pool for this many unparsed bytes. Large and small requests have separate pools, so that they do not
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

    /** Clears and returns the shared input buffer. */
    Chunk sharedInput() {
        sharedInput.head = 0;
        sharedInput.tail = 0;
        return sharedInput;
    }

    // Called by the connections.

    /** Schedules a connection to resume in an upcoming iteration. The loop does not block until then. */
    void addResumed(final ClientConnection connection) {
        resumed.addLast(connection);
    }

    void addPausedPipeline(final ClientConnection connection, final boolean lacksMemory) {
        isPipelineMemoryWanted |= lacksMemory;
        pipelineCheckNs = pausedPipelines.isEmpty() ? nowNs + NetLimits.PIPELINE_CHECK_NS : pipelineCheckNs;
        pausedPipelines.addLast(connection);
    }

    BufferPool pipelines() {
        return pipelines;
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

    void logClosed(final ClientConnection connection, final String what) {
        logClosed(Sockets.remoteAddress(connection.channel), what);
    }

    private void logClosed(final String address, final String what) {
        if (closeLogLimiter.permits(nowNs)) {
            LOG.warn("port=client from={} closed=\"{}\"{}", address, what, closeLogLimiter.omitted());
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

    LoopStalls stalls() {
        return stalls;
    }

    /** Reads the clock, because a stall can begin in the middle of an iteration. */
    int countStalls() {
        return stalls.check(clock.nanoTime());
    }

    long nowNs() {
        return nowNs;
    }
}
