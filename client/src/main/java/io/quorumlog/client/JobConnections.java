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
 * <p>The job library can repeat any request whose reply is lost. So for every request, this leaves a silent leader as soon as another one
 * is elected. It is thread-safe.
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

    private final ReentrantLock search = new ReentrantLock();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final LeaderFinder finder;
    private final CallTime callTime;
    private final NodeCalls calls;
    private final LeaderWatch watch;
    private final MemberRefresh refresh;

    JobConnections(final List<ServerAddress> servers, final Access access, final Duration idleTimeout) {
        finder = new LeaderFinder(servers, access, true);
        callTime = CallTime.of(idleTimeout, true);
        calls = new NodeCalls(finder, callTime, pool);
        watch = new LeaderWatch(finder);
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
        finder.survivor().check();
        final List<byte[]> frames = commands.stream().map(Requests::of).toList();
        final NodeConnection connection = leader(searchTime);
        watch.guard(connection, BlockTime.ns(commands.get(0)));
        final List<Reply> replies = calls.exchangeOnce(connection, frames, replyTime.get());
        if (replies.stream().anyMatch(reply -> Replies.isNotLeader(reply) || Replies.isNoLeader(reply))) {
            finder.leaderIs(null);
            pool.drop(connection.address());
        }
        return replies;
    }

    /** Finds the leader for the next request. It throws like {@link #send}. */
    void awaitLeader() {
        finder.survivor().check();
        pool.giveBack(leader(callTime.begin(0)));
    }

    private NodeConnection leader(final CallTime time) {
        final NodeConnection idle = idleLeader(time);
        if (idle != null) {
            return idle;
        }
        try {
            return open(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted");
        }
    }

    private @Nullable NodeConnection idleLeader(final CallTime time) {
        final NodeConnection idle = calls.pooledLeader(true);
        if (idle == null) {
            return null;
        }
        watch.guard(idle, 0);
        if (!finder.leaveIfDeposed(idle) && calls.isLive(idle, new LeaderFinder.Rounds(time))) {
            return idle;
        }
        idle.close();
        pool.drop(idle.address());
        return null;
    }

    private NodeConnection open(final CallTime time) throws InterruptedException {
        if (!openings.tryAcquire(time.endNs() - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            throw finder.noLeaderFound();
        }
        try {
            NodeConnection connection = finder.leader() == null ? searchIfUnknown(time) : null;
            if (connection == null) {
                connection = idleLeader(time); // Another call may have ended meanwhile.
            }
            return connection == null ? finder.connectToLeader(time) : connection;
        } finally {
            openings.release();
        }
    }

    /** One search at a time is enough. Returns null if another call has found the leader. */
    private @Nullable NodeConnection searchIfUnknown(final CallTime time) throws InterruptedException {
        if (!search.tryLock(time.endNs() - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            throw finder.noLeaderFound();
        }
        try {
            return finder.leader() == null ? finder.connectToLeader(time) : null;
        } finally {
            search.unlock();
        }
    }

    /** Closes the idle connections, and the others when their calls end. */
    @Override
    public void close() {
        if (!isClosed.getAndSet(true)) {
            refresh.release();
            watch.close();
            calls.close();
        }
    }
}
