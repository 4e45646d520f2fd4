package io.quorumlog.client.cli.cluster;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.internal.Deadlines;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;

/** Connects the client library to the cluster, for commands that must follow the leader. */
final class ClusterClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int POLL_MS = 25;

    private ClusterClient() {}

    static QuorumLogClient open(Topology topology, DataDirectory data, Environment environment)
            throws IOException, InterruptedException {
        if (new NodeFinder(data).find(topology.ids()).isEmpty()) {
            throw CommandException.failure("no node is running; start the cluster with scripts/cluster start");
        }
        SavedSettings saved = new SavedSettings(data);
        Credentials credentials = Credentials.of(environment, saved, topology);
        QuorumLogClient.Builder builder = QuorumLogClient.builder()
                .servers(topology.ids().stream().map(topology::clientAddress).collect(Collectors.joining(",")))
                .idleTimeout(TIMEOUT);
        if (credentials.hasUser()) {
            builder.user(credentials.user(), credentials.password());
        } else if (!credentials.password().isEmpty()) {
            builder.password(credentials.password());
        }
        if (topology.memberIds().stream().allMatch(saved::acceptsTlsClients)) {
            builder.tls(credentials.tlsFiles().context());
        }
        return builder.build();
    }

    /** Returns the STATUS of a leader that has committed an entry of its own term. */
    static Map<String, String> leaderStatus(QuorumLogClient client) throws InterruptedException {
        long deadlineNs = Deadlines.after(TIMEOUT);
        while (System.nanoTime() - deadlineNs < 0) {
            client.last(); // Finds the leader, which the client then asks first.
            Map<String, String> status = client.status();
            if ("leader".equals(status.get("role"))) {
                return status;
            }
            Thread.sleep(POLL_MS);
        }
        throw CommandException.failure("no leader within " + TIMEOUT.toSeconds() + " s; see scripts/cluster status");
    }
}
