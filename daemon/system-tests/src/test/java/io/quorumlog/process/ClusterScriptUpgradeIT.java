package io.quorumlog.process;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A clone is updated while a cluster runs that the previous release's {@code scripts/cluster} started. */
@Tag("slow")
@Timeout(300)
final class ClusterScriptUpgradeIT {
    private static final String CLIENT_JAR = "client/cli/target/quorumlog-client.jar";
    private static final String JAVA_OPTS = "-Dtitle=\"it's here\" " + Version.QUICK_COMPILER;

    @TempDir
    Path directory;

    private Path clone;

    @AfterEach
    void stop() throws Exception {
        cluster(0, Map.of(), "stop");
    }

    @Test
    void theCurrentScriptManagesTheCluster() throws Exception {
        installRelease();
        final Map<String, String> given = Map.of(
                "CLIENT_PORT", Integer.toString(FreePorts.nextRun(2)),
                "PEER_PORT", Integer.toString(FreePorts.nextRun(2)),
                "JAVA_OPTS", JAVA_OPTS);
        cluster(0, given, "start", "2");

        // The daemon's jar stays, because the script does not rebuild it while nodes run.
        copy(Version.ROOT.resolve("scripts"), clone.resolve("scripts"));
        copy(Version.ROOT.resolve(CLIENT_JAR), clone.resolve(CLIENT_JAR));

        // The script gives a node only a second to answer.
        final String status = await("both nodes to report a role")
                .atMost(ProcessCluster.PATIENCE)
                .until(() -> cluster(0, Map.of(), "status"), text -> !text.contains("role=-"));
        assertTrue(status.startsWith("1 up pid=" + pid(1) + " role="), status);
        assertTrue(status.contains("\n2 up pid=" + pid(2) + " role="), status);

        assertEquals("", cluster(0, Map.of(), "restart", "1"));
        final String environment =
                Files.readString(Path.of("/proc/" + pid(1) + "/environ"), StandardCharsets.ISO_8859_1);
        assertTrue(environment.contains("JAVA_OPTS=" + JAVA_OPTS + "\0"));

        cluster(0, Map.of(), "kill", "2");
        final String refused = cluster(2, Map.of("QUORUMLOG_IDLE", "never"), "start");
        assertTrue(refused.contains("QUORUMLOG_IDLE"), refused);
        cluster(0, Map.of(), "start");

        cluster(0, Map.of(), "stop");
        assertFalse(cluster(0, Map.of(), "status").contains(" up "));
    }

    /** The released jars find their libraries in {@code lib}, next to the clone. */
    private void installRelease() throws IOException {
        final Path script = Path.of(
                Version.previous().script("cluster", List.of()).command().get(0));
        final Path release = script.getParent().getParent();
        clone = directory.resolve("clone");
        copy(release, clone);
        Files.createSymbolicLink(
                directory.resolve("lib"), release.resolveSibling("lib").toAbsolutePath());
    }

    private String pid(final int id) throws IOException {
        return Files.readString(clone.resolve("data/node-" + id + "/pid")).strip();
    }

    private String cluster(final int expectedStatus, final Map<String, String> variables, final String... arguments)
            throws IOException, InterruptedException {
        final ProcessBuilder builder = Version.TODAY.script("cluster", List.of(arguments));
        builder.command().set(0, clone.resolve("scripts/cluster").toString());
        builder.environment().remove("JAVA_OPTS");
        builder.environment().putAll(variables);
        final Process process = builder.redirectErrorStream(true).start();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(expectedStatus, process.waitFor(), output);
        return output;
    }

    private static void copy(final Path from, final Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (final Path file : files.filter(Files::isRegularFile).toList()) {
                final Path target = to.resolve(from.relativize(file));
                Files.createDirectories(target.getParent());
                Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
