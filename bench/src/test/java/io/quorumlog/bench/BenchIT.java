package io.quorumlog.bench;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.auth.Users;
import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.certificates.TestCertificates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The usage of {@code scripts/bench}, and its load, which really runs and leaves nothing behind. */
@Tag("slow")
final class BenchIT extends BenchScript {
    @Test
    void helpNamesEveryCommand() {
        final Outcome help = run("help");

        assertEquals(0, help.status(), help.output());
        for (final String command : List.of(
                "commit", "election", "read", "micro", "load", "catch-up", "clients", "report", "compare", "raft")) {
            assertTrue(help.output().contains("scripts/bench " + command), help.output());
        }
        assertEquals(help, run());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "release",
                "release no-such-commit",
                "nosuch",
                "load --rate x",
                "load --rate 1 --inflight 2",
                "load --rate -1",
                "load --inflight 9",
                "load --servers nowhere",
                "clients --rows 7",
                "report --rounds 0",
                "catch-up --log-mb 0",
                "catch-up --rounds x"
            })
    void aWrongCommandIsOneLineAndStatusTwo(final String command) {
        final Outcome outcome = run(command.split(" "));

        assertEquals(2, outcome.status(), outcome.output());
        assertEquals(1, outcome.output().lines().count(), outcome.output());
        assertTrue(outcome.output().startsWith("bench: "), outcome.output());
    }

    @Test
    void theLoadSendsAtItsRate() {
        final Outcome outcome = run("load", "--rate", "500", "--seconds", "1", "--warm-up", "0.5", "--json");

        assertEquals(0, outcome.status(), outcome.output());
        assertEquals(List.of(500.0), numbers(outcome.output(), "appends"), outcome.output());
        assertEquals(List.of(0.0), numbers(outcome.output(), "unanswered"), outcome.output());
        assertAllPositive(1, outcome.output(), "p99.99");
    }

    @Test
    void theLoadLogsInAtAGuardedCluster() throws IOException {
        final TestCertificates signer = TestCertificates.in(directory.resolve("certificates"));
        final TestCertificates.Pair node = signer.local("node");
        final String hash = Users.hash("secret".getBytes(StandardCharsets.UTF_8));
        final Path users = Files.writeString(directory.resolve("users"), "app append " + hash + "\n");
        environment.putAll(Map.of(
                "QUORUMLOG_USER", "app",
                "QUORUMLOG_PASSWORD", "secret",
                "QUORUMLOG_TLS_CA", signer.ca().toString()));
        try (LocalCluster cluster = LocalCluster.launch(
                1,
                "--tls-cert=" + node.cert(),
                "--tls-key=" + node.key(),
                "--tls-clients=both",
                "--users=" + users,
                "--tls-peers=off",
                "--anonymous=any")) {
            final String server = "127.0.0.1:" + cluster.address(1).getPort();
            for (final String pace : List.of("--rate=500", "--inflight=1", "--inflight=64")) {
                final Outcome outcome = run("load", "--servers", server, "--seconds", "1", "--warm-up", "0.2", pace);
                assertEquals(0, outcome.status(), outcome.output());
                assertTrue(outcome.output().contains(" appends/s, 0 unanswered"), outcome.output());
            }
            environment.put("QUORUMLOG_PASSWORD", "mistyped");
            final Outcome refused = run("load", "--servers", server);
            assertEquals(1, refused.status(), refused.output());
            assertTrue(refused.output().startsWith("bench: load: " + server + " replied WRONGPASS "), refused.output());
        }
    }

    @Test
    void nothingIsLeftOfALoadThatIsKilled() throws IOException {
        final Process load = start("load", "--seconds", "100");
        try {
            await().atMost(PATIENCE).until(() -> logs().contains("role=leader"));
            assertEquals(3, nodes().size());
            load.destroyForcibly();

            await().atMost(PATIENCE).until(() -> nodes().isEmpty());
            await().atMost(PATIENCE).until(() -> left().isEmpty());
        } finally {
            load.destroyForcibly();
            nodes().forEach(ProcessHandle::destroyForcibly);
        }
    }

    private String logs() throws IOException {
        try (Stream<Path> paths = Files.walk(data())) {
            return paths.filter(path -> path.toString().endsWith(".log"))
                    .map(BenchScript::read)
                    .collect(Collectors.joining());
        } catch (final NoSuchFileException | UncheckedIOException early) {
            return "";
        }
    }

    /** Processes whose data is below this test's directory. */
    private List<ProcessHandle> nodes() {
        return ProcessHandle.allProcesses().filter(this::isNode).toList();
    }

    private boolean isNode(final ProcessHandle process) {
        final String[] arguments = process.info().arguments().orElse(new String[0]);
        return Arrays.stream(arguments).anyMatch(argument -> argument.startsWith("--data-dir=" + data()));
    }
}
