package io.quorumlog.bench.cluster;

import io.quorumlog.processes.NodeProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullUnmarked;

/**
 * The numbered processes of a cluster, with a new directory for their data and output. {@link ProcessGuard} ends them
 * and deletes the directory. One thread.
 */
@NullUnmarked
public final class ProcessGroup implements AutoCloseable {
    private static final int PATIENCE_S = 60;
    private static final int PAUSE_MS = 20;
    private static final int LOG_LINES = 20;

    private final Path directory;
    private final ProcessGuard guard;
    private final Map<Integer, NodeProcess> processes = new TreeMap<>();

    /** The other directories need not exist yet, and are deleted with the group's own. */
    public ProcessGroup(final String directoryPrefix, final Path... otherDirectories) throws IOException {
        directory = LocalCluster.newDirectory(directoryPrefix);
        guard = new ProcessGuard(directory, otherDirectories);
    }

    public Path directory() {
        return directory;
    }

    /** Starts a process in place of an earlier one with that id, which must have ended. Does not wait. */
    public void start(final int id, final ProcessBuilder builder) {
        final Path output = directory.resolve("node-" + id + ".log");
        builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                .redirectInput(new File("/dev/null"));
        processes.put(id, NodeProcess.start(output, builder));
        guard.watch(processes.values().stream().map(NodeProcess::handle).toList());
    }

    public NodeProcess get(final int id) {
        return processes.get(id);
    }

    /** Waits for a condition. Fails if a process has ended, or after {@value #PATIENCE_S} s. */
    public void await(final String what, final BooleanSupplier condition) {
        final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_S);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IllegalStateException(what + ": not within " + PATIENCE_S + " s\n" + logTails());
            }
            processes.forEach((id, process) -> {
                if (!process.isAlive()) {
                    throw new IllegalStateException("node " + id + " has ended\n" + logTails());
                }
            });
            try {
                Thread.sleep(PAUSE_MS);
            } catch (final InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(what + ": interrupted", e);
            }
        }
    }

    private String logTails() {
        final StringBuilder tails = new StringBuilder();
        processes.forEach((id, node) ->
                tails.append("---- last output of node " + id + "\n" + node.outputTail(LOG_LINES) + "\n"));
        return tails.toString();
    }

    @Override
    public void close() {
        guard.close();
    }
}
