package io.quorumlog.net;

import io.quorumlog.clock.ClockWatch;
import io.quorumlog.clock.ClusterClock;
import io.quorumlog.codec.ProtocolException;
import io.quorumlog.metrics.Figures;
import io.quorumlog.metrics.Histogram;
import io.quorumlog.net.client.ClientConnection;
import io.quorumlog.net.client.ClientConnections;
import io.quorumlog.net.client.ClientHeap;
import io.quorumlog.net.client.DeadClientDetector;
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
import io.quorumlog.replica.PeerTransport;
import io.quorumlog.replica.ReplicaPort;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * The node's working thread. It does all work on sockets, timers, sessions and the replica, every append, and every
 * read of the log but for the verification of old files. {@link #doCycle} is one turn; {@code docs/internals/architecture.md}
 * describes it.
 *
 * <p>An I/O or protocol error of a connection closes that connection. Anything else that is thrown leaves
 * {@link #doCycle} and ends the node: the owner, who runs the loop, decides how to stop. A turn allocates nothing
 * unless connections come or go, roles change, or something fails.
 */
public final class EventLoop implements AutoCloseable {
    private static final long NANOS_PER_MS = 1_000_000;
    /** Keeps sums and conversions from overflowing. Something is always due earlier. */
    private static final long LONGEST_WAIT_NS = TimeUnit.SECONDS.toNanos(60);

    private static final int MAX_HELPERS = 64;

    private final NanoClock nanoClock;
    private final EpochClock wallClock;
    private final boolean isSpinning;
    private final Selector selector;
    private final PendingWrites writes = new PendingWrites();
    private final ExecutorService helpers;
    private final PeerLinks links;
    private final ClusterClock clusterClock;
    private final ClientConnections clients;
    private final Acceptor peerAcceptor;
    private final Acceptor clientAcceptor;
    /** Where clients find out whether they speak TLS; null if none does. */
    private final TlsHandshaker clientGate;

    private final Consumer<SelectionKey> onSelected = this::onSelected;
    private final Histogram turns = new Histogram();
    private final StatsRequests questions;

    private SelectionHandler[] ready = new SelectionHandler[64];
    private int readyCount;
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
     * Takes over the ports. No connection is accepted before {@link #start}.
     *
     * @throws IOException in one line, if the JVM allows too little memory for these settings or the system too few
     *     descriptors, or gives no selector
     */
    public EventLoop(
            final NetSettings settings,
            final ListeningPorts ports,
            final NanoClock nanoClock,
            final EpochClock wallClock)
            throws IOException {
        final NetMemory memory =
                NetMemory.of(settings, NetMemory.allowedBytes(settings.tls().context() != null));
        final NetDescriptors descriptors = NetDescriptors.of(settings.peers().size());
        this.nanoClock = nanoClock;
        this.wallClock = wallClock;
        this.questions = new StatsRequests(nanoClock, this::wakeUp);
        this.isSpinning = settings.spin();
        this.selector = Selector.open();
        this.helpers = new ThreadPoolExecutor(
                0, MAX_HELPERS, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), EventLoop::helperThread);
        this.links = new PeerLinks(settings, memory, descriptors.strangers(), selector, writes, helpers, this::wakeUp);
        this.clusterClock = new ClusterClock(
                settings.nodeId(),
                settings.peers().stream().mapToInt(NetSettings.Peer::id).toArray(),
                links);
        final DeadClientDetector vanished = new DeadClientDetector(
                new SocketTable(), ports.clientPort(), helpers, nanoClock::nanoTime, this::wakeUp);
        this.clients = new ClientConnections(selector, writes, memory, vanished, nanoClock);
        this.clientGate =
                settings.tls().clients() == TlsMode.OFF ? null : TlsHandshaker.forClients(settings.tls(), this::wakeUp);
        this.peerAcceptor = new Acceptor(
                "peer", ports.peers(), selector, links::onAccepted, descriptors.strangers(), () -> null, () -> {});
        this.clientAcceptor = new Acceptor(
                "client",
                ports.clients(),
                selector,
                clientGate == null ? clients::onAccepted : clientGate::accepted,
                NetLimits.ACCEPTS_PER_TURN,
                () -> lackForClient(descriptors),
                this::makeRoomForClients);
    }

    private void makeRoomForClients() {
        final int closed = clients.closeStrangers(NetLimits.ACCEPTS_PER_TURN);
        if (clientGate != null) {
            clientGate.closeSilent(NetLimits.ACCEPTS_PER_TURN - closed);
        }
    }

    private String lackForClient(final NetDescriptors descriptors) {
        if (clientConnections() >= descriptors.clients()) {
            return "no descriptors left but those reserved for members and files";
        }
        final ClientHeap heap = clients.heap();
        final boolean hasRoom = clientGate == null ? heap.hasRoomWithoutTls() : heap.hasRoom(clientGate.guests());
        return hasRoom ? null : "the heap holds no more connections; a larger -Xmx does";
    }

    private static Thread helperThread(final Runnable work) {
        final Thread thread = new Thread(work, "helper");
        thread.setDaemon(true);
        return thread;
    }

    /** The connections to the other members, for the replica to send by. */
    public PeerTransport peerTransport() {
        return links;
    }

    /** Connects the loop with what it drives; to be called once, before the first turn. */
    public void start(final ReplicaPort target, final Flusher flushThread) {
        replica = target;
        flusher = flushThread;
        final long nowNs = nanoClock.nanoTime();
        clusterClock.time(nowNs, wallClock.time());
        clockWatch = new ClockWatch(clusterClock, target, new ClockLogger(nanoClock));
        links.start(target, clusterClock, nowNs);
        clients.start(target.sessions(), nowNs);
        if (clientGate != null) {
            clientGate.start();
        }
    }

    /** The clients, for tests. */
    ClientConnections clients() {
        return clients;
    }

    /** The links, for tests. */
    PeerLinks links() {
        return links;
    }

    // A turn.

    /**
     * One turn. It waits for a socket, for the next deadline, or for {@link #wakeUp}. Each connection is read within a
     * budget, so that none starves the rest. Timers fire <em>after</em> reading: a node that was paused must see the
     * heartbeat in its buffer before it calls the leader dead. What has come in together goes out together at the end
     * of the turn, unless a busy leader gathers more.
     *
     * @return how much there was to do; 0 for an idle turn
     * @throws IOException if the selector failed
     */
    public int doCycle() throws IOException {
        awaitSockets();
        final long nowNs = nanoClock.nanoTime();
        questions.onTurn(nowNs);
        moveClocks(nowNs);
        takeDurable();
        int work = readAll(nowNs);
        final int served = clients.serve();
        fireTimers(nowNs);
        replica.sendPending();
        if (!replica.isBatching()) {
            flusher.request(replica.lastRecordSeq(), replica.hasUnflushedHardState());
        }
        replica.answerClients();
        work += writes.writeAll();
        // A loop that spins or serves readers is awake in any case, and at rest it would try to read each member in
        // every turn.
        links.rest(!isSpinning && served == 0 && replica.isQuiescent());
        turns.record(nanoClock.nanoTime() - nowNs, 1);
        if (questions.isAsked()) {
            questions.answer(() -> new Figures(replica.figures(), turns.copy(), clients.heldBack()));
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
            // A timeout of 0 would mean to wait for ever.
            selector.selectNow(onSelected);
        } else {
            selector.select(onSelected, waitMs);
        }
        isBlocking = false;
        // Cleared before the results are read: a result that is published from now on is seen in this turn, and at
        // worst the wake-up for it causes one more turn.
        isWakeUpRequested = false;
    }

    /** Until the next deadline. */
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

    /** Rounds up, so that the loop wakes less than a millisecond late, and never too early to find anything due. */
    static long roundedUpToMs(final long waitNs) {
        return (waitNs + NANOS_PER_MS - 1) / NANOS_PER_MS;
    }

    private static long untilNs(final long deadlineNs, final long nowNs) {
        return deadlineNs == Long.MAX_VALUE ? Long.MAX_VALUE : Math.max(0, deadlineNs - nowNs);
    }

    private void moveClocks(final long nowNs) {
        clusterClock.time(nowNs, wallClock.time());
        replica.time(nowNs, clusterClock.stampMs());
        links.time(nowNs);
        clients.time(nowNs);
    }

    private void takeDurable() {
        // Read in this order, flushedSeq is never above durableSeq, though both may rise between the two reads.
        final long flushedSeq = flusher.flushedSeq();
        final long durableSeq = flusher.durableSeq();
        if (durableSeq != takenDurableSeq || flushedSeq != takenFlushedSeq) {
            takenDurableSeq = durableSeq;
            takenFlushedSeq = flushedSeq;
            replica.onDurable(durableSeq, flushedSeq);
        }
    }

    /** Only notes which connections are ready: the clocks must be moved before any of them acts. */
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
        links.readAtRest(nowNs);
        links.readHeld(nowNs);
        if (clientGate != null) {
            for (TlsHandshaker.Passed passed = clientGate.next(); passed != null; passed = clientGate.next()) {
                clients.onPassed(passed);
            }
        }
        return work;
    }

    private void fireTimers(final long nowNs) {
        replica.fireTimers();
        clusterClock.fireTimers();
        clockWatch.onTurn(nowNs);
        links.fireTimers();
        clients.fireTimers();
        peerAcceptor.fireTimers(nowNs);
        clientAcceptor.fireTimers(nowNs);
    }

    // From other threads.

    /**
     * Ends the wait of this turn, or else lets the next turn begin without one. Other threads (the flusher, name
     * lookups, the search for vanished clients) publish their result and then call this; there is no queue and no lock.
     *
     * <p>It costs a system call only while the loop blocks. Each side first writes its own flag and then reads the
     * other's, so that at least one of them sees the other.
     */
    public void wakeUp() {
        isWakeUpRequested = true;
        if (isBlocking) {
            selector.wakeup();
        }
    }

    /**
     * Asks for the loop's figures at the end of this turn or the next. Any thread but the loop's.
     *
     * @return null if the loop has not answered in this time: it stands still
     */
    public Figures ask(final long timeoutNs) {
        return questions.ask(timeoutNs, isBlocking);
    }

    /** For how long the loop has stood still; 0 if it owes no answer to {@link #ask}. Any thread. */
    public long stalledNs() {
        return questions.stalledNs();
    }

    /** Runs work beside the loop that may have to wait. Rejects it once the loop is closed. Any thread. */
    public Executor helpers() {
        return helpers;
    }

    /** Asks for the node's end and wakes the loop. Any thread. The owner decides what to do about it. */
    public void requestStop() {
        isStopRequested = true;
        wakeUp();
    }

    /** Whether {@link #requestStop} was called. */
    public boolean isStopRequested() {
        return isStopRequested;
    }

    // The owner's.

    /** Sets the time past which no turn waits; {@link Long#MAX_VALUE} for none. */
    public void wakeAt(final long deadlineNs) {
        ownerDeadlineNs = deadlineNs;
    }

    /** Whether frames can go to that member now. The loop's thread. */
    public boolean isConnected(final int member) {
        return links.isConnected(member);
    }

    /** Whether frames to that member go by TLS. The loop's thread. */
    public boolean isEncrypted(final int member) {
        return links.isEncrypted(member);
    }

    /** Clients connected now. The loop's thread. */
    public int clientConnections() {
        return clients.count() + (clientGate == null ? 0 : clientGate.guests());
    }

    /** Refuses new connections from now on, on both ports. */
    public void stopAccepting() {
        peerAcceptor.close();
        clientAcceptor.close();
    }

    /** Closes all sockets. To be called on the loop's thread, or after that has ended. */
    @Override
    public void close() {
        stopAccepting();
        links.close();
        clients.close();
        if (clientGate != null) {
            clientGate.close();
        }
        helpers.shutdown();
        try {
            selector.close();
        } catch (IOException e) {
            // Every socket is closed already; that is all that matters.
            return;
        }
    }
}
