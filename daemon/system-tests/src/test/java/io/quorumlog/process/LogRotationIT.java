package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What programs that rotate logs do to a node, and its terminal's end, which sends one of the same signals. */
@Tag("slow")
final class LogRotationIT {
    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    @Test
    void nodeGoesOnAndWritesToTheBeginningOfACutLog() throws IOException {
        assumeTrue(Commands.run("setsid", "--version") == 0, "there is no setsid");
        final NodeProcess node = cluster.startUnder(List.of("setsid"), 1); // without a terminal, as a service
        cluster.awaitLeader();

        // Another thread writes the lines, so the last one of the start may still be on its way.
        ProcessCluster.untilTrue("the start to be logged", () -> node.output().matches("(?s).* blank=no .*\n"));
        Files.write(log(), new byte[0]); // logrotate's copytruncate
        node.signal("HUP");
        node.signal("USR1");
        cluster.append("still there");

        assertEquals(0, node.terminate(), node::output);
        assertTrue(node.output().matches("\\S+Z INFO stop node=1 role=leader\n.*\n"), node::output);
    }

    @Test
    void nodeStopsWithTheTerminalWhereItWasStarted() throws IOException {
        assumeTrue(Commands.run("script", "--version") == 0, "there is no program named script");
        assumeTrue(Commands.run("env", "--default-signal=HUP", "true") == 0, "env can't reset signals");
        // Whoever runs the build may ignore the signal, as nohup does, and a node would inherit that.
        final String command = "env --default-signal=HUP "
                + String.join(" ", cluster.builder(1).command());
        final ProcessBuilder inTerminal =
                new ProcessBuilder("script", "-qc", "exec " + command + " 2>>" + log(), "/dev/null");
        Version.setJava(inTerminal.environment());
        final NodeProcess terminal = cluster.adopt(1, NodeProcess.start(log(), inTerminal));
        cluster.awaitLeader();
        final ProcessHandle node = ProcessHandle.of(terminal.pid())
                .orElseThrow()
                .descendants()
                .findFirst()
                .orElseThrow();

        Commands.check("kill", "-s", "KILL", Long.toString(terminal.pid()));

        ProcessCluster.untilTrue("the node to end", () -> !node.isAlive());
        assertTrue(terminal.output().contains(" INFO stopped node=1 "), terminal::output);
    }

    private Path log() {
        return cluster.directory().resolve("node-1.log");
    }
}
