package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.LogTail;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.UnavailableException;
import io.quorumlog.client.UncertainException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A program that was given the address of one member. */
@Tag("slow")
final class OneAddressIT {
    private static final Duration LONG = Duration.ofSeconds(60);

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    /** A cluster whose members say that clients reach them at the ports of the other one. */
    @RegisterExtension
    final ProcessCluster misnamed = new ProcessCluster(2) {
        @Override
        String host(final int id) {
            return "127.0.0.2";
        }

        @Override
        public int clientPort(final int id) {
            return cluster.clientPort(id);
        }

        @Override
        public String clusterSetting() {
            final StringBuilder setting = new StringBuilder();
            for (int id = 1; id <= size(); id++) {
                setting.append(id == 1 ? "" : ",")
                        .append(id)
                        .append("=127.0.0.2:")
                        .append(peerPort(id));
                setting.append("/127.0.0.1:").append(clientPort(id));
            }
            return setting.toString();
        }
    };

    private static byte[] bytes(final String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void programGoesOnWhenThatMemberDies() {
        cluster.startAll();
        cluster.lead(1);
        try (QuorumLogClient client = QuorumLogClient.builder()
                        .servers(cluster.clientAddress(1))
                        .timeout(LONG)
                        .build();
                LogTail tail = client.tail(1)) {
            client.append(bytes("0"));
            assertEquals("0", new String(tail.next(LONG).payload(), StandardCharsets.UTF_8));

            cluster.kill(1);
            try {
                client.append(bytes("1"));
            } catch (final UncertainException notYetNoticed) {
                // It went to the dead member's connection, so nobody has it.
                client.append(bytes("1"));
            }
            assertEquals("1", new String(tail.next(LONG).payload(), StandardCharsets.UTF_8));

            for (int i = 2; i <= 20; i++) {
                client.append(bytes("" + i));
                assertEquals("" + i, new String(tail.next(LONG).payload(), StandardCharsets.UTF_8));
            }
        }
    }

    @Test
    void appendStaysOutOfAnotherClusterThatAnswersWhereAMemberShould() {
        cluster.startAll();
        misnamed.startAll();
        final int follower = misnamed.awaitLeader() == 1 ? 2 : 1;
        assertNotEquals(cluster.status(1).get("cluster_id"), misnamed.status(1).get("cluster_id"));

        try (QuorumLogClient client = QuorumLogClient.connect(misnamed.clientAddress(follower))) {
            final UnavailableException e = assertThrows(UnavailableException.class, () -> client.append(bytes("lost")));

            assertTrue(e.getMessage().contains("belongs to another cluster"), e.getMessage());
        }
        assertEquals(0, cluster.awaitEqualLogs().size());
    }
}
