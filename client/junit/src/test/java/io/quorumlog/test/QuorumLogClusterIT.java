package io.quorumlog.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.quorumlog.client.AccessException;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.TooBigException;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.testkit.engine.EngineTestKit;

/** Uses the extension as a program's tests do. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class QuorumLogClusterIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** An unplanned election would make an append uncertain. */
    @RegisterExtension
    static final QuorumLogCluster cluster =
            QuorumLogCluster.ofThree().setting("max-entry-bytes", 1_000).setting("election-timeout-ms", 3_000);

    private static long index;

    /** The default timeout may be too short for an election, or for the start of a node. */
    private static QuorumLogClient patientClient(final String servers) {
        return QuorumLogClient.builder().servers(servers).timeout(PATIENCE).build();
    }

    @Test
    @Order(1)
    void entryOutlivesTheLeader() {
        try (QuorumLogClient log = patientClient(cluster.servers())) {
            index = log.append("order 17".getBytes(UTF_8));
            final URI uri = cluster.redisUri();

            final int killed = cluster.killLeader();
            assertNotEquals(cluster.clientPort(killed), uri.getPort());

            assertArrayEquals(
                    "order 17".getBytes(UTF_8),
                    log.read(index, 1, PATIENCE).get(0).payload());
            assertNotEquals(killed, cluster.leader());
        }
    }

    @Test
    @Order(2)
    void allRunAgainInTheNextTestAndTheLogGoesOn() {
        try (QuorumLogClient log = patientClient(cluster.servers())) {
            assertEquals(index, log.last());
            assertEquals(3, log.members().size());
        }
        for (final String server : cluster.servers().split(",")) {
            try (QuorumLogClient one = patientClient(server)) {
                assertEquals(index, one.last(), server);
            }
        }
    }

    @Test
    @Order(3)
    void settingsReachTheNodes() {
        try (QuorumLogClient log = cluster.connect()) {
            assertThrows(TooBigException.class, () -> log.append(new byte[1_001]));
        }
    }

    @Test
    @Tag("slow")
    void guardedClusterServesItsUsers() {
        try (QuorumLogCluster guarded = QuorumLogCluster.ofOne()
                .tls()
                .user("app", "append", "first password")
                .user("reader", "read", "second password")) {
            guarded.start();
            assertEquals(
                    "rediss://app:first%20password@" + guarded.servers(),
                    guarded.redisUri().toString());
            try (QuorumLogClient app = guarded.connect();
                    QuorumLogClient reader = QuorumLogClient.builder()
                            .servers(guarded.servers())
                            .tlsCa(guarded.certificate())
                            .user("reader", "second password")
                            .build();
                    QuorumLogClient stranger = QuorumLogClient.builder()
                            .servers(guarded.servers())
                            .tlsCa(guarded.certificate())
                            .build();
                    QuorumLogClient plain = QuorumLogClient.connect(guarded.servers())) {
                assertEquals(app.append("x".getBytes(UTF_8)), reader.last());
                assertThrows(AccessException.class, () -> reader.append("y".getBytes(UTF_8)));
                assertThrows(AccessException.class, stranger::last);
                assertThrows(AccessException.class, plain::last);
            }
        }
    }

    @Test
    @Tag("slow")
    void withoutSpringOnlyKeepRunningSharesAClusterBetweenClasses() {
        try (QuorumLogCluster inherited = Base.INHERITED) {
            assertNotEquals(serversOfSubclass(), serversOfSubclass());
            inherited.keepRunning();
            assertEquals(serversOfSubclass(), serversOfSubclass());
        }
    }

    private static String serversOfSubclass() {
        EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(Subclass.class))
                .execute()
                .testEvents()
                .assertStatistics(events -> events.succeeded(1));
        return Base.INHERITED.servers();
    }

    abstract static class Base {
        @RegisterExtension
        static final QuorumLogCluster INHERITED = QuorumLogCluster.ofOne();
    }

    static final class Subclass extends Base {
        @Test
        void hasALeader() {
            assertEquals(1, INHERITED.leader());
        }
    }

    @Test
    @Tag("slow")
    void eachTestHasAnEmptyLogOfItsOwnInAnInstanceField() {
        EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(ClusterForEachTest.class))
                .execute()
                .testEvents()
                .assertStatistics(events -> events.succeeded(2));
        assertEquals(2, ClusterForEachTest.SERVERS.size());
    }

    /** Run by the test above. */
    static final class ClusterForEachTest {
        static final Set<String> SERVERS = new HashSet<>();

        @RegisterExtension
        final QuorumLogCluster own = QuorumLogCluster.ofOne();

        @Test
        void first() {
            appendToEmptyLog();
        }

        @Test
        void second() {
            appendToEmptyLog();
        }

        private void appendToEmptyLog() {
            try (QuorumLogClient log = own.connect()) {
                assertEquals(0, log.last());
                log.append(new byte[0]);
            }
            SERVERS.add(own.servers());
        }
    }

    @Test
    @Tag("slow")
    void wrongSettingIsToldInTheNodesOwnWords() {
        try (QuorumLogCluster wrong = QuorumLogCluster.ofOne().setting("max-entry-bytes", "many")) {
            final IllegalStateException e = assertThrows(IllegalStateException.class, wrong::start);
            assertTrue(e.getMessage().contains("max-entry-bytes=many: must be"), e.getMessage());
        }
    }
}
