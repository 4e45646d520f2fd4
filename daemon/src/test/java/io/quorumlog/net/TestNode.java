package io.quorumlog.net;

import static org.awaitility.Awaitility.await;

import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.net.io.NetSettings;
import io.quorumlog.net.io.TlsMode;
import io.quorumlog.net.io.TlsSettings;
import io.quorumlog.processes.FreePorts;
import io.quorumlog.raft.Membership;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import javax.net.ssl.SSLSocket;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/** A loop with real sockets on 127.0.0.1, on a thread of its own, over a {@link FakeReplica}. */
public final class TestNode implements AutoCloseable {
    static final int MAX_ENTRY_BYTES = 1 << 20;
    /** The election timeout of an {@link #impatient} node. */
    static final long ELECTION_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(200);

    public static final Duration PATIENCE = Duration.ofSeconds(20);

    /**
     * How all nodes speak TLS that are made from now on. A test class that sets it runs another one's tests over TLS, and
     * sets it back.
     */
    static TlsSettings tls = TlsSettings.NONE;

    /** Longer than {@link #PATIENCE}, so that a stall never makes a node drop a peer as silent. */
    private static final long LONG_ELECTION_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);

    private static final long RUNNING = Long.MIN_VALUE;

    /** Another member and its peer address. */
    record Peer(int id, String host, int port) {
        MembersEntry.Member member() {
            return new MembersEntry.Member(id, false, 0, host + ":" + port, host + ":1");
        }
    }

    final int id;
    final FakeReplica replica = new FakeReplica(MAX_ENTRY_BYTES);
    final ListeningPorts ports;
    final EventLoop loop;
    volatile Throwable failure;
    /** What the wall clock is wrong by. */
    volatile long lieMs;

    private final ConcurrentLinkedQueue<FutureTask<?>> calls = new ConcurrentLinkedQueue<>();
    private final Thread thread;
    private volatile boolean isPaused;
    private volatile boolean hasPaused;
    private final NanoClock clock;
    private volatile long stoppedNs = RUNNING;

    TestNode(final int id, final Peer... peers) throws IOException {
        this(id, FreePorts.next(), peers);
    }

    TestNode(final int id, final int peerPort, final Peer... peers) throws IOException {
        this(id, peerPort, SystemNanoClock.INSTANCE, peers);
    }

    TestNode(final int id, final int peerPort, final NanoClock clock, final Peer... peers) throws IOException {
        this(id, peerPort, clock, LONG_ELECTION_TIMEOUT_NS, peers);
    }

    TestNode(final int id, final int peerPort, final NanoClock clock, final long electionTimeoutNs, final Peer... peers)
            throws IOException {
        this.id = id;
        this.clock = clock;
        final InetAddress address = InetAddress.getByName("127.0.0.1");
        ports = ListeningPorts.open(address, peerPort, 0);
        final Membership membership = Membership.of(
                IntStream.concat(IntStream.of(id), Arrays.stream(peers).mapToInt(Peer::id))
                        .toArray());
        replica.directory = new PeerDirectory(
                id, membership, Arrays.stream(peers).map(Peer::member).toList());
        loop = new EventLoop(
                new NetSettings(id, membership, address, true, electionTimeoutNs, MAX_ENTRY_BYTES, true, false, tls),
                ports,
                () -> stoppedNs == RUNNING ? clock.nanoTime() : stoppedNs,
                () -> SystemEpochClock.INSTANCE.time() + lieMs);
        loop.start(replica, replica);
        thread = new Thread(this::run, "loop-" + id);
        thread.start();
    }

    /** Starts a node that drops a silent peer after a second, for tests of that timeout. */
    static TestNode impatient(final int id, final Peer... peers) throws IOException {
        return new TestNode(id, 0, SystemNanoClock.INSTANCE, ELECTION_TIMEOUT_NS, peers);
    }

    private void run() {
        try {
            while (!loop.isStopRequested()) {
                final int due = calls.size();
                loop.doCycle();
                for (int i = 0; i < due; i++) {
                    calls.poll().run();
                }
                if (!calls.isEmpty()) {
                    loop.wakeUp();
                }
                while (isPaused && !loop.isStopRequested()) {
                    hasPaused = true;
                    LockSupport.parkNanos(1_000_000);
                }
                hasPaused = false;
            }
        } catch (Throwable e) {
            failure = e;
        } finally {
            loop.close();
            ports.close();
        }
    }

    /** Runs something on the loop's thread, behind a turn that begins after this call. */
    <T> T call(final Callable<T> callable) {
        final FutureTask<T> task = new FutureTask<>(callable);
        calls.add(task);
        loop.wakeUp();
        try {
            return task.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }

    /** Stops the loop in its tracks, sockets open. */
    void pause() {
        isPaused = true;
        loop.wakeUp();
        await().atMost(PATIENCE).until(() -> hasPaused);
    }

    /** Stops the loop's clock, so that no connection times out however long a test takes. */
    void stopClock() {
        call(() -> stoppedNs = clock.nanoTime());
    }

    void resume() {
        isPaused = false;
    }

    Socket client() throws IOException {
        final Socket socket = new Socket();
        socket.connect(new InetSocketAddress("127.0.0.1", ports.clientPort()));
        socket.setSoTimeout((int) PATIENCE.toMillis());
        return byTls(socket);
    }

    /** Begins TLS on a client's socket, if the nodes speak it. */
    static Socket byTls(final Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        if (tls.clients() == TlsMode.OFF) {
            return socket;
        }
        final SSLSocket encrypted = (SSLSocket)
                tls.context().current().getSocketFactory().createSocket(socket, "127.0.0.1", socket.getPort(), true);
        // AES-GCM needs the optimizing compiler, which tests run without. It would take them several times as long.
        encrypted.setEnabledCipherSuites(new String[] {"TLS_CHACHA20_POLY1305_SHA256"});
        encrypted.startHandshake(); // Within the first request it would make a slow client of each.
        return encrypted;
    }

    /** So many clients, or with TLS an eighth of them: each costs this process two handshakes. */
    static int many(final int clients) {
        return tls.clients() == TlsMode.OFF ? clients : clients / 8;
    }

    Socket peerSocket() throws IOException {
        final Socket socket = new Socket();
        socket.connect(new InetSocketAddress("127.0.0.1", ports.peerPort()));
        socket.setTcpNoDelay(true); // as between members
        socket.setSoTimeout((int) PATIENCE.toMillis());
        return socket;
    }

    Peer asPeer() {
        return new Peer(id, "127.0.0.1", ports.peerPort());
    }

    boolean isStopped() {
        return !thread.isAlive();
    }

    void awaitEvents(final String... expected) {
        await().pollInterval(Duration.ofMillis(1))
                .atMost(PATIENCE)
                .until(() -> new ArrayList<>(replica.events).containsAll(List.of(expected)));
    }

    List<String> events() {
        return new ArrayList<>(replica.events);
    }

    /** A peer at which nobody listens. */
    static Peer nobody(final int id) throws IOException {
        return new Peer(id, "127.0.0.1", FreePorts.next());
    }

    @Override
    public void close() {
        isPaused = false;
        loop.requestStop();
        try {
            thread.join(PATIENCE.toMillis());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
