package io.quorumlog.processes;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A node as a process of its own, whose output goes to a file. */
public final class NodeProcess implements AutoCloseable {
    private static final long END_TIMEOUT_S = 60;

    private final Process process;
    private final Path output;
    private volatile long linesBeforeMark;

    private NodeProcess(final Process process, final Path output) {
        this.process = process;
        this.output = output;
    }

    /** Starts a node; {@code output} is the file to which {@code builder} sends what it prints, and need not exist. */
    public static NodeProcess start(final Path output, final ProcessBuilder builder) {
        try {
            return new NodeProcess(builder.start(), output);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Starts a node that is no child of this process, and that survives Ctrl-C and a closed terminal. A shell starts it,
     * because Java can neither make a child ignore signals nor give it arbitrary bytes. A background job ignores Ctrl-C,
     * and every step is an exec, so $! is the node. The texts are shell syntax, with one byte per character.
     *
     * @param setup commands that set the environment
     * @param output the file to which the node's output is appended
     */
    public static OsProcess startDetached(final String setup, final String command, final String output)
            throws IOException, InterruptedException {
        final Process shell = new ProcessBuilder("sh")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (OutputStream script = shell.getOutputStream()) {
            script.write((setup + "(exec nohup " + command + ") </dev/null >>" + output + " 2>&1 &\necho $!\n")
                    .getBytes(StandardCharsets.ISO_8859_1));
        }
        final String pid = new String(shell.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1).strip();
        final int status = shell.waitFor();
        if (!pid.matches("[0-9]+")) {
            throw new IOException("sh exited with status " + status);
        }
        return new OsProcess(Long.parseLong(pid));
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    public long pid() {
        return process.pid();
    }

    /** How much memory it holds, as Linux counts it. */
    public long residentKib() {
        try {
            return Files.readAllLines(Path.of("/proc/" + pid() + "/status")).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
                    .findFirst()
                    .orElseThrow();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** SIGKILL, and its end awaited. */
    public void kill() {
        destroy();
        awaitExit();
    }

    /** Under a tracer the node is a child, which would outlive the tracer's death. */
    private void destroy() {
        final List<ProcessHandle> traced = process.descendants().toList();
        traced.forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        traced.forEach(node -> node.onExit().join());
    }

    /** SIGTERM, and its end awaited; the exit status. */
    public int terminate() {
        signal("TERM");
        return awaitExit();
    }

    /**
     * SIGSTOP; returns when none of the process's threads runs any more. Until it is scheduled, a thread does not notice the
     * signal, and may take a step meanwhile.
     */
    public void pause() {
        signal("STOP");
        final long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(END_TIMEOUT_S);
        while (!isStopped()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("still running after " + END_TIMEOUT_S + " s, though paused");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    private boolean isStopped() {
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + pid() + "/task"))) {
            for (final Path thread : threads) {
                final String status = Files.readString(thread.resolve("stat"));
                // Stopped, traced and stopped, or within a call that ends first: it comes back no further than that.
                if ("TtD".indexOf(status.charAt(status.lastIndexOf(')') + 2)) < 0) {
                    return false;
                }
            }
            return true;
        } catch (final NoSuchFileException threadHasJustEnded) {
            return false;
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends a signal by its name. */
    public void signal(final String name) {
        try {
            new OsProcess(pid()).signal(name);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        } catch (final InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Waits for the end, which must come by itself; the exit status. */
    public int awaitExit() {
        try {
            if (!process.waitFor(END_TIMEOUT_S, TimeUnit.SECONDS)) {
                throw new AssertionError("still running after " + END_TIMEOUT_S + " s; output:\n" + outputTail(50));
            }
            return process.exitValue();
        } catch (final InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** All it has printed. */
    public String output() {
        try {
            return Files.exists(output) ? new String(Files.readAllBytes(output), StandardCharsets.UTF_8) : "";
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Forgets all it has printed; for one that has ended. */
    public void forgetOutput() {
        output.toFile().delete();
        linesBeforeMark = 0;
    }

    /** Makes {@link #endLines} ignore the lines printed so far. */
    public void markOutput() {
        linesBeforeMark = output().lines().count();
    }

    /** The lines it has printed that are no log of its work: those that say why it ended. */
    public List<String> endLines() {
        return output().lines()
                .skip(linesBeforeMark)
                .filter(line -> !line.contains(" INFO "))
                .toList();
    }

    /** The last lines it has printed. */
    public String outputTail(final int lines) {
        final List<String> all = output().lines().toList();
        return String.join("\n", all.subList(Math.max(0, all.size() - lines), all.size()));
    }

    /** Ends it in any case, a paused one too. */
    @Override
    public void close() {
        destroy();
        try {
            process.waitFor();
        } catch (final InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
