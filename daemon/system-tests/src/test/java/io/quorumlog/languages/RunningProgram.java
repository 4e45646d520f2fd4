package io.quorumlog.languages;

import static org.awaitility.Awaitility.await;

import io.quorumlog.process.ProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.awaitility.core.ConditionTimeoutException;

/** A program in a process of its own, and what it prints. */
final class RunningProgram implements AutoCloseable {
    private final Process process;
    private final Path output;

    private RunningProgram(final Process process, final Path output) {
        this.process = process;
        this.output = output;
    }

    static RunningProgram start(final Path directory, final String... command) {
        return start(directory, Map.of(), command);
    }

    static RunningProgram start(final Path directory, final Map<String, String> environment, final String... command) {
        try {
            final Path output = Files.createTempFile(directory, "output", "");
            final ProcessBuilder builder = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile());
            builder.environment().putAll(environment);
            final Process process = builder.start();
            process.getOutputStream().close();
            return new RunningProgram(process, output);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether a command is there and ends with status 0. */
    static boolean succeeds(final String... command) {
        try {
            return new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (final IOException notThere) {
            return false;
        } catch (final InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Runs a command, and fails with its output unless its status is 0. */
    static void check(final Path directory, final String... command) {
        try (RunningProgram program = start(directory, command)) {
            final List<String> lines = program.awaitEnd();
            if (program.process.exitValue() != 0) {
                throw new AssertionError(command[0] + " has failed:\n" + String.join("\n", lines));
            }
        }
    }

    /** Sends SIGTERM. */
    void terminate() {
        process.destroy();
    }

    /** Whole lines that it has printed so far. */
    List<String> lines() {
        try {
            final String text = Files.readString(output);
            return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until what it has printed is as it should be, and returns that. */
    List<String> awaitLines(final String what, final Predicate<List<String>> condition) {
        try {
            await().atMost(ProcessCluster.PATIENCE)
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> condition.test(lines()) || !process.isAlive());
        } catch (final ConditionTimeoutException late) {
            // What it has printed tells more.
        }
        final List<String> lines = lines();
        if (!condition.test(lines)) {
            throw new AssertionError("no " + what + " in\n" + String.join("\n", lines));
        }
        return lines;
    }

    /** Waits for its end; what it has printed. */
    List<String> awaitEnd() {
        process.onExit()
                .orTimeout(ProcessCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
        return lines();
    }

    /** The exit status of a program that has ended. */
    int exitStatus() {
        return process.exitValue();
    }

    /** SIGKILL to it and what it has started, and its end awaited. */
    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        process.onExit().join();
    }
}
