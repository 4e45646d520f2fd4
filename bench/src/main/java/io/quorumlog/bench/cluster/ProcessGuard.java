package io.quorumlog.bench.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Ends processes and deletes a directory when this JVM is done with them: at {@link #close}, or when the JVM ends, by
 * Ctrl-C or killed. The guard is a shell that reads the processes' ids from a pipe; each line replaces the one before.
 * It acts when the pipe ends, and the kernel ends the pipe of a process that dies.
 */
public final class ProcessGuard implements AutoCloseable {
    private static final String SCRIPT = """
            trap '' INT TERM HUP
            processes=
            while read -r line; do processes=$line; done
            [ -z "$processes" ] || kill -9 $processes 2>/dev/null
            rm -rf -- "$@"
            """;

    private final Process shell;

    /** @param directory absolute, like the others; deleted in the end */
    public ProcessGuard(final Path directory, final Path... others) {
        final List<String> command = new ArrayList<>(List.of("sh", "-c", SCRIPT, "guard", directory.toString()));
        Stream.of(others).map(Path::toString).forEach(command::add);
        try {
            // The guard gets no stream of ours: a program that waits for the end of our streams would wait for the
            // guard, too.
            shell = new ProcessBuilder(command)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces the set of guarded processes. */
    public void watch(final Collection<ProcessHandle> processes) {
        final String line = processes.stream()
                        .filter(ProcessHandle::isAlive)
                        .map(process -> Long.toString(process.pid()))
                        .collect(Collectors.joining(" "))
                + "\n";
        try {
            shell.getOutputStream().write(line.getBytes(StandardCharsets.US_ASCII));
            shell.getOutputStream().flush();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ends the processes, deletes the directory, and returns when that is done. */
    @Override
    public void close() {
        try {
            shell.getOutputStream().close();
            shell.waitFor();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
