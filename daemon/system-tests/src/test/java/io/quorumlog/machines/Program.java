package io.quorumlog.machines;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.process.Version;
import io.quorumlog.processes.OsProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A JVM that runs a class of this package. Its lines reach the test as it prints them, and none is lost by a kill. */
final class Program implements AutoCloseable {
    private final Process process;
    private final Path errors;
    private final CompletableFuture<Void> reading;

    /** @param errors a new file for its standard error */
    Program(ProcessBuilder builder, Path errors, Consumer<String> lines) {
        this.errors = errors;
        try {
            process = builder.redirectError(errors.toFile()).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        reading = CompletableFuture.runAsync(
                () -> process.inputReader(UTF_8).lines().forEach(lines), task -> new Thread(task).start());
    }

    static ProcessBuilder builder(Class<?> main, int heapMib, String... arguments) {
        ProcessBuilder builder = Version.TODAY.program(Path.of("target/test-classes"), main, arguments);
        builder.command().replaceAll(word -> word.startsWith("-Xmx") ? "-Xmx" + heapMib + "m" : word);
        builder.command().add(1, Version.QUICK_COMPILER);
        return builder;
    }

    void type(String line) {
        try {
            process.getOutputStream().write((line + "\n").getBytes(UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new AssertionError("a program has ended: " + errors(), e);
        }
    }

    void signal(String name) {
        try {
            assertTrue(new OsProcess(process.pid()).signal(name), this::errors);
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    boolean hasEnded() {
        return reading.isDone();
    }

    void assertRunning() {
        if (hasEnded()) {
            reading.join();
            throw new AssertionError("a program has ended: " + errors());
        }
    }

    String errors() {
        try {
            return Files.readString(errors);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends SIGKILL, and waits for the last lines. {@link Process#destroyForcibly} would discard them. */
    @Override
    public void close() {
        process.toHandle().destroyForcibly();
        reading.join();
    }
}
