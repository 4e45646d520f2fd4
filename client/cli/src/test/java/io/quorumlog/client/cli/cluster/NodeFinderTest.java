package io.quorumlog.client.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.processes.OsProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Waiting shells stand in for the processes that have a node's arguments. */
final class NodeFinderTest {
    private final List<Process> shells = new ArrayList<>();
    private final DataDirectory data;

    NodeFinderTest(@TempDir final Path directory) throws IOException {
        data = new DataDirectory(directory.toRealPath());
        Files.createDirectories(data.node(1));
    }

    @AfterEach
    void endShells() {
        shells.forEach(Process::destroyForcibly);
    }

    private OsProcess start(final String... program) throws IOException {
        final List<String> command = new ArrayList<>(List.of("sh", "-c", "echo; read -r line"));
        command.addAll(List.of(program));
        command.addAll(List.of("--data-dir", data.node(1).toString()));
        final Process shell = new ProcessBuilder(command).start();
        shells.add(shell);
        assertEquals('\n', shell.getInputStream().read());
        return new OsProcess(shell.pid());
    }

    private Map<Integer, OsProcess> find() throws IOException, InterruptedException {
        return new NodeFinder(data).find(List.of(1));
    }

    @Test
    void subshellOfTheScriptIsNoNode() throws Exception {
        start("scripts/node");
        assertEquals(Map.of(), find());

        final OsProcess node = start("java", "-jar", "daemon");
        assertEquals(Map.of(1, node), find());
    }

    @Test
    void scriptThatThePidFileNamesIsAStartingNode() throws Exception {
        final OsProcess script = start("scripts/node");
        Files.writeString(data.pidFile(1), script.pid() + "\n");
        assertEquals(Map.of(1, script), find());
    }
}
