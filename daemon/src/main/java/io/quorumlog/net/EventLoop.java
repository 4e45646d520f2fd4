package io.quorumlog.net;

import io.quorumlog.clock.ClockWatch;
import io.quorumlog.clock.ClusterClock;
import io.quorumlog.codec.ProtocolException;
import io.quorumlog.membership.PeerTransport;
import io.quorumlog.metrics.Figures;
import io.quorumlog.metrics.Histogram;
import io.quorumlog.net.client.ClientConnection;
import io.quorumlog.net.client.ClientConnections;
import io.quorumlog.net.client.ClientHeap;
import io.quorumlog.net.client.DeadClientDetector;
import io.quorumlog.net.client.LoopStalls;
import io.quorumlog.net.client.SocketTable;
import io.quorumlog.net.io.Acceptor;
import io.quorumlog.net.io.NetLimits;
import io.quorumlog.net.io.NetMemory;
import io.quorumlog.net.io.NetSettings;
import io.quorumlog.net.io.PendingWrites;
import io.quorumlog.net.io.SelectionHandler;
import io.quorumlog.net.io.TlsHandshaker;
import io.quorumlog.net.io.TlsMode;
import io.quorumlog.net.peer.PeerLinks;
import io.quorumlog.replica.ReplicaPort;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * The node's main thread. It handles sockets, timers, sessions and the replica. It appends records to a buffer, which
 * other threads write and flush, and it normally leaves reads that miss the page cache to the reader threads.
 * {@link #doCycle} runs one iteration, which {@code docs/internals/architecture.md} describes.
 *
 * <p>An I/O or protocol error on a connection closes that connection. Any other exception propagates out of
 * {@link #doCycle} and is fatal to the node; the caller that runs the loop decides how to stop. An iteration allocates
 * nothing unless connections open or close, roles change, or something fails.
 */
public final class EventLoop implements AutoCloseable {
    private static final long NANOS_PER_MS = 1_000_000;
    /** Prevents overflow in sums and conversions. In practice, some timer is always due earlier. */
    private static final long LONGEST_WAIT_NS = TimeUnit.SECONDS.toNanos(60);

    private static final int MAX_HELPERS = 64;

    private final NanoClock nanoClock;
    private final EpochClock wallClock;
    private final boolean isSpinning;
    private final Selector selector;
    private final PendingWrites writes = new PendingWrites();
    private final ExecutorService helpers;
    private final NetMemory memory;
    private final PeerLinks links;
    private final ClusterClock clusterClock;
    private final ClientConnections clients;
    private final LoopStalls stalls;
    private final Acceptor peerAcceptor;
    private final Acceptor clientAcceptor;
    /** Detects TLS on client connections and performs the handshakes; null if client TLS is off. */
    private final TlsHandshaker clientHandshaker;

    private final Consumer<SelectionKey> onSelected = this::onSelected;
    private final Histogram iterationTimes = new Histogram();
    private final AtomicLong busyNs = new AtomicLong();
    private final StatsRequests statsRequests;

    private SelectionHandler[] ready = new SelectionHandler[64];
    private int readyCount;
    private int seenStalls;
    private ReplicaPort replica;
    private ClockWatch clockWatch;
    private Flusher flusher;
    private long takenDurableSeq = -1;
    private long takenFlushedSeq = -1;
    private long ownerDeadlineNs = Long.MAX_VALUE;

    private volatile boolean isBlocking;
    private volatile boolean isWakeUpRequested;
    private volatile boolean isStopRequested;

    /**
     * Takes ownership of the ports. No connection is accepted before {@link #start}.
     *
     * @throws IOException with a one-line message, if there is too little memory for these settings, if there are too
     *     few file descriptors, or if a selector cannot be opened
     */
    public EventLoop(
            final NetSettings settings,
            final ListeningPorts ports,
            final NanoClock nanoClock,
            final EpochClock wallClock)
            throws IOException {
        memory = NetMemory.of(settings, NetMemory.allowedBytes(settings.tls().context() != null));
        final NetDescriptors descriptors = NetDescriptors.of(memory.maxPeers());
        this.nanoClock = nanoClock;
        this.wallClock = wallClock;
        this.statsRequests = new StatsRequests(nanoClock, this::wakeUp);
        this.isSpinning = settings.spin();
        this.selector = Selector.open();
        this.helpers = new ThreadPoolExecutor(
                0, MAX_HELPERS, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), EventLoop::helperThread);
        this.links = new PeerLinks(
                settings, memory, descriptors.unidentifiedPeers(), selector, writes, helpers, this::wakeUp);
        this.clusterClock = new ClusterClock(settings.nodeId(), settings.peerIds(), links);
        final DeadClientDetector deadClientDetector = new DeadClientDetector(
                new SocketTable(), ports.clientPort(), helpers, nanoClock::nanoTime, this::wakeUp);
        this.stalls = new LoopStalls(settings.electionTimeoutNs());
        this.clients = new ClientConnections(selector, writes, memory, deadClientDetector, stalls, nanoClock);
        this.clientHandshaker =
                settings.tls().clients() == TlsMode.OFF ? null : TlsHandshaker.forClients(settings.tls(), this::wakeUp);
        this.peerAcceptor = new Acceptor(
                "peer",
                ports.peers(),
                selector,
                links::onAccepted,
                descriptors.unidentifiedPeers(),
                () -> null,
                () -> {});
        this.clientAcceptor = new Acceptor(
                "client",
                ports.clients(),
                selector,
                clientHandshaker == null ? clients::onAccepted : clientHandshaker::accepted,
                NetLimits.ACCEPTS_PER_ITERATION,
                () -> missingClientResource(descriptors),
                this::makeRoomForClients);
    }

    private void makeRoomForClients() {
        final int closed = clients.closeUnauthenticated(NetLimits.ACCEPTS_PER_ITERATION);
        if (clientHandshaker != null) {
            clientHandshaker.closeSilent(NetLimits.ACCEPTS_PER_ITERATION - closed);
        }
    }

    private String missingClientResource(final NetDescriptors descriptors) {
        if (clientConnections() >= descriptors.clients()) {
            return "out of file descriptors, except those reserved for peers and files; raise ulimit -n";
        }
        return hasHeapForSessions(replica.sessions().remoteCount())
                ? null
                : "not enough heap for more connections; increase -Xmx";
    }

    private static Thread helperThread(final Runnable work) {
        final Thread thread = new Thread(work, "helper");
        thread.setDaemon(true);
        return thread;
    }

    /** Returns the transport through which the replica sends to the other members. */
    public PeerTransport peerTransport() {
        return links;
    }

    /** Returns the number of peer connections for which there is memory. */
    public int maxPeers() {
        return links.maxPeers();
    }

    /** Whether this many sessions for other members' clients fit beside the connections. */
    public boolean hasHeapForSessions(final int count) {
        final ClientHeap heap = clients.heap().withRemoteSessions(count);
        return clientHandshaker == null ? heap.hasRoomWithoutTls() : heap.hasRoom(clientHandshaker.pendingCount());
    }

    /** Returns the budgets of the socket buffers at startup. */
    public NetMemory memory() {
        return memory;
    }

    /** Lowers the clients' budgets. Loop thread only. */
    public void limitClients(final NetMemory lowered) {
        clients.limit(lowered);
    }

    /** Attaches the replica and the flusher. Must be called once, before the first iteration. */
    public void start(final ReplicaPort target, final Flusher flushThread) {
        replica = target;
        flusher = flushThread;
        final long nowNs = nanoClock.nanoTime();
        clusterClock.time(nowNs, wallClock.time());
        clockWatch = new ClockWatch(clusterClock, target, new ClockLogger(nanoClock));
        links.start(target, clusterClock, nowNs);
        stalls.start(nowNs);
        clients.start(target.sessions(), nowNs);
        if (clientHandshaker != null) {
            clientHandshaker.start();
        }
    }

    /** Visible for tests. */
    ClientConnections clients() {
        return clients;
    }

    /** Visible for tests. */
    PeerLinks links() {
        return links;
    }

    // One iteration.

    /**
     * Runs one iteration, after waiting for a socket, the next deadline or {@link #wakeUp}. Each connection has a read
     * budget, so that none starves the others. Timers fire <em>after</em> reading: a node that was paused must see the
     * heartbeat in its buffer before it declares the leader dead. The output for everything that arrived together is
     * sent together at the end of the iteration, unless a busy leader is still batching.
     *
     * @return the amount of work done; 0 for an idle iteration
     * @throws IOException if the selector failed
     */
    public int doCycle() throws IOException {
        awaitSockets();
        final long nowNs = nanoClock.nanoTime();
        statsRequests.onIteration(nowNs);
        advanceClocks(nowNs);
        takeDurable();
        noticeStall(nowNs);
        int work = readAll(nowNs);
        final int served = clients.serve();
        fireTimers(nowNs);
        replica.sendPending();
        if (!replica.isBatching()) {
            flusher.request(replica.lastRecordSeq(), replica.needsDiskFlush());
        }
        replica.answerClients();
        work += writes.writeAll();
        // A loop that spins or serves readers is awake anyway, and in quiescent mode it would poll every peer
        // connection in every iteration.
        links.setQuiescent(!isSpinning && served == 0 && replica.isQuiescent());
        final long tookNs = nanoClock.nanoTime() - nowNs;
        iterationTimes.record(tookNs, 1);
        if (work + served > 0) {
            busyNs.setOpaque(busyNs.getPlain() + tookNs);
        }
        if (statsRequests.hasRequest()) {
            statsRequests.answer(() -> new Figures(replica.figures(), iterationTimes.copy(), clients.heldBack()));
        }
        return work + served;
    }

    private void awaitSockets() throws IOException {
        if (isSpinning || clients.hasWork() || links.holdBytes()) {
            isWakeUpRequested = false;
            selector.selectNow(onSelected);
            return;
        }
        isBlocking = true;
        final long waitMs = isWakeUpRequested ? 0 : waitMs();
        if (waitMs == 0) {
            // A timeout of 0 would block indefinitely.
            selector.selectNow(onSelected);
        } else {
            stalls.beforeWait(waitMs * NANOS_PER_MS);
            selector.select(onSelected, waitMs);
        }
        isBlocking = false;
        // Clear the flag before reading the results. A result published up to now is seen in this iteration, and at
        // worst its wake-up causes one extra iteration.
        isWakeUpRequested = false;
    }

    /** Returns the time until the next deadline. */
    private long waitMs() {
        final long nowNs = nanoClock.nanoTime();
        long waitNs = LONGEST_WAIT_NS;
        waitNs = Math.min(waitNs, untilNs(replica.deadlineNs(), nowNs));
        waitNs = Math.min(waitNs, untilNs(ownerDeadlineNs, nowNs));
        waitNs = Math.min(waitNs, links.waitNs(nowNs));
        waitNs = Math.min(waitNs, clients.waitNs(nowNs));
        waitNs = Math.min(waitNs, peerAcceptor.waitNs(nowNs));
        waitNs = Math.min(waitNs, clientAcceptor.waitNs(nowNs));
        return roundedUpToMs(waitNs);
    }

    /** Rounds up, so that the loop wakes less than a millisecond late, and never before the deadline. */
    static long roundedUpToMs(final long waitNs) {
        return (waitNs + NANOS_PER_MS - 1) / NANOS_PER_MS;
    }

    private static long untilNs(final long deadlineNs, final long nowNs) {
        return deadlineNs == Long.MAX_VALUE ? Long.MAX_VALUE : Math.max(0, deadlineNs - nowNs);
    }

    private void advanceClocks(final long nowNs) {
        clusterClock.time(nowNs, wallClock.time());
        replica.time(nowNs, clusterClock.stampMs());
        links.time(nowNs);
        clients.time(nowNs);
    }

    /** Accepts the whole backlog at once, so that its connections count as having been through the stall. */
    private void noticeStall(final long nowNs) {
        final int count = stalls.check(nowNs);
        if (count != seenStalls) {
            seenStalls = count;
            for (int i = 0; i <= NetLimits.ACCEPT_BACKLOG; i += NetLimits.ACCEPTS_PER_ITERATION) {
                clientAcceptor.onReady(nowNs);
            }
        }
    }

    private void takeDurable() {
        // Reading in this order keeps flushedSeq <= durableSeq, even if both increase between the two reads.
        final long flushedSeq = flusher.flushedSeq();
        final long durableSeq = flusher.durableSeq();
        if (durableSeq != takenDurableSeq || flushedSeq != takenFlushedSeq) {
            takenDurableSeq = durableSeq;
            takenFlushedSeq = flushedSeq;
            replica.onDurable(durableSeq, flushedSeq);
        }
    }

    /** Only records which connections are ready, because the clocks must advance before any connection is handled. */
    private void onSelected(final SelectionKey key) {
        if (key.attachment() instanceof ClientConnection client) {
            clients.addReady(client);
            return;
        }
        if (readyCount == ready.length) {
            ready = Arrays.copyOf(ready, 2 * readyCount);
        }
        ready[readyCount++] = (SelectionHandler) key.attachment();
    }

    private int readAll(final long nowNs) {
        final int work = readyCount;
        for (int i = 0; i < readyCount; i++) {
            final SelectionHandler next = ready[i];
            ready[i] = null;
            try {
                next.onReady(nowNs);
            } catch (IOException | ProtocolException e) {
                next.onFailure(e);
            }
        }
        readyCount = 0;
        links.readWhileQuiescent(nowNs);
        links.readHeld(nowNs);
        if (clientHandshaker != null) {
            for (TlsHandshaker.Result result = clientHandshaker.next();
                    result != null;
                    result = clientHandshaker.next()) {
                clients.onTlsResult(result);
            }
        }
        return work;
    }

    private void fireTimers(final long nowNs) {
        replica.fireTimers();
        clusterClock.fireTimers();
        clockWatch.onIteration(nowNs);
        links.fireTimers();
        clients.fireTimers();
        peerAcceptor.fireTimers(nowNs);
        clientAcceptor.fireTimers(nowNs);
    }

    // Called from other threads.

    /**
     * Ends the current wait, or makes the next iteration skip its wait. Other threads (the flusher, DNS lookups, the
     * dead client scan) publish their result and then call this method; there is no queue and no lock.
     *
     * <p>A system call is needed only while the loop is blocked. Each side writes its own flag before it reads the
     * other side's, so at least one of them sees the other's write.
     */
    public void wakeUp() {
        isWakeUpRequested = true;
        if (isBlocking) {
            selector.wakeup();
        }
    }

    /**
     * Requests the loop's statistics, which are collected at the end of the current or next iteration. Must not be
     * called on the loop thread.
     *
     * @return null if the loop did not respond within the timeout, which means that it is stalled
     */
    public Figures requestStats(final long timeoutNs) {
        return statsRequests.request(timeoutNs, isBlocking);
    }

    /** Returns how long the loop has been stalled; 0 if no {@link #requestStats} call is unanswered. Thread-safe. */
    public long stalledNs() {
        return statsRequests.stalledNs();
    }

    /** Returns the total time of the iterations that had work, which leaves out idle spinning. Thread-safe. */
    public long busyNs() {
        return busyNs.getOpaque();
    }

    /** Requests a shutdown and wakes the loop. The loop's owner decides how to react. Thread-safe. */
    public void requestStop() {
        isStopRequested = true;
        wakeUp();
    }

    /** Whether {@link #requestStop} was called. */
    public boolean isStopRequested() {
        return isStopRequested;
    }

    // Called by the loop's owner.

    /** Sets a deadline beyond which no iteration waits; {@link Long#MAX_VALUE} for none. */
    public void wakeAt(final long deadlineNs) {
        ownerDeadlineNs = deadlineNs;
    }

    /** Whether frames can currently be sent to the member. Loop thread only. */
    public boolean isConnected(final int member) {
        return links.isConnected(member);
    }

    /** Whether the connection to the member uses TLS. Loop thread only. */
    public boolean isEncrypted(final int member) {
        return links.isEncrypted(member);
    }

    /** Whether a connected member has {@code durability=page-cache}. Loop thread only. */
    public boolean isOnPageCache(final int member) {
        return links.isOnPageCache(member);
    }

    /** Returns the number of connected clients. Loop thread only. */
    public int clientConnections() {
        return clients.count() + (clientHandshaker == null ? 0 : clientHandshaker.pendingCount());
    }

    /** Refuses new clients from now on. */
    public void stopAcceptingClients() {
        clientAcceptor.close();
    }

    /** Whether every client has been sent all its replies, and the end of the stream. */
    public boolean areClientsDrained() {
        return clients.areAllLingering();
    }

    /** Refuses new connections from now on, on both ports. */
    public void stopAccepting() {
        peerAcceptor.close();
        clientAcceptor.close();
    }

    /** Closes all sockets. Must be called on the loop thread, or after that thread has ended. */
    @Override
    public void close() {
        stopAccepting();
        links.close();
        clients.close();
        if (clientHandshaker != null) {
            clientHandshaker.close();
        }
        helpers.shutdown();
        try {
            selector.close();
        } catch (IOException e) {
            // Harmless, because all sockets are already closed.
            return;
        }
    }
}
