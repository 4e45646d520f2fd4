package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A client as a process of its own, to which a test types lines, and whose lines it awaits. */
public final class ClientProcess implements AutoCloseable {
    private static final int SIGKILL_STATUS = 137;

    private final String name;
    private final Process process;
    private final Path output;
    private final Path errors;
    private final Writer input;

    /** @param output a file that is not there yet */
    public ClientProcess(final String name, final ProcessBuilder builder, final Path output) {
        try {
            this.name = name;
            this.output = output;
            errors = output.resolveSibling(output.getFileName() + ".errors");
            process = builder.redirectOutput(output.toFile())
                    .redirectError(errors.toFile())
                    .start();
            input = process.outputWriter(StandardCharsets.UTF_8);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void type(final String line) {
        try {
            input.write(line + "\n");
            input.flush();
        } catch (final IOException e) {
            throw new UncheckedIOException(this + " has ended", e);
        }
    }

    /** All lines that it has ended so far. */
    public List<String> lines() {
        return lines(output);
    }

    private static List<String> lines(final Path file) {
        try {
            final String text = Files.readString(file);
            return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until it has printed so many lines; the last of them. */
    public String awaitLine(final int number) {
        ProcessCluster.untilTrue("line " + number + " of " + name, () -> {
            final boolean isAlive = process.isAlive();
            final int count = lines().size();
            if (!isAlive && count < number) {
                throw new AssertionError(this + " has ended");
            }
            return count >= number;
        });
        return lines().get(number - 1);
    }

    /** Ends its input, and waits until it has ended well. */
    void end() {
        try {
            input.close();
            process.waitFor(ProcessCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        } catch (final InterruptedException e) {
            throw new IllegalStateException(e);
        }
        assertEquals(0, process.exitValue(), this::toString);
    }

    /** Waits until it has ended by itself with status 1; returns its error output. */
    String awaitFailure() {
        ProcessCluster.untilTrue(name + " to end", () -> !process.isAlive());
        assertEquals(1, process.exitValue(), this::toString);
        return String.join("\n", lines(errors));
    }

    /** Sends SIGKILL, and checks that it had not ended by itself. */
    public void kill() {
        process.toHandle().destroyForcibly();
        assertEquals(SIGKILL_STATUS, process.onExit().join().exitValue(), this::toString);
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    @Override
    public String toString() {
        return name + ", which printed " + lines() + " and the errors " + lines(errors);
    }
}
