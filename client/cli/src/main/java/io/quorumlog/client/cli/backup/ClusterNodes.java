package io.quorumlog.client.cli.backup;

import io.quorumlog.client.Member;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.RefusedException;
import io.quorumlog.client.internal.ServerAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Opens connections of their own to the nodes of a client's cluster. The client decides which cluster that is, because another one
 * may listen at an address that a member advertises.
 */
public final class ClusterNodes {
    private static final long CONNECT_NS = TimeUnit.SECONDS.toNanos(2);

    final QuorumLogClient client;
    final List<ServerAddress> given;

    private final Access access;
    private final long timeoutNs;
    private String clusterId = "";

    public ClusterNodes(final QuorumLogClient client, final String servers, final Access access, final long timeoutNs) {
        this.client = client;
        this.access = access;
        this.timeoutNs = timeoutNs;
        given = ServerAddress.parseList(servers);
    }

    List<ServerAddress> followersFirst() {
        return Stream.concat(
                        client.members().stream()
                                .sorted(Comparator.comparing(
                                        member -> member.role().equals("leader")))
                                .map(Member::clientAddress)
                                .flatMap(list -> ServerAddress.parseList(list).stream()),
                        given.stream())
                .distinct()
                .toList();
    }

    /** Behind a load balancer or a tunnel, the leader's own address may be of no use, and any node forwards. */
    public NodeConnection openLeader() throws IOException {
        final List<ServerAddress> nodes = new ArrayList<>(given);
        client.leader().ifPresent(leader -> nodes.addAll(0, ServerAddress.parseList(leader.clientAddress())));
        final List<String> failures = new ArrayList<>();
        for (final ServerAddress node : nodes) {
            try {
                return open(node);
            } catch (IOException e) {
                failures.add(node + " " + e.getMessage());
            }
        }
        throw new IOException(String.join("; ", failures));
    }

    /** Connects to a node of the cluster, whose status is then known. */
    public NodeConnection open(final ServerAddress node) throws IOException {
        clusterId = clusterId.isEmpty() ? client.status().getOrDefault("cluster_id", "") : clusterId;
        final NodeConnection connection = NodeConnection.open(node, access, System.nanoTime() + CONNECT_NS);
        try {
            connection.greet(System.nanoTime() + timeoutNs);
            if (clusterId.isEmpty() ? !given.contains(node) : !clusterId.equals(connection.clusterId())) {
                throw new IOException("is not a member of cluster " + clusterId);
            }
            return connection;
        } catch (IOException e) {
            connection.close();
            // Another cluster has other users, and its refusal must not end the run.
            throw e instanceof RefusedException && !given.contains(node) ? new IOException(e.getMessage(), e) : e;
        }
    }
}
