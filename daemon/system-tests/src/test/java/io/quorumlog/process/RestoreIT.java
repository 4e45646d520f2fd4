package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members and consumers after a restore from a backup. */
@Tag("slow")
final class RestoreIT {
    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    private void append(final int count) {
        try (RespClient client = cluster.client(cluster.awaitLeader())) {
            IntStream.range(0, count).forEach(i -> client.send("APPEND", "entry " + i));
            IntStream.range(0, count).forEach(i -> assertTrue(client.receive() instanceof Long));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-a", "-a --inplace"})
    void followerRestoredByRsyncDoesNotHelpToElectALeaderThatLacksEntries(final String options) {
        final int leader = cluster.startAll();
        final int restored = cluster.follower(leader);
        final int lagging = 6 - leader - restored;
        final String data = cluster.dataDir(restored) + "/";
        final String backup = cluster.directory().resolve("backup") + "/";
        assertEquals(0, cluster.terminate(restored));
        Commands.check("rsync", "-a", data, backup);
        cluster.start(restored);
        cluster.awaitCommit(restored, cluster.append("before"));
        cluster.kill(lagging);
        append(500);
        assertEquals(0, cluster.terminate(restored));
        cluster.kill(leader);

        Commands.check("sh", "-c", "rsync " + options + " --delete \"$0\" \"$1\"", backup, data);
        cluster.node(restored).forgetOutput();
        cluster.withShortElectionTimeout(); // two of three members campaign only after a timeout
        cluster.start(lagging);
        cluster.start(restored);
        untilTrue("a vote", () -> cluster.node(restored).output().contains("vote=refused") || cluster.leader() != 0);
        cluster.start(leader);

        cluster.awaitAllCount();
        assertEquals(501, cluster.awaitEqualLogs().size());
    }

    @Test
    void tailStopsWhenItsPositionBelongsToAnotherHistory() throws IOException {
        cluster.startAll();
        final long common = cluster.append("common");
        IntStream.rangeClosed(1, 3).forEach(id -> cluster.awaitCommit(id, common));
        final List<DirectoryCopy> backups = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> DirectoryCopy.of(cluster.dataDir(id)))
                .toList();
        append(300);
        final Path state = cluster.directory().resolve("state");
        final Path output = cluster.directory().resolve("tail.log");
        final ProcessBuilder tail = Version.TODAY
                .script("client", List.of("--servers", cluster.servers(), "tail", "0", "--state", state.toString()))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
        try (NodeProcess first = NodeProcess.start(output, tail)) {
            final long last = cluster.figure(cluster.awaitLeader(), "last_client_index");
            untilTrue(
                    "the position",
                    () -> Files.exists(state) && Files.readString(state).contains(" " + last + "\n"));
            assertTrue(first.isAlive(), first::output);
        }
        final String position = Files.readString(state);
        cluster.killAll();
        backups.forEach(DirectoryCopy::replace);
        cluster.startAll();

        // First the new log is shorter than the position, and then longer.
        for (final String evidence : List.of("the log ends at entry", "is not the one that was read")) {
            try (NodeProcess resumed = NodeProcess.start(output, tail)) {
                assertEquals(1, resumed.awaitExit(), resumed::output);
                final String error = resumed.outputTail(1);
                assertTrue(error.contains("different history") && error.contains(evidence), error);
            }
            assertEquals(position, Files.readString(state));
            append(500);
        }
    }
}
