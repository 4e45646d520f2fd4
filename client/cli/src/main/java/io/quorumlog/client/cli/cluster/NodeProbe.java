package io.quorumlog.client.cli.cluster;

import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.Deadlines;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.client.internal.StatusText;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Queries one node on its client port, and reconnects when necessary. Not thread-safe. */
final class NodeProbe implements AutoCloseable {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(1);
    private static final Set<String> AUTHENTICATION_ERRORS = Set.of("NOAUTH", "WRONGPASS", "DENIED");
    private static final int MAX_SHOWN_USER_CHARS = 128;

    private final int port;
    private final boolean usesTls;
    private final Credentials credentials;
    private @Nullable NodeConnection connection;
    private Optional<String> refusal = Optional.empty();

    NodeProbe(int port, boolean usesTls, Credentials credentials) {
        this.port = port;
        this.usesTls = usesTls;
        this.credentials = credentials;
    }

    static NodeProbe of(int id, Topology topology, DataDirectory data, Environment environment) {
        SavedSettings saved = new SavedSettings(data);
        return new NodeProbe(
                topology.clientPort(id), saved.acceptsTlsClients(id), Credentials.of(environment, saved, topology));
    }

    /** Only a leader that has committed an entry of its own term answers LAST. */
    boolean isLeader() {
        return query(Requests.LAST) instanceof Reply.Number;
    }

    /** Whether the node responds, and is not blank as far as it shows. A refusal counts as a response. */
    boolean isReady() {
        Reply reply = query(Requests.STATUS);
        if (reply instanceof Reply.Bulk bulk) {
            return !"yes".equals(StatusText.values(bulk.text()).get("blank"));
        }
        return reply != null || refusal.isPresent();
    }

    /** Returns the fields of STATUS; none if the node does not answer. */
    Map<String, String> status() {
        return query(Requests.STATUS) instanceof Reply.Bulk bulk ? StatusText.values(bulk.text()) : Map.of();
    }

    /** Explains why the last query was refused, if it was. */
    Optional<String> refusal() {
        return refusal;
    }

    private @Nullable Reply query(byte[] request) {
        refusal = Optional.empty();
        try {
            NodeConnection open = connection;
            if (open == null) {
                open = NodeConnection.open(
                        new ServerAddress(Topology.HOST, port), access(), Deadlines.after(REPLY_TIMEOUT));
                connection = open;
                refusal = logIn(open);
                if (refusal.isPresent()) {
                    close();
                    return null;
                }
            }
            Reply reply = exchange(open, request);
            refusal = explain(reply);
            return reply;
        } catch (IOException e) {
            close();
            Throwable cause = e instanceof SSLException ? e : e.getCause();
            if (cause instanceof SSLException) {
                refusal = Optional.of("TLS connection failed: " + cause.getMessage());
            }
            return null;
        }
    }

    private Access access() throws SSLException {
        if (!usesTls) {
            return Access.ANONYMOUS;
        }
        try {
            // The port is local, and the node's certificate need not name 127.0.0.1.
            return Access.ANONYMOUS.withTlsForAnyHost(credentials.tlsFiles().context());
        } catch (IOException e) {
            throw new SSLException(e.getMessage(), e);
        }
    }

    private Optional<String> logIn(NodeConnection open) throws IOException {
        if (credentials.password().isEmpty()) {
            return Optional.empty();
        }
        String user = credentials.hasUser() ? credentials.user() : "default";
        Reply reply = exchange(open, Requests.of("AUTH", user, credentials.password()));
        // A password without a user may be meant for another program, and the node may not need one.
        return credentials.hasUser() ? explain(reply) : Optional.empty();
    }

    private static Reply exchange(NodeConnection open, byte[] request) throws IOException {
        open.send(request, Deadlines.after(REPLY_TIMEOUT));
        return open.receive(Deadlines.after(REPLY_TIMEOUT));
    }

    private Optional<String> explain(Reply reply) {
        if (!(reply instanceof Reply.Failure failure)) {
            return Optional.empty();
        }
        if (failure.text().startsWith("ERR this port speaks TLS only")) {
            return Optional.of("the nodes require TLS; set QUORUMLOG_TLS_CA");
        }
        if (!AUTHENTICATION_ERRORS.contains(failure.code())) {
            return Optional.empty();
        }
        return Optional.of(
                credentials.hasUser()
                        ? "the nodes rejected QUORUMLOG_USER=" + shownUser() + ": " + failure.text()
                        : "the nodes require authentication; set QUORUMLOG_USER and QUORUMLOG_PASSWORD");
    }

    private String shownUser() {
        String user = credentials.user().replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?");
        return user.length() > MAX_SHOWN_USER_CHARS ? user.substring(0, MAX_SHOWN_USER_CHARS) + "..." : user;
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }
}
