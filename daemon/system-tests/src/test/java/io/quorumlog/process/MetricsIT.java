package io.quorumlog.process;

import static java.util.Map.entry;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.certificates.TestCertificates;
import io.quorumlog.codec.record.Level;
import io.quorumlog.process.PrometheusServer.Sample;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A real Prometheus server watches three nodes, with the alerts, the board and the configuration that operators are given. */
@Tag("slow")
final class MetricsIT {
    private static final String JOB = "quorumlog";
    private static final double MIB = 1 << 20;
    private static final double HUGE = 1e15;

    /** They speak of this machine's disk, which others use as well. */
    private static final Set<String> OF_THE_MACHINE = Set.of("QuorumlogSlowDisk", "QuorumlogDiskFillsUp");

    /** These have no series here, and so are omitted. */
    private static final Set<String> OF_WAITING_QUEUES = Set.of(
            "quorumlog_group_deferred",
            "quorumlog_group_held_up",
            "quorumlog_group_key_waiting_messages",
            "quorumlog_group_paused_timestamp_seconds",
            "quorumlog_group_waiting_messages",
            "quorumlog_stream_overdue_seconds");

    /** Prometheus would reject a whole scrape if this name were not escaped. */
    private static final String GROUP = "a\"b\\\n";

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    private int[] httpPorts;

    /** How many lines a curve of the board has. */
    private enum Lines {
        ONE,
        ONE_A_MEMBER,
        ONE_A_FOLLOWER,
        SOME,
        ANY
    }

    /** What a query of the board must give, for each of its lines. */
    private record Expected(Lines lines, double least, double most) {}

    private static final Expected DURATION = new Expected(Lines.ONE, 1e-6, 10);
    private static final Expected DURATION_OF_EACH = new Expected(Lines.ONE_A_MEMBER, 1e-6, 10);

    private static final Map<String, List<Expected>> BOARD = Map.ofEntries(
            entry("Role of each member", List.of(new Expected(Lines.ONE_A_MEMBER, 1, 3))),
            entry("Members connected", List.of(new Expected(Lines.ONE, 2, 3))),
            entry("Failure tolerance", List.of(new Expected(Lines.ONE, 0, 1))),
            entry("Term", List.of(new Expected(Lines.ONE, 1, 100))),
            entry("Leader changes", List.of(new Expected(Lines.ONE, 0, 10))),
            entry("Appends per second", List.of(new Expected(Lines.ONE, 1, 1e6))),
            entry("Commit latency", List.of(DURATION, DURATION, DURATION)),
            entry("Replication latency, p99", List.of(new Expected(Lines.ONE_A_FOLLOWER, 1e-6, 10))),
            entry("Flush latency, p99", List.of(DURATION_OF_EACH)),
            entry("Event-loop iteration, p99", List.of(DURATION_OF_EACH)),
            entry("Replication lag", List.of(new Expected(Lines.SOME, 0, 1e6))),
            entry("Free disk space", List.of(new Expected(Lines.ONE_A_MEMBER, MIB, HUGE))),
            entry("Log size", List.of(new Expected(Lines.ONE_A_MEMBER, 1, HUGE))),
            entry("Consumer group lag", List.of(new Expected(Lines.ONE, 0, 0), new Expected(Lines.ONE, 0, 0))),
            entry("Pending messages", List.of(new Expected(Lines.ONE, 1, 1), new Expected(Lines.ONE, 1, 1))),
            entry("Errors per second", List.of(new Expected(Lines.SOME, 1e-3, 1e3))),
            entry("Clients", List.of(new Expected(Lines.ONE_A_MEMBER, 0, 100), new Expected(Lines.ANY, 1, 100))),
            entry("CPU", List.of(new Expected(Lines.ONE_A_MEMBER, 1e-4, 64))),
            entry("Memory", List.of(new Expected(Lines.ONE_A_MEMBER, 30 * MIB, 400 * MIB))));

    @Test
    void eachQueryMakesSenseOnARealServerBeforeAndAfterTheLeadersDeath() throws Exception {
        final Path configuration = configure();
        try (PrometheusServer prometheus = PrometheusServer.start(configuration)) {
            final int leader = startAll();
            cluster.awaitLevel(Level.NEWEST);
            leaveAMessagePending();
            assertEquals("OK", askLeader("BACKUP", "DONE", "1"));
            assertEquals("OK", askLeader("XCFGSET", "later", "SCHEDULE", "job-at", "s", "REPLACEBY", "job-key"));
            assertEquals("OK", askLeader("XGROUP", "POLICY", "s", GROUP, "MAXDELIVER", "9", "DEADLETTER", "dead"));
            assertEquals("OK", askLeader("XCFGSET", "s", "JOBS", GROUP, "later", "outcomes"));
            try (AppendLoad load = AppendLoad.paced(cluster, 1)) {
                load.awaitMore(1);
                awaitSense(prometheus, 3);
                final Set<String> expected = Monitoring.explained();
                expected.removeAll(OF_WAITING_QUEUES);
                assertEquals(expected, metricsOf(leader));
                awaitAlerts(prometheus, Set.of());
                assertAlertsAreAnswered(prometheus);
                final double changes = changes(prometheus, leader);

                cluster.kill(leader);
                awaitAlerts(prometheus, Set.of("QuorumlogMemberDown", "QuorumlogNoFailureLeft"));
                awaitSense(prometheus, 2);
                assertTrue(changes(prometheus, leader) > changes);
                assertEquals(
                        List.of(),
                        prometheus.query(
                                "max_over_time(ALERTS{alertname=\"QuorumlogNoLeader\", alertstate=\"firing\"}[5m])"));

                ProcessCluster.untilTrue("a second message", () -> {
                    askLeader("XADD", "s", "2", "f", "v");
                    return Long.valueOf(2).equals(askLeader("XLEN", "s"));
                });
                awaitAlerts(prometheus, Set.of("QuorumlogMemberDown", "QuorumlogNoFailureLeft", "QuorumlogGroupStuck"));
            }
        }
    }

    @Test
    void promtoolTakesTheAlertsTheirTestsAndThePagesConfiguration() throws IOException {
        final String promtool = UnpackedTool.PROMTOOL.path();
        final String tests = Monitoring.DIRECTORY.resolve("alerts-test.yml").toString();

        Commands.check(promtool, "test", "rules", tests);
        Commands.check(promtool, "check", "config", configure().toString());
    }

    /** The page's configuration with the ports of these nodes, and more haste. */
    private Path configure() throws IOException {
        final int first = FreePorts.nextRun(cluster.size());
        httpPorts = IntStream.range(first, first + cluster.size()).toArray();
        String text = Monitoring.configuration();
        for (int id = 1; id <= cluster.size(); id++) {
            text = text.replace("10.0.0." + id + ":7500", "127.0.0.1:" + httpPorts[id - 1]);
        }
        final Path configuration = cluster.directory().resolve("prometheus.yml");
        Files.writeString(configuration, "global: {scrape_interval: 1s, evaluation_interval: 1s}\n" + text);
        Files.copy(Monitoring.DIRECTORY.resolve("alerts.yml"), configuration.resolveSibling("alerts.yml"));
        return configuration;
    }

    private int startAll() {
        // The nodes speak TLS, so that they have a certificate that can expire.
        final TestCertificates.Pair node = TestCertificates.in(
                        cluster.directory().resolve("certificates"))
                .make("node", "node", 100, TestCertificates.LOCAL);
        cluster.setting("tls-cert", node.cert()).setting("tls-key", node.key()).setting("tls-clients", "both");
        for (int id = 1; id <= cluster.size(); id++) {
            cluster.start(id, Map.of("QUORUMLOG_HTTP", "127.0.0.1:" + httpPorts[id - 1]));
        }
        return cluster.awaitAllCount();
    }

    /** Waits until the server has seen enough for each query of the board to give what it should. */
    private void awaitSense(final PrometheusServer prometheus, final int running) throws IOException {
        final Map<String, List<String>> board = Monitoring.board(JOB, "5s", "5m");
        assertEquals(new TreeSet<>(BOARD.keySet()), new TreeSet<>(board.keySet()));
        await().atMost(ProcessCluster.PATIENCE)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .untilAsserted(() -> {
                    askLeader("NOSUCHCOMMAND"); // for the panel of errors
                    assertEquals(List.of(), nonsense(prometheus, board, running));
                });
    }

    /** Each request may fail at a change of the leader, and is safe to repeat. */
    private void leaveAMessagePending() {
        ProcessCluster.untilTrue("a pending message", () -> {
            askLeader("XADD", "s", "1", "f", "v");
            askLeader("XGROUP", "CREATE", "s", GROUP, "1");
            // A read would make the lag fall, which silences an alert for minutes.
            askLeader("XCLAIM", "s", GROUP, "c", "0", "1", "FORCE");
            return askLeader("XPENDING", "s", GROUP, "-", "+", "1") instanceof List<?> pending && !pending.isEmpty();
        });
    }

    private Object askLeader(final Object... words) {
        try (RespClient client = cluster.client(cluster.awaitLeader())) {
            return client.call(words);
        }
    }

    private static List<String> nonsense(
            final PrometheusServer prometheus, final Map<String, List<String>> board, final int running) {
        final List<String> nonsense = new ArrayList<>();
        board.forEach((title, queries) -> {
            final List<Expected> expected = BOARD.get(title);
            assertEquals(expected.size(), queries.size(), title);
            for (int i = 0; i < queries.size(); i++) {
                final List<Sample> samples = prometheus.query(queries.get(i));
                if (!makesSense(expected.get(i), samples, running)) {
                    nonsense.add(title + ": " + samples);
                }
            }
        });
        return nonsense;
    }

    private static boolean makesSense(final Expected expected, final List<Sample> samples, final int running) {
        final boolean areAsMany = switch (expected.lines) {
            case ONE -> samples.size() == 1;
            case ONE_A_MEMBER -> samples.size() == running;
            case ONE_A_FOLLOWER -> samples.size() == running - 1;
            case SOME -> !samples.isEmpty();
            case ANY -> true;
        };
        return areAsMany
                && samples.stream()
                        .allMatch(sample -> sample.value() >= expected.least && sample.value() <= expected.most);
    }

    /** The metrics that a node tells of. */
    private Set<String> metricsOf(final int id) throws IOException, InterruptedException {
        final URI uri = URI.create("http://127.0.0.1:" + httpPorts[id - 1] + "/metrics");
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .body()
                .lines()
                .filter(line -> line.startsWith("# TYPE "))
                .map(line -> line.split(" ")[2])
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Waits until just these alerts wait for their time, or are raised. */
    private static void awaitAlerts(final PrometheusServer prometheus, final Set<String> names) {
        await().atMost(ProcessCluster.PATIENCE)
                .untilAsserted(() -> assertEquals(
                        new TreeSet<>(names),
                        prometheus.query("ALERTS").stream()
                                .map(alert -> alert.labels().get("alertname"))
                                .filter(name -> !OF_THE_MACHINE.contains(name))
                                .collect(Collectors.toCollection(TreeSet::new))));
    }

    /** An alert is silent in health, and so is one that asks for what no node has: so each comparison is to say no. */
    private static void assertAlertsAreAnswered(final PrometheusServer prometheus) throws IOException {
        Monitoring.alerts().forEach((name, expression) -> {
            // A metric after "unless" would hide the answer before it, so each side must answer by itself.
            for (final String side : expression.split("\\sunless (?=[(]?quorumlog_)", -1)) {
                final String asked = side.replaceAll("([<>]=?|[!=]=) (?=[0-9]|quorumlog_)", "$1 bool ");
                assertTrue(!prometheus.query(asked).isEmpty(), name + ": no answer to " + asked);
            }
        });
    }

    /** How often the others than this node have seen the leader change. */
    private double changes(final PrometheusServer prometheus, final int but) {
        return prometheus
                .query("sum(quorumlog_leader_changes_total{instance!=\"127.0.0.1:" + httpPorts[but - 1] + "\"})")
                .get(0)
                .value();
    }
}
