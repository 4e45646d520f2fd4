package io.quorumlog.bench;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Runs the programs of other systems. */
@NullMarked
final class ComparedProgram {
    static final String HEAP = "-Xmx1g";

    private static final int VERSION_BYTES = 200;

    private ComparedProgram() {}

    /** Returns a JVM with this one's class path, which writes its temporary files to its working directory. */
    static ProcessBuilder java(final Path directory, final String... arguments) {
        final List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                HEAP,
                // A killed JVM would leave these files behind.
                "-XX:-UsePerfData",
                "-Djava.io.tmpdir=" + directory,
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).directory(directory.toFile());
    }

    /** Returns the start of what a program prints for {@code --version}, or fails with the advice. */
    static String version(final String program, final String advice) throws IOException {
        try (InputStream output =
                new ProcessBuilder(program, "--version").start().getInputStream()) {
            return new String(output.readNBytes(VERSION_BYTES), StandardCharsets.UTF_8).strip();
        } catch (final IOException e) {
            throw new IOException(program + " was not found or cannot be run; " + advice, e);
        }
    }
}
