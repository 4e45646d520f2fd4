package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.processes.FileTree;
import io.quorumlog.processes.FreePorts;
import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How {@code scripts/cluster} finds its nodes and their ports, and leaves others alone. */
final class ScriptProcessesIT extends ScriptFixture {
    @Test
    @Tag("slow")
    void anotherClonesPortsAreFoundTaken() throws IOException {
        assertEquals(0, run(List.of("cluster", "start", "1")).status());
        final Path first = clone;
        final Path second = directory.resolve("second");
        Version.copyToday(second);
        clone = second;

        final Outcome refused = run(List.of("cluster", "start", "1"));

        clone = first;
        assertEquals(1, refused.status(), refused.output());
        assertTrue(refused.output().contains(environment.get("CLIENT_PORT")), refused.output());
        assertTrue(refused.output().contains("already in use"), refused.output());
        assertFalse(Files.exists(second.resolve("data")));
    }

    @Test
    @Tag("slow")
    void aPidFileThatNamesSomeoneElsesProcessIsNotBelieved() throws IOException {
        assertEquals(0, run(List.of("cluster", "start", "1")).status());
        assertEquals(0, run(List.of("cluster", "kill", "1")).status());
        for (final String content :
                List.of(Long.toString(ProcessHandle.current().pid()), "garbage", "", "-1")) {
            Files.writeString(clone.resolve("data/node-1/pid"), content + "\n");

            assertEquals(List.of("down"), states(), content);
            assertEquals(0, run(List.of("cluster", "stop")).status());
        }
        assertEquals(0, run(List.of("cluster", "start", "1")).status());
        assertEquals(List.of("up"), states());
    }

    @Test
    @Tag("slow")
    void aNodeThatEndsAtOnceIsReportedWithItsOwnWords() {
        assertEquals(0, run(List.of("cluster", "start", "1")).status());
        assertEquals(0, run(List.of("cluster", "stop")).status());
        delete(clone.resolve("data/node-1/LOCK"));
        directory(clone.resolve("data/node-1/LOCK"));

        final Outcome started = run(List.of("cluster", "start", "1"));

        assertEquals(1, started.status(), started.output());
        assertTrue(started.output().contains("node 1 has exited"), started.output());
        assertTrue(started.output().contains("LOCK"), started.output());
    }

    @Test
    @Tag("slow")
    void otherPortsAreRefusedWhileANodeRunsAndTakenWhenNoneDoes() {
        assertEquals(0, run(List.of("cluster", "start", "1")).status());
        final String before = environment.get("CLIENT_PORT");
        final String after = Integer.toString(FreePorts.nextRun(1));
        environment.put("CLIENT_PORT", after);

        final Outcome refused = run(List.of("cluster", "start"));
        assertEquals(1, refused.status(), refused.output());
        assertEquals(1, refused.output().lines().count(), refused.output());
        assertTrue(refused.output().contains(before) && refused.output().contains(after), refused.output());

        assertEquals(0, run(List.of("cluster", "stop")).status());
        final Outcome started = run(List.of("cluster", "start"));
        assertEquals(0, started.status(), started.output());
        assertTrue(started.output().contains("127.0.0.1:" + after), started.output());
        environment.put("CLIENT_PORT", null);
        environment.put("PEER_PORT", null);
        final Outcome again = run(List.of("cluster", "start"));
        assertTrue(again.output().contains("127.0.0.1:" + after), again.output());
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "data/mine"})
    @Tag("slow")
    void whatANodeStartedOtherwiseUsesIsNotWiped(final String place) {
        final Path output = directory.resolve("output");
        directory(clone.resolve("data"));
        final ProcessBuilder builder = Version.TODAY.node(
                output,
                List.of(
                        "--node-id",
                        "1",
                        "--cluster",
                        "1=127.0.0.1:" + FreePorts.next() + ":" + FreePorts.next(),
                        "--data-dir",
                        clone.resolve(place).toString()));
        try (NodeProcess node = NodeProcess.start(output, builder)) {
            ProcessCluster.untilTrue("a leader", () -> node.output().contains("role=leader"));

            final Outcome refused = run(List.of("cluster", "wipe", "--yes"));

            assertEquals(1, refused.status(), refused.output());
            assertEquals(1, refused.output().lines().count(), refused.output());
            assertTrue(refused.output().contains(clone.resolve(place).toString()), refused.output());
            assertTrue(Files.exists(clone.resolve(place).resolve("LOCK")));
            assertTrue(node.isAlive());
        }
        assertEquals(0, run(List.of("cluster", "wipe", "--yes")).status());
        assertFalse(Files.exists(clone.resolve("data")));
    }

    /** The mistake: a wipe deleted the links, and left all data where they led. */
    @Test
    @Tag("slow")
    void whereLinksLeadTheClusterIsWipedAndNothingElse() throws IOException {
        final Path disk = Files.createDirectories(directory.resolve("large disk/mine"));
        final Path other = Files.createDirectory(directory.resolve("other"));
        Files.createSymbolicLink(clone.resolve("data"), disk);
        Files.createSymbolicLink(disk.resolve("node-2"), other);
        Files.createFile(other.resolve("old"));
        Files.createFile(disk.resolve("photo"));
        assertEquals(0, run(List.of("cluster", "start", "1")).status());
        // Or it would stop by itself.
        assertEquals(0, run(List.of("cluster", "pause", "1")).status());
        clone = Files.move(clone, clone.resolveSibling("moved"));
        assertEquals(List.of("up"), states());

        final Outcome refused = run(List.of("cluster", "wipe"));
        assertEquals(1, refused.status(), refused.output());
        assertTrue(
                refused.output()
                        .startsWith("Stop all nodes and delete the cluster in " + disk + " and " + other + "? "),
                refused.output());
        assertEquals(List.of("up"), states());
        final Outcome wiped = run(List.of("cluster", "wipe", "--yes"));
        assertEquals(0, wiped.status(), wiped.output());

        assertEquals(Set.of(disk.resolve("photo"), disk.resolve("node-2")), Set.copyOf(list(disk)));
        assertEquals(List.of(), list(other));
        assertTrue(Files.isSymbolicLink(clone.resolve("data")));

        FileTree.delete(directory.resolve("large disk"));
        final Outcome unmounted = run(List.of("cluster", "wipe", "--yes"));
        assertEquals(1, unmounted.status(), unmounted.output());
        assertTrue(Files.isSymbolicLink(clone.resolve("data")));
    }

    /** The mistake: 15 s, and then the advice to use what can't work either. */
    @Test
    @Tag("slow")
    void anotherUserIsToldAtOnceWhoseNodesTheyAre() throws IOException {
        assumeTrue(isInstalled("setpriv") && "root".equals(System.getProperty("user.name")), "needs two users");
        final List<String> byAnother = List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups");
        copyDaemonJar(); // The other user may have no access to the repository.
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertEquals(0, run(List.of("cluster", "start", "1")).status());
        final String pid = field(1, "pid");

        final String line = "cluster: owned by another user, so only that user or root can do this: node 1 (process "
                + pid + ") of user root\n";
        for (final String command : List.of("stop", "kill 1", "restart 1", "wipe --yes")) {
            final Outcome refused = runBy(byAnother, List.of(("cluster " + command).split(" ")));
            assertEquals(new Outcome(1, line), refused, command);
        }
        assertEquals(pid, field(1, "pid"));
    }

    @Test
    @Tag("slow")
    void aNodeWhosePidFileWasLostIsFound() throws IOException {
        assertEquals(0, run(List.of("cluster", "start", "1")).status());
        final String pid = field(1, "pid");
        for (final String content :
                List.of(Long.toString(ProcessHandle.current().pid()), "garbage", "")) {
            Files.writeString(clone.resolve("data/node-1/pid"), content);

            assertEquals(pid, field(1, "pid"), content);
        }
        delete(clone.resolve("data/node-1/pid"));

        assertEquals(0, run(List.of("cluster", "start")).status());
        assertEquals(pid, field(1, "pid"));
        assertEquals(0, run(List.of("cluster", "stop")).status());
        assertEquals(List.of("down"), states());
    }

    /** The node is paused, because it would soon stop by itself. */
    @Test
    @Tag("slow")
    void aNodeWhoseCloneWasMovedOrWhoseDataWasDeletedIsFoundAndStopped() throws IOException {
        assertEquals(0, run(List.of("cluster", "start", "1")).status());
        final long pid = Long.parseLong(field(1, "pid"));
        assertEquals(0, run(List.of("cluster", "pause", "1")).status());

        clone = Files.move(clone, clone.resolveSibling("moved"));
        assertEquals(Long.toString(pid), field(1, "pid"));
        assertEquals(0, run(List.of("cluster", "stop")).status());
        assertFalse(runs(pid));

        assertEquals(0, run(List.of("cluster", "start", "1")).status());
        final long next = Long.parseLong(field(1, "pid"));
        assertEquals(0, run(List.of("cluster", "pause", "1")).status());
        FileTree.delete(clone.resolve("data"));
        assertEquals(0, run(List.of("cluster", "stop")).status());
        assertFalse(runs(next));
    }

    /** One that has ended, and was not waited for, has no command line any more. */
    private static boolean runs(final long pid) throws IOException {
        final Path commandLine = Path.of("/proc/" + pid + "/cmdline");
        return Files.exists(commandLine) && !Files.readString(commandLine).isEmpty();
    }

    /** The mistake: `flock LOCK scripts/cluster start` held the lock until the nodes were stopped. */
    @Test
    @Tag("slow")
    void aNodeKeepsNothingThatTheCallerHolds() throws IOException {
        final Path lock = elsewhere.resolve("lock");
        final Outcome started =
                runBy(List.of("sh", "-c", "exec 3>lock 9>&3; \"$@\"", "sh"), List.of("cluster", "start", "1"));
        assertEquals(0, started.status(), started.output());

        try (Stream<Path> files = Files.list(Path.of("/proc/" + field(1, "pid") + "/fd"))) {
            assertEquals(List.of(), files.filter(file -> isLinkTo(file, lock)).toList());
        }
    }

    private static boolean isLinkTo(final Path link, final Path target) {
        try {
            return Files.readSymbolicLink(link).equals(target);
        } catch (final IOException closedMeanwhile) {
            return false;
        }
    }

    @Test
    @Tag("slow")
    void aProcessThatOnlyNamesANodesDirectoryIsNotTheNode() throws IOException {
        assertEquals(0, run(List.of("cluster", "start", "1")).status());
        assertEquals(0, run(List.of("cluster", "stop")).status());
        final Process other = new ProcessBuilder(
                        "sh",
                        "-c",
                        "sleep 1000; :",
                        clone.resolve("data/node-1").toString())
                .start();
        try {
            Files.writeString(clone.resolve("data/node-1/pid"), other.pid() + "\n");

            assertEquals(List.of("down"), states());
            assertEquals(0, run(List.of("cluster", "stop")).status());
            assertTrue(other.isAlive());
        } finally {
            other.descendants().forEach(ProcessHandle::destroyForcibly);
            other.destroyForcibly();
        }
    }
}
