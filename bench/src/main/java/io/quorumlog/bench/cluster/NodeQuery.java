package io.quorumlog.bench.cluster;

import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.RefusedException;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.client.internal.StatusText;
import io.quorumlog.codec.resp.Reply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Sends requests to a node and waits for the replies, over a new connection each time or over one that stays open.
 */
public final class NodeQuery implements AutoCloseable {
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    /** Timeout for nodes that may be paused: their kernel still accepts connections, but no answer comes. */
    private static final long PROBE_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final NodeConnection connection;
    private final long timeoutNs;

    public NodeQuery(final InetSocketAddress address) throws IOException {
        this(address, Access.ANONYMOUS, TIMEOUT_NS);
    }

    public NodeQuery(final InetSocketAddress address, final Access access, final long timeoutNs) throws IOException {
        this.timeoutNs = timeoutNs;
        connection = connect(address, access, timeoutNs);
    }

    public static NodeConnection connect(final InetSocketAddress address, final Access access, final long timeoutNs)
            throws IOException {
        return NodeConnection.open(
                new ServerAddress(address.getHostString(), address.getPort()), access, System.nanoTime() + timeoutNs);
    }

    /** Sends a request and does not wait. */
    public void send(final String request) throws IOException {
        send(Requests.of(request.split(" ")));
    }

    public void send(final byte[] frames) throws IOException {
        connection.send(frames, System.nanoTime() + timeoutNs);
    }

    /** An error reply is an exception. */
    public Reply receiveValue() throws IOException {
        final Reply reply = receive();
        if (reply instanceof Reply.Failure failure) {
            throw new IOException(connection.address() + " replied " + failure.text());
        }
        return reply;
    }

    public Reply receive() throws IOException {
        return connection.receive(System.nanoTime() + timeoutNs);
    }

    /** Sends requests as one pipeline, and returns the last reply. An error reply is an exception. */
    public Reply ask(final List<String> requests) throws IOException {
        final ByteArrayOutputStream frames = new ByteArrayOutputStream();
        requests.forEach(request -> frames.writeBytes(Requests.of(request.split(" "))));
        send(frames.toByteArray());
        Reply last = null;
        for (int i = 0; i < requests.size(); i++) {
            last = receiveValue();
        }
        return last;
    }

    public Reply ask(final String request) throws IOException {
        return ask(List.of(request));
    }

    @Override
    public void close() {
        connection.close();
    }

    /** The fields of STATUS; empty if the node does not answer. */
    public static Map<String, String> status(final InetSocketAddress address) {
        try (NodeQuery query = new NodeQuery(address, Access.ANONYMOUS, PROBE_TIMEOUT_NS)) {
            query.send("STATUS");
            return query.receive() instanceof Reply.Bulk text ? StatusText.values(text.text()) : Map.of();
        } catch (final IOException noAnswer) {
            return Map.of();
        }
    }

    /** The member that leads and has committed an entry of its own term, or null. */
    static InetSocketAddress findLeader(final List<InetSocketAddress> members) {
        try {
            return findLeader(members, Access.ANONYMOUS);
        } catch (final IOException refused) {
            return null;
        }
    }

    /**
     * The same with authentication or TLS.
     *
     * @throws IOException if none is found, and a member denies access
     */
    public static InetSocketAddress findLeader(final List<InetSocketAddress> members, final Access access)
            throws IOException {
        return findLeader(members, access, PROBE_TIMEOUT_NS);
    }

    /** The same for a first contact, which may include the first TLS handshake of a cold JVM. */
    public static InetSocketAddress findLeaderPatiently(final List<InetSocketAddress> members, final Access access)
            throws IOException {
        return findLeader(members, access, TIMEOUT_NS);
    }

    private static InetSocketAddress findLeader(
            final List<InetSocketAddress> members, final Access access, final long timeoutNs) throws IOException {
        IOException refusal = null;
        for (final InetSocketAddress member : members) {
            try (NodeQuery query = new NodeQuery(member, access, timeoutNs)) {
                query.connection.greet(System.nanoTime() + timeoutNs);
                query.send("LAST");
                if (query.receive() instanceof Reply.Number) {
                    return member;
                }
            } catch (final RefusedException e) {
                refusal = new IOException(member.getHostString() + ":" + member.getPort() + " " + e.getMessage(), e);
            } catch (final IOException noAnswer) {
                continue;
            }
        }
        if (refusal != null) {
            throw refusal;
        }
        return null;
    }
}
