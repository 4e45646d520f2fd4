package io.quorumlog.bench.load;

import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Measures failover by sending an append to every member until one acknowledges it. It adds only a pause of
 * {@value #PAUSE_NS} ns before each retry, and its own sleeps of {@value #SLEEP_NS} ns.
 */
public final class FailoverProbe implements AutoCloseable {
    private static final long PAUSE_NS = 250_000;
    private static final long SLEEP_NS = 50_000;
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(60);
    private static final byte[] REQUEST = Requests.of("APPEND", "asked");

    private final List<Asked> members = new ArrayList<>();

    /** Connects to each member. */
    public FailoverProbe(final List<InetSocketAddress> addresses) throws IOException {
        for (final InetSocketAddress address : addresses) {
            members.add(new Asked(address));
        }
    }

    /** Returns when a member has acknowledged an append that was sent in this call. */
    public void awaitAppend() throws IOException {
        final long deadlineNs = System.nanoTime() + PATIENCE_NS;
        for (long nowNs = System.nanoTime(); nowNs - deadlineNs < 0; nowNs = System.nanoTime()) {
            for (final Asked member : members) {
                if (member.poll(nowNs)) {
                    return;
                }
            }
            LockSupport.parkNanos(SLEEP_NS);
        }
        throw new IOException("no acknowledgement within " + TimeUnit.NANOSECONDS.toSeconds(PATIENCE_NS) + " s");
    }

    /** Returns a line for each member, with its last reply and whether an append still waits for one. */
    public String lastReplies() {
        return members.stream().map(Asked::describe).collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        for (final Asked member : members) {
            member.connection.close();
        }
    }

    /** A member, and the one append that it has been asked for. */
    private static final class Asked {
        private final NodeConnection connection;
        private boolean isAsked;
        private boolean isPausing;
        private long refusedNs;
        private Reply lastReply;

        Asked(final InetSocketAddress address) throws IOException {
            connection = NodeQuery.connect(address, Access.ANONYMOUS, PATIENCE_NS);
        }

        /** Asks, or looks for the reply. Returns whether there is an acknowledgement. */
        boolean poll(final long nowNs) throws IOException {
            if (!isAsked && !(isPausing && nowNs - refusedNs < PAUSE_NS)) {
                connection.send(REQUEST, nowNs + PATIENCE_NS);
                isAsked = true;
            }
            final Reply reply = isAsked && connection.read() ? connection.nextReply() : null;
            if (reply == null) {
                return false;
            }
            lastReply = reply;
            isAsked = false;
            isPausing = true;
            refusedNs = nowNs;
            return reply instanceof Reply.Number;
        }

        String describe() {
            final String reply = lastReply == null ? " has not replied" : " last replied " + lastReply;
            return connection.address() + reply + (isAsked ? "; an append is in flight" : "");
        }
    }
}
