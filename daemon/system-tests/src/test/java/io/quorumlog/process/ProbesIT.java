package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * What nodes say on the port that the setting {@code http} opens, well and ill. Live is who would not be helped by a
 * restart; ready is who hears a leader.
 */
@SuppressWarnings("try") // Faults last as long as their block.
@Tag("slow")
final class ProbesIT {
    /** What probes wait for an answer, if nothing else is said. */
    private static final Duration PROBE_LIMIT = Duration.ofSeconds(2);

    private static final String POLLS = "epoll_wait,epoll_pwait";
    private static final int RESERVED_MIB = 24;

    private static final Predicate<Answer> STANDS_STILL = answer ->
            answer.status() == 503 && answer.text().matches("the event loop has been stalled for \\d+\\.\\d s");

    @RegisterExtension
    final ProcessCluster three = new ProcessCluster(3);

    @RegisterExtension
    final ProcessCluster lone = new ProcessCluster(1);

    private ProcessCluster cluster = three;

    private final int firstPort = FreePorts.nextRun(3);
    private final HttpClient http = HttpClient.newHttpClient();

    private record Answer(int status, String text) {}

    @Test
    void healthyNodesAreReadyAndTellHowLongAppendsTake() throws Exception {
        final int leader = startAll();
        for (int i = 0; i < 20; i++) {
            cluster.append("entry " + i);
        }

        for (int id = 1; id <= 3; id++) {
            awaitAnswer(id, "/health/live", new Answer(200, "live"));
            awaitAnswer(id, "/health/ready", new Answer(200, "ready"));
            final String text = metrics(id);
            assertEquals(id == leader ? 1 : 0, value(text, "quorumlog_role{role=\"leader\"}"));
            assertTrue(value(text, "quorumlog_flush_duration_seconds_count") > 0, text);
            assertTrue(value(text, "process_resident_memory_bytes") > 1e7, text);
        }
        final int follower = cluster.follower(leader);
        final String acknowledged = "quorumlog_peer_acknowledge_duration_seconds_count{peer=\"" + follower + "\"}";
        ProcessCluster.untilTrue("the follower's acknowledgements", () -> value(metrics(leader), acknowledged) >= 20);
        final String text = metrics(leader);
        assertTrue(value(text, "quorumlog_commit_duration_seconds_count") >= 20, text);
        assertEquals(20, value(text, "quorumlog_appends_total"));
        assertEquals(3, value(text, "quorumlog_members_connected"));
    }

    @Test
    void withoutMajorityNodesAreLiveAndNotReady() throws Exception {
        cluster.withShortElectionTimeout();
        final int leader = startAll();
        for (int id = 1; id <= 3; id++) {
            if (id != leader) {
                cluster.kill(id);
            }
        }

        awaitAnswer(leader, "/health/ready", new Answer(503, "no leader"));
        awaitAnswer(leader, "/health/live", new Answer(200, "live"));
        assertThrows(IOException.class, () -> ask(leader % 3 + 1, "/health/live"));
    }

    @Test
    void aNodeThatIsPausedGivesNoAnswer() throws Exception {
        startAlone();
        cluster.pause(1);

        assertThrows(HttpTimeoutException.class, () -> ask(1, "/health/live"));

        cluster.resume(1);
        awaitAnswer(1, "/health/live", new Answer(200, "live"));
    }

    @Test
    void slowClientsHoldNobodyUp() throws Exception {
        startAlone();
        assertAnswersAmongSlowClients(new Answer(200, "live")::equals);
    }

    private void assertAnswersAmongSlowClients(final Predicate<Answer> expected) throws Exception {
        final List<String> requests = List.of(
                "", "G", "GET /health/live HTTP/1.1\r\nContent-Length: 9\r\n\r\n", "GET /metrics HTTP/1.1\r\n\r\n");
        final List<Socket> slow = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            slow.add(new Socket("127.0.0.1", port(1)));
            slow.get(i)
                    .getOutputStream()
                    .write(requests.get(i % requests.size()).getBytes(StandardCharsets.US_ASCII));
        }

        final Answer answer = ask(1, "/health/live", ProcessCluster.PATIENCE);

        assertTrue(expected.test(answer), answer::toString);
        for (final Socket socket : slow) {
            socket.close();
        }
    }

    @Test
    void aTakenPortIsSaidAndHoldsUpNothing() throws Exception {
        try (ServerSocket other = new ServerSocket(port(1), 1, InetAddress.getLoopbackAddress())) {
            startAlone();

            cluster.append("x");
            ProcessCluster.untilTrue(
                    "a warning", () -> !cluster.node(1).endLines().isEmpty());
            final String output = cluster.node(1).output();
            assertTrue(
                    output.contains("WARN can't listen on http port 127.0.0.1:" + other.getLocalPort()
                            + ": Address already in use; continuing without the http port"),
                    output);
        }
    }

    @Test
    @Tag("faults")
    void anEventLoopThatStandsStillIsReported() throws Exception {
        SystemCallFaults.assumePossible();
        startAll();
        try (SystemCallFaults still =
                SystemCallFaults.injectIntoThread(cluster.node(1), "event-loop", POLLS, SystemCallFaults.HANGS)) {
            awaitAnswer(1, "/health/live", STANDS_STILL);
            awaitAnswer(1, "/health/ready", STANDS_STILL);
            assertAnswersAmongSlowClients(STANDS_STILL);
            final String text = metrics(1);
            assertTrue(value(text, "quorumlog_loop_stalled_seconds") > 1, text);
            assertTrue(value(text, "quorumlog_flush_duration_seconds_count") > 0, text);
            assertFalse(text.contains("quorumlog_term "), text);
        }
        awaitAnswer(1, "/health/ready", new Answer(200, "ready"));
    }

    @Test
    @Tag("faults")
    void aNodeWhoseDiskHangsIsLiveButNotReady() throws Exception {
        cluster.withShortElectionTimeout();
        SystemCallFaults.assumePossible();
        final int leader = startAll();
        final AppendLoad load = AppendLoad.paced(cluster, 1);
        try (load) {
            load.awaitMore(20);
            try (SystemCallFaults disk = SystemCallFaults.inject(
                    cluster.node(leader), SystemCallFaults.FLUSHES_AND_WRITES, SystemCallFaults.HANGS)) {
                ProcessCluster.untilTrue("another leader", () -> cluster.leader() != leader && cluster.leader() != 0);

                awaitAnswer(leader, "/health/ready", new Answer(503, "catching up"));
                assertEquals(new Answer(200, "live"), ask(leader, "/health/live"));
                assertEquals(0, value(metrics(leader), "quorumlog_role{role=\"leader\"}"));

                cluster.node(leader).signal("TERM");
                awaitAnswer(leader, "/health/ready", new Answer(503, "stopping"));
                assertEquals(new Answer(200, "stopping"), ask(leader, "/health/live"));
            }
        }
    }

    @Test
    @Tag("faults")
    void aNodeThatReadsItsLogIsLiveAndNotReady() throws Exception {
        SystemCallFaults.assumePossible();
        final int victim = cluster.follower(startAll());
        new LargeAppends(cluster).append(RESERVED_MIB);
        cluster.awaitCommit(victim, cluster.figure(cluster.awaitLeader(), "commit_index"));
        cluster.kill(victim);
        final Path[] files = Commands.filesBelow(cluster.dataDir(victim), "19").toArray(Path[]::new);
        // Recovery reads a MiB at a time.
        start(victim, SystemCallFaults.prefix("pread64", "delay_enter=250000", files));

        awaitAnswer(victim, "/health/live", new Answer(200, "starting"));
        assertEquals(new Answer(503, "starting"), ask(victim, "/health/ready"));
        final String text = metrics(victim);
        assertEquals(0, value(text, "quorumlog_loop_stalled_seconds"));
        assertFalse(text.contains("quorumlog_term "), text);

        awaitAnswer(victim, "/health/ready", new Answer(200, "ready"));
    }

    /** For tests in which the other members play no part. */
    private void startAlone() {
        cluster = lone;
        startAll();
    }

    private int startAll() {
        for (int id = 1; id <= cluster.size(); id++) {
            start(id, List.of());
        }
        return cluster.awaitAllCount();
    }

    private void start(final int id, final List<String> prefix) {
        final List<String> command = new ArrayList<>(List.of("env", "QUORUMLOG_HTTP=127.0.0.1:" + port(id)));
        command.addAll(prefix);
        cluster.startUnder(command, id);
    }

    private int port(final int id) {
        return firstPort + id - 1;
    }

    private Answer ask(final int id, final String path) throws IOException, InterruptedException {
        return ask(id, path, PROBE_LIMIT);
    }

    private Answer ask(final int id, final String path, final Duration limit) throws IOException, InterruptedException {
        final HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(id) + path))
                .timeout(limit)
                .build();
        final HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        return new Answer(response.statusCode(), response.body().strip());
    }

    private String metrics(final int id) throws IOException, InterruptedException {
        return ask(id, "/metrics", ProcessCluster.PATIENCE).text();
    }

    private void awaitAnswer(final int id, final String path, final Answer expected) {
        awaitAnswer(id, path, expected::equals);
    }

    private void awaitAnswer(final int id, final String path, final Predicate<Answer> expected) {
        ProcessCluster.untilTrue("the right answer of " + path, () -> {
            try {
                return expected.test(ask(id, path));
            } catch (final IOException notYet) {
                return false;
            }
        });
    }

    private static double value(final String metrics, final String sample) {
        final Matcher line = Pattern.compile("^" + Pattern.quote(sample) + " (\\S+)$", Pattern.MULTILINE)
                .matcher(metrics);
        assertTrue(line.find(), () -> sample + " is not in\n" + metrics);
        return Double.parseDouble(line.group(1));
    }
}
