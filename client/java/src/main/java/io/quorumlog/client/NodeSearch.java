package io.quorumlog.client;

import io.quorumlog.client.internal.CallTime;
import io.quorumlog.client.internal.Deadlines;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.Retries;
import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the connections for one call's attempts, in the order of a {@link SearchRound}, and takes them back. One thread uses it. */
@NullMarked
final class NodeSearch {
    /** A node that has answered within this time gets a change without another handshake. */
    static final long JUST_HEARD_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int MOST_DOUBLINGS = 6;

    private final LeaderFinder finder;
    private final Cluster cluster;
    private final ConnectionPool pool;
    private final CallKind kind;
    private final CallTime time;
    private final long halfTimeNs;
    private boolean lacksLeader;
    private int losses;
    private SearchRound round;

    NodeSearch(final LeaderFinder finder, final ConnectionPool pool, final CallKind kind, final CallTime time) {
        this.finder = finder;
        this.pool = pool;
        this.kind = kind;
        this.time = time;
        halfTimeNs = (time.endNs() - System.nanoTime()) / 2;
        cluster = finder.cluster();
        lacksLeader = kind.needsLeader();
        round = new SearchRound(cluster, kind);
    }

    CallKind kind() {
        return kind;
    }

    /** Returns a connection to a node that may serve the call. It throws like {@link #serve}. */
    NodeConnection connect() {
        return serve(connection -> connection);
    }

    /**
     * Makes an attempt at each node that may serve the call, until one has a result.
     *
     * @param attempt returns null if it has failed, and a repeat is safe
     * @throws UnavailableException if the time is up, or the thread is interrupted
     * @throws AccessException if the cluster refuses this client
     */
    <T> T serve(final Function<NodeConnection, @Nullable T> attempt) {
        final T result = Retries.BRISK.<@Nullable T>run(time, () -> serveInOneRound(attempt), Objects::isNull);
        if (result != null) {
            return result;
        }
        LeaderFinder.checkInterrupt();
        throw lacksLeader ? cluster.noLeaderFound() : new UnavailableException("no node answered" + cluster.because());
    }

    /** Does the same, but returns null at the end of a round. */
    <T> @Nullable T serveInOneRound(final Function<NodeConnection, @Nullable T> attempt) {
        for (ServerAddress address; (address = round.nextAddress()) != null && time.isLeft(); ) {
            final NodeConnection connection = connectionTo(address);
            final T result = connection != null && takeIfSuitable(connection) ? attempt.apply(connection) : null;
            if (result != null) {
                return result;
            }
        }
        round.end();
        round = new SearchRound(cluster, kind);
        return null;
    }

    /** Returns an idle connection to the known leader, or null. It opens none. */
    @Nullable
    NodeConnection idleLeader() {
        final ServerAddress leader = cluster.leader();
        if (leader == null) {
            return null;
        }
        try {
            final NodeConnection idle = idle(leader);
            return idle != null && takeIfSuitable(idle) ? idle : null;
        } catch (InterruptedIOException e) {
            onFailure(leader, e);
            return null;
        }
    }

    private @Nullable NodeConnection connectionTo(final ServerAddress address) {
        try {
            final NodeConnection idle = idle(address);
            return idle != null ? idle : finder.connectInSearch(address, handshakeDeadlineNs(address));
        } catch (IOException e) {
            onFailure(address, e);
            return null;
        }
    }

    /** Returns an idle connection that still works, or null. It throws if the node is silent or deposed. */
    private @Nullable NodeConnection idle(final ServerAddress address) throws InterruptedIOException {
        final NodeConnection idle = pool.take(address);
        if (idle == null) {
            return null;
        }
        try {
            refresh(idle);
            return idle;
        } catch (IOException e) {
            idle.close();
            pool.drop(address);
            if (e instanceof InterruptedIOException silence) {
                throw silence;
            }
            return null; // Only the old connections may be broken or logged out.
        }
    }

    private void refresh(final NodeConnection idle) throws IOException {
        if (!cluster.isOfThisCluster(idle.status())) {
            throw new IOException("may have joined any cluster by now");
        }
        final boolean leads = Cluster.leads(idle.status());
        if (kind.needsLeader() && leads && cluster.leaveIfDeposed(idle.address(), idle.status())) {
            throw LeaderWatch.deposed();
        }
        // On an idle connection to a dead node, the outcome of a change would be needlessly unknown.
        final boolean isFresh =
                kind != CallKind.ADMINISTRATION && System.nanoTime() - idle.lastHeardNs() < JUST_HEARD_NS;
        if ((kind.needsLeader() && !leads) || (!kind.isRepeatSafe() && !isFresh)) {
            finder.watch().guard(idle, 0);
            finder.greet(idle, handshakeDeadlineNs(idle.address()));
        }
    }

    /** Returns whether the node may serve the call. If not, the connection is given up. */
    private boolean takeIfSuitable(final NodeConnection connection) {
        final SearchRound.Verdict verdict = round.judge(connection.address(), connection.status());
        switch (verdict) {
            case SUITABLE -> {}
            case POSTPONED -> pool.giveBack(connection);
            case UNSUITABLE -> connection.close();
        }
        return verdict == SearchRound.Verdict.SUITABLE;
    }

    /** A handshake, or a request that can be repeated, has failed. */
    private void onFailure(final ServerAddress address, final IOException e) {
        LeaderFinder.checkInterrupt();
        if (e instanceof SocketTimeoutException && !time.isLeft()) {
            cluster.onCutShort(address, LeaderFinder.inWords(e));
            return;
        }
        cluster.onFailure(address, LeaderFinder.inWords(e));
        final String refusal = finder.refusal(address, e);
        if (refusal != null) {
            round.onRefusal(address, refusal);
        }
    }

    /** Returns how long the node may be silent. That doubles with each lost reply, because a request may need longer than a handshake. */
    long patienceNs(final NodeConnection connection) {
        return patienceNs(connection.address()) << Math.min(losses, MOST_DOUBLINGS);
    }

    /** If any node may serve the call, a silent one must leave time for the others, however far its patience has grown. */
    private long patienceNs(final ServerAddress address) {
        final long patienceNs = cluster.patienceNs(address);
        return kind.needsLeader() ? patienceNs : Math.clamp(halfTimeNs, AddressHistory.USUAL_PATIENCE_NS, patienceNs);
    }

    private long handshakeDeadlineNs(final ServerAddress address) {
        return Deadlines.earlier(System.nanoTime() + patienceNs(address), time.endNs());
    }

    /** Takes back a connection on which all replies have arrived. */
    void onReplies(final NodeConnection connection, final List<Reply> replies) {
        final ServerAddress address = connection.address();
        for (final Reply reply : replies) {
            if (reply instanceof Reply.Failure failure && Replies.needsAnotherLeader(failure)) {
                lacksLeader = true;
                cluster.onRedirect(address, failure);
                connection.close();
                pool.drop(address); // Through a load balancer, a new connection may reach another node.
                return;
            }
        }
        cluster.onServed(address);
        if (kind == CallKind.READ) {
            cluster.readerIs(address);
        }
        if (replies.stream().anyMatch(Replies::isLoggedOut)) {
            connection.close();
        } else {
            pool.giveBack(connection);
        }
    }

    /** Takes back a connection on which a reply was lost. It throws only if the request can be repeated. */
    void onLoss(final NodeConnection connection, final IOException e) {
        connection.close();
        losses++;
        lacksLeader |= Replies.namesNoLeader(connection.status());
        if (kind.isRepeatSafe()) {
            onFailure(connection.address(), e);
        } else if (!Thread.currentThread().isInterrupted()) {
            cluster.onFailure(connection.address(), LeaderFinder.inWords(e));
        }
    }
}
