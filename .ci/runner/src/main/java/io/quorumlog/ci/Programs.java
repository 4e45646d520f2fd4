package io.quorumlog.ci;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Runs short programs for their output. */
final class Programs {
    private Programs() {}

    /** Returns the program's standard output, and fails unless it succeeds. */
    static List<String> lines(final Path directory, final List<String> command)
            throws IOException, InterruptedException {
        final Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            final List<String> lines = output.lines().toList();
            if (process.waitFor() != 0) {
                throw new IOException(command.get(0) + " exited with " + process.exitValue() + " in " + directory);
            }
            return lines;
        }
    }
}
