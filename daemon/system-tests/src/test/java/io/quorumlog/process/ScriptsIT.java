package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.processes.FreePorts;
import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of the scripts, and their answers to wrong input. */
final class ScriptsIT extends ScriptFixture {
    @Test
    @Tag("slow")
    void aClusterIsStartedWatchedHurtHealedAndWiped() {
        environment.remove("JAVA_OPTS"); // This test runs the nodes as users do.
        final Outcome started = run(List.of("cluster", "start"));
        assertEquals(0, started.status(), started.output());
        assertTrue(started.output().contains("127.0.0.1:" + environment.get("CLIENT_PORT")), started.output());
        assertTrue(started.output().contains("leads"), started.output());
        assertTrue(started.output().contains(" append hello "), started.output());
        assertTrue(started.output().contains(" web             # open the web console\n"), started.output());
        assertTrue(started.output().endsWith(" scripts/cluster wipe\n"), started.output());
        assertEquals(
                3,
                started.output()
                        .lines()
                        .filter(line -> line.matches(" +127\\.0\\.0\\.1:[0-9]+"))
                        .count());

        final Outcome again = run(List.of("cluster", "start"));
        assertEquals(0, again.status(), again.output());

        assertEquals(List.of("up", "up", "up"), states());

        assertEquals(0, run(List.of("cluster", "pause", "2")).status());
        assertEquals(0, run(List.of("cluster", "resume", "2")).status());
        assertEquals(0, run(List.of("cluster", "kill", "3")).status());
        assertEquals(List.of("up", "up", "down"), states());
        assertEquals(1, run(List.of("cluster", "kill", "3")).status());

        final String pid = field(1, "pid");
        assertEquals(0, run(List.of("cluster", "restart", "1")).status());
        assertNotEquals(pid, field(1, "pid"));
        assertEquals(0, run(List.of("cluster", "start")).status());
        assertNotEquals("-", field(3, "role"), "a start waits for all whose addresses it prints");
        assertEquals(0, run(List.of("cluster", "restart", "3")).status());
        assertEquals(List.of("up", "up", "up"), states());

        assertEquals(0, run(List.of("cluster", "stop")).status());
        assertEquals(List.of("down", "down", "down"), states());
        assertEquals(0, run(List.of("cluster", "stop")).status());

        final Outcome refused = run(List.of("cluster", "wipe"));
        assertEquals(1, refused.status());
        assertTrue(refused.output().endsWith("[y/N] \ncluster: nothing was deleted\n"), refused.output());
        assertTrue(Files.exists(clone.resolve("data/node-1")));
        final Outcome wiped = runBy(List.of("sh", "-c", "echo y | \"$@\"", "sh"), List.of("cluster", "wipe"));
        assertEquals(0, wiped.status(), wiped.output());
        assertTrue(wiped.output().endsWith("[y/N] \n"), wiped.output());
        assertFalse(Files.exists(clone.resolve("data")));
        assertEquals(List.of(), list(elsewhere));
    }

    @Test
    @Tag("slow")
    void aNodeIsTheProcessThatTheScriptBeganAndEndsWithStatusZero() throws Exception {
        final Path output = directory.resolve("output");
        final ProcessBuilder builder = Version.TODAY.node(
                output,
                List.of("--node-id", "1", "--cluster", "1=127.0.0.1:" + FreePorts.next() + ":" + FreePorts.next()));
        final List<String> command = new ArrayList<>(builder.command());
        command.set(0, clone.resolve("scripts/node").toString());
        builder.command(command).directory(elsewhere.toFile());
        try (NodeProcess node = NodeProcess.start(output, builder)) {
            ProcessCluster.untilTrue("a leader", () -> node.output().contains("role=leader"));

            assertEquals(
                    "java",
                    Files.readString(Path.of("/proc/" + node.pid() + "/comm")).strip());
            assertEquals(0, node.terminate(), node::output);
        }
        assertTrue(Files.exists(clone.resolve("data/LOCK")), "the default is the clone's data directory");
        assertEquals(List.of(), list(elsewhere));
    }

    @Test
    @Tag("slow")
    void theSimulationRunsAsItWasBuilt() {
        for (final String classes : List.of("daemon/target/test-classes", "daemon/simulation/target/test-classes")) {
            copy(Version.ROOT.resolve(classes), clone.resolve(classes));
        }

        final Outcome ran = run(List.of("simulate", "--seeds", "2"));
        assertEquals(0, ran.status(), ran.output());
        assertTrue(ran.output().startsWith("2 seeds, "), ran.output());
        final Outcome refused = run(List.of("simulate", "--sedes", "2"));
        assertEquals(2, refused.status(), refused.output());
        final Outcome helped = run(List.of("simulate", "--help"));
        assertEquals(0, helped.status(), helped.output());
        assertTrue(helped.output().contains("--without"), helped.output());
    }

    @ParameterizedTest
    @ValueSource(strings = {"7000 7000", "7000 7002", "7002 7000", "0 7000", "7000 65528", "x 7000", "07 7000"})
    @Tag("slow")
    void portsThatCannotBeAreOneLineAndNothingIsWrittenDown(final String ports) {
        environment.put("CLIENT_PORT", ports.split(" ")[0]);
        environment.put("PEER_PORT", ports.split(" ")[1]);

        final Outcome started = run(List.of("cluster", "start"));

        assertEquals(2, started.status(), started.output());
        assertEquals(1, started.output().lines().count(), started.output());
        assertTrue(started.output().contains("_PORT="), started.output());
        assertFalse(Files.exists(clone.resolve("data")));
    }

    @Test
    @Tag("slow")
    void sourcesThatAreNewerThanTheBuildAreToldWhereNothingIsBuilt() throws IOException {
        assertEquals(0, run(List.of("cluster", "start", "1")).status());
        final Path source = clone.resolve("daemon/src/main/New.java");
        Files.createDirectories(source.getParent());
        Files.createFile(source);
        Files.setLastModifiedTime(source, FileTime.from(Instant.now().plusSeconds(60)));

        final Outcome restarted = run(List.of("cluster", "restart", "1"));

        assertEquals(0, restarted.status());
        assertTrue(
                restarted.output().startsWith("cluster: the sources have changed since the last build; "),
                restarted.output());
    }

    @Test
    @Tag("slow")
    void theFirstBuildLeavesPipedInputToTheCommand() throws IOException {
        Files.move(clone.resolve("client/cli/target/quorumlog-client.jar"), clone.resolve("client.jar"));
        final Path maven = Files.createDirectories(directory.resolve("bin")).resolve("mvn");
        // Maven reads its standard input to the end, even in batch mode.
        Files.writeString(maven, "#!/bin/sh\ncat >/dev/null\nmv client.jar client/cli/target/quorumlog-client.jar\n");
        assertTrue(maven.toFile().setExecutable(true));
        environment.put("PATH", maven.getParent() + ":" + System.getenv("PATH"));

        final Outcome outcome =
                runBy(List.of("sh", "-c", "echo entry | { \"$@\" && cat; }", "sh"), List.of("client", "--version"));

        assertEquals(0, outcome.status(), outcome.output());
        assertTrue(outcome.output().startsWith("building "), outcome.output());
        assertTrue(outcome.output().endsWith("\nentry\n"), outcome.output());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "nodes=three", "nodes=3\nclient_port=\npeer_port=5500"})
    @Tag("slow")
    void aDamagedListOfTheClusterIsOneLine(final String content) throws IOException {
        directory(clone.resolve("data"));
        Files.writeString(clone.resolve("data/cluster"), content);

        for (final String command : List.of("start", "status", "stop")) {
            final Outcome outcome = run(List.of("cluster", command));

            assertEquals(1, outcome.status(), outcome.output());
            assertEquals(1, outcome.output().lines().count(), outcome.output());
            assertTrue(outcome.output().contains("data/cluster"), outcome.output());
        }
        delete(clone.resolve("data/cluster"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster start", "client last", "node --help"})
    @Tag("slow")
    void aCloneWhereJavaWouldSplitThePathIsOneLine(final String command) throws IOException {
        Files.createDirectory(directory.resolve("a:b"));
        clone = Files.move(clone, directory.resolve("a:b/c"));

        final Outcome outcome = run(List.of(command.split(" ")));

        assertEquals(1, outcome.status(), outcome.output());
        assertEquals(1, outcome.output().lines().count(), outcome.output());
        assertTrue(outcome.output().contains("colon"), outcome.output());
    }

    @ParameterizedTest
    @ValueSource(strings = {"nosuch", "start 0", "start ten", "start 10", "start 1 2", "kill", "stop now", "wipe --no"})
    @Tag("slow")
    void aWrongCommandIsOneLineAndStatusTwo(final String command) {
        final Outcome outcome = run(List.of(("cluster " + command).split(" ")));

        assertEquals(2, outcome.status(), outcome.output());
        assertEquals(1, outcome.output().lines().count(), outcome.output());
    }

    @ParameterizedTest
    @ValueSource(strings = {"check-trace", "check-trace --nosuch", "bench nosuch", "torment nosuch"})
    @Tag("slow")
    void aWrongArgumentIsOneLineThatSaysWhereMoreIsAndStatusTwo(final String command) {
        final Outcome outcome = run(List.of(command.split(" ")));

        assertEquals(2, outcome.status(), outcome.output());
        assertEquals(1, outcome.output().lines().count(), outcome.output());
        assertTrue(outcome.output().matches("(?s).*; see scripts/\\S+ (--)?help\n"), outcome.output());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"bench", "bench --help", "check-trace --help", "cluster", "cluster --help", "torment --help"})
    void helpNeedsNoJava(final String command) {
        environment.put("JAVA_HOME", "/nowhere");

        final Outcome outcome = run(List.of(command.split(" ")));

        assertEquals(0, outcome.status(), outcome.output());
        assertTrue(outcome.output().lines().count() > 3, outcome.output());
    }

    @ParameterizedTest
    @ValueSource(strings = {"bench load", "check-trace x", "client", "cluster start", "node", "simulate", "torment"})
    @Tag("slow")
    void aJavaHomeWithoutJavaIsOneLine(final String command) {
        environment.put("JAVA_HOME", "/nowhere");

        final Outcome outcome = run(List.of(command.split(" ")));

        assertEquals(1, outcome.status(), outcome.output());
        assertEquals(1, outcome.output().lines().count(), outcome.output());
        assertTrue(outcome.output().contains("JAVA_HOME=/nowhere"), outcome.output());
    }

    @Test
    @Tag("slow")
    void theContainerCheckSaysThatThereIsNoEngine() throws IOException {
        assumeTrue(isInstalled("bash"), "bash is not installed");
        environment.put("DOCKER_HOST", "unix://" + directory.resolve("nothing"));

        final Outcome skipped = run(List.of("container-check"));

        assertEquals(0, skipped.status(), skipped.output());
        assertTrue(skipped.output().startsWith("skipped: "), skipped.output());
        final Outcome refused = run(List.of("container-check", "now"));
        assertEquals(2, refused.status(), refused.output());
        assertEquals(1, refused.output().lines().count(), refused.output());
        final Path link =
                Files.createSymbolicLink(directory.resolve("a link"), clone.resolve("scripts/container-check"));
        final Outcome helped = execute(List.of(link.toString(), "--help"));
        assertEquals(0, helped.status(), helped.output());
        assertTrue(helped.output().startsWith("Tests the image"), helped.output());
    }

    @Test
    @Tag("slow")
    void theComposeFileIsWellFormed() {
        assumeTrue(isInstalled("docker-compose"), "docker-compose is not installed");
        final String file = Version.ROOT.resolve("docker-compose.yml").toString();

        final Outcome checked = execute(List.of("docker-compose", "-f", file, "config", "-q"));

        assertEquals(0, checked.status(), checked.output());
    }

    private static void copy(final Path from, final Path to) {
        try (Stream<Path> paths = Files.walk(from)) {
            for (final Path path : paths.toList()) {
                final Path target = to.resolve(from.relativize(path).toString());
                Files.createDirectories(target.getParent());
                Files.copy(path, target);
            }
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }
}
