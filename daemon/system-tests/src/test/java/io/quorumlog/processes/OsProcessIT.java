package io.quorumlog.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.process.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The answers of ps and lsof, on which macOS relies, must equal those of {@code /proc}. */
@Tag("slow")
final class OsProcessIT {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void findsAndInspectsAProcess(final boolean usesProc, @TempDir final Path directory) throws Exception {
        assumeTrue(!usesProc || Files.exists(Path.of("/proc/self")), "there is no /proc");
        assumeTrue(
                usesProc
                        || new ProcessBuilder("sh", "-c", "command -v ps && command -v lsof")
                                        .start()
                                        .waitFor()
                                == 0,
                "ps or lsof is not installed");
        final String data = directory.resolve("my data").toString();
        final Path open = directory.resolve("open file");
        final Process child = new ProcessBuilder(
                        "sh", "-c", "echo ready; read line", "x".repeat(5000), "--data-dir", data)
                .redirectOutput(open.toFile())
                .start();
        try {
            ProcessCluster.untilTrue("the shell to start", () -> Files.size(open) > 0);
            final OsProcess process = new OsProcess(child.pid(), usesProc);
            assertEquals(List.of(process), OsProcess.withText(data, usesProc));
            assertTrue(process.hasArguments("--data-dir", data));
            assertFalse(process.hasArguments("--data-dir", directory.toString()));
            assertTrue(process.hasOpen(open));
            assertFalse(process.hasOpen(Files.createFile(directory.resolve("closed"))));
            assertFalse(process.isPaused());

            assertTrue(process.signal("STOP"));
            ProcessCluster.untilTrue("the pause", process::isPaused);
            assertTrue(process.isRunning());

            child.destroyForcibly().waitFor();
            assertFalse(process.isRunning());
            assertEquals(List.of(), OsProcess.withText(data, usesProc));
        } finally {
            child.destroyForcibly();
        }
    }
}
