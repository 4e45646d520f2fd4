package io.quorumlog.client;

import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.CallTime;
import io.quorumlog.client.internal.Deadlines;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.codec.resp.Reply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The connections on which {@code quorumlog-jobs} is built, and so are {@link Replica} and {@link Election}. Applications
 * use those or {@link QuorumLogClient} instead.
 *
 * <p>Each call makes one attempt, because only the caller knows whether a repeat is safe. It is thread-safe.
 */
@NullMarked
@SuppressWarnings("exports") // Applications need not have the annotations.
public final class JobConnections implements AutoCloseable {
    private static final int MAX_IDLE = 256;

    /** Gateways commonly forget a connection after four idle minutes. */
    private static final Duration MAX_IDLE_TIME = Duration.ofMinutes(3);

    private final ConnectionPool pool = new ConnectionPool(MAX_IDLE, MAX_IDLE_TIME);

    /** On a busy machine, many TLS handshakes at once would all miss their deadline. */
    private final Semaphore openings = new Semaphore(4, true);

    private final ReentrantLock searching = new ReentrantLock();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final Cluster cluster;
    private final LeaderFinder finder;
    private final CallTime callTime;
    private final NodeCalls calls;
    private final MemberRefresh refresh;

    JobConnections(final List<ServerAddress> servers, final Access access, final Duration idleTimeout) {
        cluster = new Cluster(servers, MeantCluster.Switch.WHEN_ALL_THAT_ANSWER_AGREE);
        finder = new LeaderFinder(cluster, access);
        callTime = CallTime.of(idleTimeout, true);
        calls = new NodeCalls(finder, callTime, pool);
        refresh = new MemberRefresh(finder, MemberRefresh.UNUSED);
        refresh.retain();
    }

    /**
     * Pipelines commands to the leader, and repeats none. They may form a transaction.
     *
     * @param extraWait how much longer than the timeout the leader may be silent once it has the commands
     * @return a reply for each command, which is the error UNCERTAIN if it is lost
     * @throws UnavailableException if no leader was found within the timeout, so that nothing was sent
     * @throws AccessException if the cluster refuses this client
     */
    public List<Reply> send(final List<byte[][]> commands, final Duration extraWait) {
        final long blockNs = BlockTime.ns(commands.get(0));
        return send(commands, callTime.begin(0), () -> callTime.begin(blockNs).longerBy(Deadlines.ns(extraWait)));
    }

    /** Does the same with one deadline for the search and the replies. */
    List<Reply> sendUntil(final List<byte[][]> commands, final long endNs) {
        return send(commands, CallTime.until(endNs), () -> CallTime.until(endNs));
    }

    private List<Reply> send(
            final List<byte[][]> commands, final CallTime searchTime, final Supplier<CallTime> replyTime) {
        final List<byte[]> frames = commands.stream().map(Requests::of).toList();
        final NodeSearch search = new NodeSearch(finder, pool, CallKind.ATTEMPT, searchTime);
        final NodeConnection connection = leader(search, searchTime);
        return calls.exchange(search, connection, frames, BlockTime.ns(commands.get(0)), replyTime.get());
    }

    /** Finds the leader for the next request. It throws like {@link #send}. */
    void awaitLeader() {
        final CallTime time = callTime.begin(0);
        pool.giveBack(leader(new NodeSearch(finder, pool, CallKind.ATTEMPT, time), time));
    }

    private NodeConnection leader(final NodeSearch search, final CallTime time) {
        cluster.survivor().check();
        final NodeConnection idle = search.idleLeader();
        try {
            return idle != null ? idle : open(search, time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted");
        }
    }

    private NodeConnection open(final NodeSearch search, final CallTime time) throws InterruptedException {
        if (!openings.tryAcquire(time.endNs() - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            throw cluster.noLeaderFound();
        }
        try {
            final NodeConnection found = cluster.leader() == null ? searchIfUnknown(search, time) : null;
            return found != null ? found : search.connect();
        } finally {
            openings.release();
        }
    }

    /** One search at a time is enough. Returns null if another call has found the leader. */
    private @Nullable NodeConnection searchIfUnknown(final NodeSearch search, final CallTime time)
            throws InterruptedException {
        if (!searching.tryLock(time.endNs() - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            throw cluster.noLeaderFound();
        }
        try {
            return cluster.leader() == null ? search.connect() : null;
        } finally {
            searching.unlock();
        }
    }

    /** Closes the idle connections, and the others when their calls end. */
    @Override
    public void close() {
        if (!isClosed.getAndSet(true)) {
            refresh.release();
            calls.close();
        }
    }
}
