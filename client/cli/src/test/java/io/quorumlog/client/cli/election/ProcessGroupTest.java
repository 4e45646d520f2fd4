package io.quorumlog.client.cli.election;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.processes.OsProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ProcessGroupTest {
    private static final long PATIENCE_NS = Duration.ofMinutes(1).toNanos();

    private static void untilTrue(final String what, final BooleanSupplier condition) {
        final long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - startNs < PATIENCE_NS, what);
            ProcessGroup.pause();
        }
    }

    /** Many programs take a second SIGTERM as the order to stop without cleanup. An error of the first kill would cause one. */
    @ParameterizedTest
    @ValueSource(strings = {"dash", "busybox sh", "bash --posix"})
    void everyShellTerminatesTheGroupWithOneSignal(final String shell) throws Exception {
        final List<String> command = new ArrayList<>(List.of(shell.split(" ")));
        assumeTrue(ProcessGroup.isExecutable("setsid") && ProcessGroup.isExecutable(command.getFirst()));
        final Process leader = new ProcessBuilder("setsid", "sh", "-c", "echo; exec sleep 60").start();
        try {
            assertEquals('\n', leader.getInputStream().read());
            command.addAll(List.of("-c", ProcessGroup.TERMINATION, Long.toString(leader.pid())));

            final Process kill = new ProcessBuilder(command).start();

            assertEquals("", new String(kill.getErrorStream().readAllBytes(), UTF_8));
            assertEquals(143, leader.waitFor());
        } finally {
            leader.destroyForcibly();
        }
    }

    /** The command timeout starts a process group of its own. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void childInAnotherGroupEndsWithTheProgram(final boolean isByWatchdog, @TempDir final Path directory)
            throws Exception {
        assumeTrue(ProcessGroup.isExecutable("setsid") && ProcessGroup.isExecutable("timeout"));
        final Path file = directory.resolve("pid");
        final List<String> program =
                List.of("sh", "-c", "timeout 300 sh -c 'echo $$ >\"$FILE\"; exec sleep 300'; exit");
        final long deadlineNs = System.nanoTime() + 3 * PATIENCE_NS;
        try (ProcessGroup group = ProcessGroup.start(program, Map.of("FILE", file.toString()), deadlineNs)) {
            untilTrue("the child starts", () -> file.toFile().length() > 0);
            final OsProcess child =
                    new OsProcess(Long.parseLong(Files.readString(file).strip()));

            if (isByWatchdog) {
                group.killAt(System.nanoTime());
            } else {
                group.terminate();
            }

            untilTrue("the child ends", () -> !child.isRunning());
        }
    }
}
