package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The HAProxy configuration of {@code docs/operate/load-balancer.md}, in front of nodes that advertise other ports than they listen on. */
@Tag("slow")
final class LoadBalancerIT {
    private static final int FIRST_ADVERTISED_PORT = 16500;

    private final int firstHttpPort = FreePorts.nextRun(3);

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3) {
        @Override
        public String clusterSetting() {
            return "1=127.0.0.1:%d/nat.invalid:16500,2=127.0.0.1:%d/nat.invalid:16501,3=127.0.0.1:%d/nat.invalid:16502"
                    .formatted(peerPort(1), peerPort(2), peerPort(3));
        }

        @Override
        public List<String> arguments(final int id) {
            final List<String> arguments = super.arguments(id);
            arguments.addAll(List.of("--http=" + httpPort(id), "--client-listen=" + clientPort(id)));
            return arguments;
        }
    };

    private int httpPort(final int id) {
        return firstHttpPort + id - 1;
    }

    @Test
    void oneAddressFollowsTheLeaderThroughATransferAndAKill() throws Exception {
        cluster.startAll();
        try (LoadBalancer proxy = new LoadBalancer(cluster, this::httpPort);
                RespClient connected = connectToLeader(proxy)) {
            final int first = Integer.parseInt(connected.status().get("node_id"));
            connected.timeoutMs((int) ProcessCluster.PATIENCE.toMillis());
            cluster.lead(cluster.follower(first));
            assertTrue(
                    connected.isClosedByPeer(), "a client that does not identify itself is disconnected by the proxy");
            connectToLeader(proxy).close();

            cluster.kill(cluster.awaitLeader());
            connectToLeader(proxy).close();
        }
    }

    @Test
    void onlyTheLeaderAnswers200AndClientsAreToldTheAdvertisedPort() {
        cluster.startAll();

        untilTrue("a stable leader to answer", () -> {
            final int leader = cluster.awaitLeader();
            final int follower = cluster.follower(leader);
            boolean isRight = ("nat.invalid:" + (FIRST_ADVERTISED_PORT + leader - 1))
                    .equals(cluster.status(follower).get("leader_address"));
            for (final String method : List.of("GET", "HEAD", "OPTIONS")) {
                isRight &= status(method, leader) == 200 && status(method, follower) == 503;
            }
            return isRight;
        });
    }

    private int status(final String method, final int id) throws IOException {
        final HttpURLConnection request =
                (HttpURLConnection) URI.create("http://127.0.0.1:" + httpPort(id) + "/health/leader")
                        .toURL()
                        .openConnection();
        request.setRequestMethod(method);
        try {
            return request.getResponseCode();
        } finally {
            request.disconnect();
        }
    }

    /** Reconnects until an append through the proxy succeeds. */
    private RespClient connectToLeader(final LoadBalancer proxy) {
        final RespClient[] client = new RespClient[1];
        untilTrue("an append through the proxy", () -> {
            if (client[0] != null) {
                client[0].close();
            }
            client[0] = new RespClient(proxy.port());
            return client[0].call("APPEND", "hello") instanceof Long;
        });
        return client[0];
    }
}
