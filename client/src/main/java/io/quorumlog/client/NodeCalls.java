package io.quorumlog.client;

import io.quorumlog.client.internal.CallTime;
import io.quorumlog.client.internal.Deadlines;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.client.internal.StatusText;
import io.quorumlog.codec.resp.Reply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Sends one request and gives one reply, from whichever node serves it, in the caller's thread and within its time.
 * Thread-safe.
 */
final class NodeCalls implements AutoCloseable {
    static final long JUST_HEARD_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Election timeouts for which a leader may work on a transfer or a membership change. That is not idle time. */
    private static final int SILENT_TIMEOUTS = 6;

    private enum Kind {
        /** A READ of the log. */
        READ,
        /** Another request that changes nothing. */
        REPEATABLE,
        ONCE
    }

    private final LeaderFinder finder;
    private final CallTime callTime;
    private final ConnectionPool pool;

    NodeCalls(LeaderFinder finder, CallTime callTime) {
        this(finder, callTime, new ConnectionPool(8, Duration.ofSeconds(30)));
    }

    NodeCalls(LeaderFinder finder, CallTime callTime, ConnectionPool pool) {
        this.pool = pool;
        this.finder = finder;
        this.callTime = callTime;
    }

    /** A command that only the leader carries out. */
    Reply leader(byte[] frame, boolean repeatable) {
        finder.survivor().check();
        CallTime time = callTime.begin(0);
        LeaderFinder.Rounds rounds = new LeaderFinder.Rounds(time);
        do {
            NodeConnection connection = pooledLeader(repeatable);
            if (connection == null) {
                connection = finder.connectToLeader(time);
            }
            if (!repeatable) {
                long timeoutMs = StatusText.number(connection.status(), "election_timeout_ms");
                time.onMoved(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SILENT_TIMEOUTS * timeoutMs));
            }
            Reply reply;
            try {
                reply = exchange(
                        connection, frame, 1, repeatable ? rounds.attemptNs() : Deadlines.NEVER_NS, time, rounds);
            } catch (UnavailableException e) {
                throw repeatable ? e : new UncertainException("interrupted, so the request may or may not take effect");
            }
            if (reply == null && !repeatable) {
                throw new UncertainException("no reply, so the request may or may not take effect" + finder.because());
            }
            if (reply != null) {
                rounds.answered();
                if (!mustBeRepeated(reply) && !(repeatable && Replies.isUncertain(reply))) {
                    return reply;
                }
            }
        } while (finder.next(rounds));
        throw new UnavailableException("no leader answered" + finder.because());
    }

    /** See {@link QuorumLogClient#commandsOnce}. */
    List<Reply> leaderOnce(List<byte[]> frames, final long blockNs) {
        finder.survivor().check();
        CallTime time = callTime.begin(blockNs);
        LeaderFinder.Rounds rounds = new LeaderFinder.Rounds(time);
        do {
            List<Reply> replies = exchangeOnce(liveLeader(time, rounds), frames, time);
            rounds.answered();
            // A refused request is repeated only if no later one can have taken effect, so that the order holds.
            while (!replies.isEmpty() && mustBeRepeated(replies.get(replies.size() - 1))) {
                replies.remove(replies.size() - 1);
            }
            if (!replies.isEmpty()) {
                return replies;
            }
        } while (finder.next(rounds));
        throw new UnavailableException("no leader answered" + finder.because());
    }

    /** Runs all commands on the leader, each at most once. */
    List<Reply> allOnce(List<byte[]> frames, long blockNs) {
        List<Reply> replies = new ArrayList<>();
        while (replies.size() < frames.size()) {
            try {
                leaderOnce(frames.subList(replies.size(), frames.size()), blockNs)
                        .forEach(reply -> replies.add(certain(reply)));
            } catch (UnavailableException | AccessException e) {
                if (replies.isEmpty() || e instanceof HistoryChangedException) {
                    throw e;
                }
                throw new UncertainException("only the first " + replies.size() + " of " + frames.size()
                        + " commands ran: " + e.getMessage());
            }
        }
        return replies;
    }

    private static Reply certain(Reply reply) {
        if (reply instanceof Reply.Failure failure && Replies.isUncertain(failure)) {
            throw new UncertainException(failure.text() + "; the command may or may not take effect");
        }
        return reply;
    }

    /** A leader that has just answered. On an idle connection to a dead one, the outcome would be needlessly unknown. */
    private NodeConnection liveLeader(CallTime time, LeaderFinder.Rounds rounds) {
        NodeConnection connection = pooledLeader(true);
        if (connection != null && isLive(connection, rounds)) {
            return connection;
        }
        return finder.connectToLeader(time);
    }

    boolean isLive(NodeConnection connection, LeaderFinder.Rounds rounds) {
        return System.nanoTime() - connection.lastHeardNs() < JUST_HEARD_NS || stillLeads(connection, rounds);
    }

    /** Asks the node as a new connection would. Closes the connection unless the result is true. */
    private boolean stillLeads(NodeConnection connection, LeaderFinder.Rounds rounds) {
        boolean leads = false;
        try {
            finder.greet(connection, rounds.attemptDeadlineNs());
            leads = "leader".equals(connection.status().get("role")) && finder.isOfThisCluster(connection);
        } catch (SocketTimeoutException e) {
            finder.failed(connection.address(), e, rounds);
        } catch (IOException e) {
            // Only this connection may be broken or logged out, so the node is not suspect.
        } finally {
            if (!leads) {
                connection.close();
            }
        }
        return leads;
    }

    List<Reply> exchangeOnce(NodeConnection connection, List<byte[]> frames, CallTime time) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        frames.forEach(all::writeBytes);
        List<Reply> replies = new ArrayList<>();
        try {
            connection.send(all.toByteArray(), time.endNs());
            while (replies.size() < frames.size()) {
                replies.add(connection.receiveLarge(time));
            }
            if (replies.stream().anyMatch(Replies::isLoggedOut)) {
                connection.close();
            } else {
                pool.giveBack(connection);
            }
        } catch (IOException e) {
            connection.close();
            if (!Thread.currentThread().isInterrupted()) {
                finder.suspect(connection.address(), e);
            }
            Reply unknown = new Reply.Failure(
                    "UNCERTAIN no reply from " + connection.address() + ": " + LeaderFinder.inWords(e));
            replies.addAll(Collections.nCopies(frames.size() - replies.size(), unknown));
        }
        return replies;
    }

    NodeConnection pooledLeader(boolean repeatable) {
        ServerAddress leader = finder.leader();
        return repeatable && leader != null ? pooled(leader) : null;
    }

    private NodeConnection pooled(ServerAddress address) {
        NodeConnection connection = pool.take(address);
        if (connection != null && !finder.isOfThisCluster(connection)) {
            connection.close();
            return null;
        }
        return connection;
    }

    /** A command that any node carries out, or for which any node names the one that does. */
    Reply any(byte[] frame) {
        return any(frame, 0);
    }

    /** The same for a command that may block for this long. */
    Reply any(final byte[] frame, final long blockNs) {
        return any(frame, 1, blockNs, Kind.REPEATABLE);
    }

    /** The same for a command that is sent again only if a node has refused it. */
    Reply anyOnce(final byte[] frame) {
        return any(frame, 1, 0, Kind.ONCE);
    }

    /**
     * A READ that blocks for {@code blockMs}. If the time is up before the whole reply has come, gives the entries that
     * are here.
     */
    Reply read(byte[] frame, long blockMs) {
        return any(frame, 1, TimeUnit.MILLISECONDS.toNanos(blockMs), Kind.READ);
    }

    /** Commands that change nothing; see {@link QuorumLogClient#commands}. */
    List<Reply> anyPipelined(List<byte[]> frames) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        frames.forEach(all::writeBytes);
        Reply reply = any(all.toByteArray(), frames.size(), 0, Kind.REPEATABLE);
        return frames.size() > 1 && reply instanceof Reply.Array array
                ? array.values()
                : Collections.nCopies(frames.size(), reply);
    }

    private Reply any(byte[] frame, int count, long blockNs, Kind kind) {
        finder.survivor().check();
        CallTime time = callTime.begin(blockNs);
        LeaderFinder.Rounds rounds = new LeaderFinder.Rounds(time);
        boolean isRead = kind == Kind.READ;
        boolean lacksLeader = false;
        do {
            NodeRound nodes = new NodeRound(finder, isRead);
            for (ServerAddress address = nodes.next(); address != null; address = nodes.next()) {
                if (!rounds.timeIsLeft()) {
                    break;
                }
                NodeConnection connection = connectionTo(address, kind, rounds);
                if (connection == null || isRead && !beginRead(connection, nodes)) {
                    continue;
                }
                long endNs = time.endNs();
                Reply reply = kind == Kind.ONCE
                        ? certain(exchangeOnce(connection, List.of(frame), time).get(0))
                        : exchange(connection, frame, count, rounds.attemptNs() + blockNs, time, rounds);
                if (reply == null && isRead) {
                    reply = part(connection);
                }
                if (reply == null) {
                    lacksLeader |= Replies.namesNoLeader(connection.status());
                    continue;
                }
                rounds.answered();
                if (!mustBeRepeated(reply)) {
                    if (isRead) {
                        finder.readerIs(address);
                    }
                    return reply;
                }
                time.setBack(endNs); // A refusal is no progress, or an idle timeout would never end an outage's call.
                lacksLeader = true;
                if (Replies.isNotLeader(reply)) {
                    break; // to the one it names, which is the first candidate now
                }
                finder.answered(address, "reports no leader");
                pool.drop(address); // Through a load balancer, a new connection may reach another node.
            }
        } while (finder.next(rounds));
        throw new UnavailableException((lacksLeader ? "no leader found" : "no node answered") + finder.because());
    }

    /** False if another node should serve the read; the connection is then given up. */
    private boolean beginRead(NodeConnection connection, NodeRound nodes) {
        if (!finder.isOfThisCluster(connection)) {
            finder.suspect(connection.address(), "has no data of this cluster");
            connection.close();
            return false;
        }
        if (nodes.postpones(connection.address())) {
            pool.giveBack(connection);
            return false;
        }
        finder.survivor().onRead();
        return true;
    }

    private static Reply part(NodeConnection connection) {
        List<Reply> elements = connection.takeElements();
        return elements.isEmpty() ? null : new Reply.Array(elements);
    }

    private NodeConnection connectionTo(ServerAddress address, Kind kind, LeaderFinder.Rounds rounds) {
        NodeConnection pooled = pooled(address);
        // On an idle connection to a dead node, the outcome of a change would be needlessly unknown.
        if (pooled != null && (kind != Kind.ONCE || isLive(pooled, rounds))) {
            return pooled;
        }
        try {
            return finder.connect(address, rounds.attemptDeadlineNs());
        } catch (IOException e) {
            finder.failed(address, e, rounds);
            return null;
        }
    }

    /**
     * One request, one reply; null if there is none, and then the node is suspect.
     *
     * @param count the number of commands in the frame
     * @param silenceNs for how long nothing may come
     * @throws UnavailableException if interrupted; the node may have got the request.
     */
    private Reply exchange(
            NodeConnection connection,
            byte[] frame,
            int count,
            long silenceNs,
            CallTime time,
            LeaderFinder.Rounds rounds) {
        long endNs = time.endNs();
        try {
            connection.send(frame, time.endNs());
            Reply reply =
                    count == 1 ? connection.receive(time, silenceNs) : receiveAll(connection, count, time, silenceNs);
            finder.answered(connection.address(), Replies.isNoLeader(reply) ? "reports no leader" : null);
            if (Replies.isLoggedOut(reply)) {
                connection.close();
            } else {
                pool.giveBack(connection);
            }
            return reply;
        } catch (IOException e) {
            connection.close();
            time.setBack(endNs); // Bytes that were of no use give no time for more attempts.
            if (e instanceof SocketTimeoutException) {
                rounds.replyTimedOut();
            }
            finder.failed(connection.address(), e, rounds);
            return null;
        }
    }

    /** The replies as one array, or else the error that concerns the whole connection. */
    private static Reply receiveAll(NodeConnection connection, int count, CallTime time, long silenceNs)
            throws IOException {
        List<Reply> replies = new ArrayList<>();
        while (replies.size() < count) {
            replies.add(connection.receive(time, silenceNs));
        }
        return replies.stream()
                .filter(reply -> Replies.isNotLeader(reply) || Replies.isNoLeader(reply) || Replies.isLoggedOut(reply))
                .findFirst()
                .orElse(new Reply.Array(replies));
    }

    private boolean mustBeRepeated(Reply reply) {
        if (Replies.isNotLeader(reply)) {
            finder.leaderIs(Replies.leaderAddress((Reply.Failure) reply));
            return true;
        }
        if (Replies.isNoLeader(reply)) {
            finder.leaderIs(null);
            return true;
        }
        return false;
    }

    /** Closes idle connections; calls under way go on. */
    @Override
    public void close() {
        pool.close();
    }

    Reply transaction(List<byte[]> commands) {
        List<byte[]> frames = new ArrayList<>(commands);
        frames.add(0, Requests.of("MULTI".getBytes(StandardCharsets.US_ASCII)));
        frames.add(Requests.of("EXEC".getBytes(StandardCharsets.US_ASCII)));
        finder.survivor().check();
        CallTime time = callTime.begin(0);
        LeaderFinder.Rounds rounds = new LeaderFinder.Rounds(time);
        do {
            List<Reply> replies = exchangeOnce(liveLeader(time, rounds), frames, time);
            rounds.answered();
            Reply outcome = replies.stream()
                    .filter(Reply.Failure.class::isInstance)
                    .findFirst()
                    .orElse(replies.get(frames.size() - 1));
            if (!mustBeRepeated(outcome)) {
                return outcome;
            }
        } while (finder.next(rounds));
        throw new UnavailableException("no leader answered" + finder.because());
    }
}
