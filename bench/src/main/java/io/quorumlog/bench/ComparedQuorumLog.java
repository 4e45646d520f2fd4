package io.quorumlog.bench;

import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.client.QuorumLogClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** quorumlog with its default settings and its Java client. */
@NullMarked
final class ComparedQuorumLog implements ComparedCluster {
    static final String CONFIGURATION = """
            quorumlog
              nodes:    the defaults, with durability=fsync
              client:   QuorumLogClient.appendAsync, with the defaults
              failover: the default election timeout of %d ms; a closed connection starts the election earlier
                        After 250 ms without a reply, the client asks the other nodes for the leader.
            """.formatted(ELECTION_TIMEOUT_MS);

    private final LocalCluster cluster;

    /** The flag overrides a timeout in the environment, which would make the pauses incomparable. */
    ComparedQuorumLog(final boolean shortTimeouts) {
        cluster = shortTimeouts
                ? LocalCluster.launch(NODES, "--election-timeout-ms=" + ELECTION_TIMEOUT_MS)
                : LocalCluster.launch(NODES);
    }

    @Override
    public List<String> logs() {
        return List.of("quorumlog");
    }

    @Override
    public int awaitLeader(final String log) {
        return cluster.awaitLeader();
    }

    @Override
    public Client connect(final String log) {
        final QuorumLogClient client = QuorumLogClient.connect(cluster.servers());
        return new Client() {
            @Override
            public CompletableFuture<?> append(final byte[] payload) {
                return client.appendAsync(payload);
            }

            @Override
            public void close() {
                client.close();
            }
        };
    }

    @Override
    public ProcessHandle process(final int id) {
        return cluster.process(id);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
