package io.quorumlog.client.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.RefusedException;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.client.internal.StatusText;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Fetches pages of RECORDS, preferably from a follower, and moves to another node when one fails. */
final class RecordSource implements AutoCloseable {
    /** No reachable node has the wanted entry any more. */
    static final class Trimmed extends IOException {
        private static final long serialVersionUID = 1L;

        Trimmed(long index) {
            super("retention or compaction has deleted entry " + index + " before it was copied");
        }
    }

    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    // Of the last call to begin.
    String clusterId = "";
    long commitIndex;
    long timeMs;
    long uncommitted;

    private final List<ServerAddress> nodes;
    private final ClusterNodes cluster;
    private final long timeoutNs;
    private @Nullable NodeConnection connection;

    private interface Exchange<T> {
        T with(NodeConnection node) throws IOException;
    }

    /** A stale backup comes only from the nodes that were named. */
    RecordSource(ClusterNodes cluster, boolean isStale, Duration timeout) {
        this.cluster = cluster;
        nodes = new ArrayList<>(isStale ? cluster.given : cluster.followersFirst());
        timeoutNs = timeout.toNanos();
    }

    /** Fixes the end of a run. */
    void begin(boolean isStale) throws IOException {
        List<Reply> head = onAnyNode(node -> {
            List<Reply> time = ask(node, "TIME");
            timeMs = isStale ? 0 : 1000 * Long.parseLong(text(time.get(0))) + Long.parseLong(text(time.get(1))) / 1000;
            timeMs = Math.min(timeMs, System.currentTimeMillis()); // Either clock may be ahead.
            uncommitted = isStale
                    ? StatusText.number(node.status(), "last_index") - StatusText.number(node.status(), "commit_index")
                    : 0;
            return ask(node, isStale ? "RECORDS 0" : "RECORDS 0 FRESH");
        });
        clusterId = text(head.get(0));
        commitIndex = StreamReplies.number(head.get(1));
    }

    /** Returns at least one byte. */
    byte[] page(long from, int offset) throws IOException {
        return onAnyNode(node -> {
            List<Reply> reply = ask(node, "RECORDS " + from + (offset > 0 ? " OFFSET " + offset : ""));
            byte[] bytes = StreamReplies.bytes(reply.get(2));
            if (!text(reply.get(0)).equals(clusterId) || bytes.length == 0) {
                throw new IOException("lacks entry " + from + " of cluster " + clusterId);
            }
            // Its log may start later than the end that another node has named, or need later entries.
            commitIndex = from == 0 ? Math.max(commitIndex, StreamReplies.number(reply.get(1))) : commitIndex;
            return bytes;
        });
    }

    private static String text(Reply reply) {
        return new String(StreamReplies.bytes(reply), UTF_8);
    }

    private List<Reply> ask(NodeConnection node, String request) throws IOException {
        String[] words = request.split(" ", -1);
        node.send(Requests.of(words), System.nanoTime() + timeoutNs);
        Reply reply = node.receive(System.nanoTime() + timeoutNs);
        if (reply instanceof Reply.Failure failure) {
            throw switch (failure.code()) {
                case "TRIMMED" -> new Trimmed(Long.parseLong(words[1]));
                case "NOPERM", "NOAUTH" -> new RefusedException(failure.text());
                case "NOLEADER" -> new IOException("has no leader; --stale copies what it has");
                default -> new IOException(failure.text());
            };
        }
        return StreamReplies.array(reply, 2);
    }

    private <T> T onAnyNode(Exchange<T> exchange) throws IOException {
        long deadlineNs = System.nanoTime() + 2 * timeoutNs;
        while (true) {
            List<String> failures = new ArrayList<>();
            Trimmed trimmed = null;
            int gaps = 0;
            for (int i = 0; i < nodes.size(); i++) {
                try {
                    connection = connection == null ? cluster.open(nodes.get(0)) : connection;
                    return exchange.with(connection);
                } catch (RefusedException e) {
                    throw e;
                } catch (IOException e) {
                    trimmed = e instanceof Trimmed gap ? gap : trimmed;
                    gaps += e instanceof Trimmed ? 1 : 0;
                    failures.add(leaveNode() + ": " + e.getMessage());
                }
            }
            if (trimmed != null && (gaps == nodes.size() || System.nanoTime() - deadlineNs > -timeoutNs)) {
                throw trimmed;
            }
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IOException(String.join("; ", failures));
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /** Returns the node that it has used so far. */
    ServerAddress leaveNode() {
        close();
        Collections.rotate(nodes, -1);
        return nodes.get(nodes.size() - 1);
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }
}
