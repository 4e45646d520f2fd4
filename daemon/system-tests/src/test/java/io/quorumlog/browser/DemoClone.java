package io.quorumlog.browser;

import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.Version;
import io.quorumlog.processes.FileTree;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A clone whose {@code scripts/cluster} has started a cluster, and whose {@code scripts/client web} shows it. */
final class DemoClone implements AutoCloseable {
    private static final Pattern ADDRESS = Pattern.compile("http://\\S+");

    private final Path directory;
    private final int members;
    private final int clientPort;
    private final int peerPort;
    private final int consolePort = FreePorts.next();
    private Process console;
    private String address;

    private DemoClone(final Path directory, final int members) {
        this.directory = directory;
        this.members = members;
        clientPort = FreePorts.nextRun(members);
        peerPort = FreePorts.nextRun(members);
    }

    static DemoClone start(final int members) throws IOException {
        final Path parent = Files.createDirectories(Path.of("target/process-tests"));
        final DemoClone clone =
                new DemoClone(Files.createTempDirectory(parent, "clone").toRealPath(), members);
        try {
            Version.copyToday(clone.directory);
            clone.cluster("start", Integer.toString(members));
            clone.startConsole();
            return clone;
        } catch (final IOException | RuntimeException | Error e) {
            clone.close();
            throw e;
        }
    }

    /** Runs {@code scripts/cluster}, as a person does. */
    void cluster(final String... arguments) throws IOException {
        final List<String> command =
                new ArrayList<>(List.of(directory.resolve("scripts/cluster").toString()));
        command.addAll(List.of(arguments));
        final Path output = directory.resolve("cluster.out");
        final Process process = start(command, output);
        try {
            if (!process.waitFor(ProcessCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS) || process.exitValue() != 0) {
                throw new AssertionError(command + ": " + Files.readString(output));
            }
        } catch (final InterruptedException e) {
            throw new IllegalStateException(e);
        } finally {
            process.destroyForcibly();
        }
    }

    private Process start(final List<String> command, final Path output) throws IOException {
        final ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .redirectInput(Path.of("/dev/null").toFile());
        Version.setJava(builder.environment());
        builder.environment().put("JAVA_OPTS", Version.QUICK_COMPILER);
        // The browser competes with the nodes for the processor, and an unplanned election would change the page.
        builder.environment().put("QUORUMLOG_ELECTION_TIMEOUT_MS", "3000");
        builder.environment().put("QUORUMLOG_WARM_UP", "off");
        builder.environment().put("CLIENT_PORT", Integer.toString(clientPort));
        builder.environment().put("PEER_PORT", Integer.toString(peerPort));
        return builder.start();
    }

    /** Starts the console, at the same port each time. */
    void startConsole() throws IOException {
        final Path output = directory.resolve("console.out");
        final Path script = directory.resolve("scripts/client");
        console = start(
                List.of(script.toString(), "--servers", servers(), "web", "--port", Integer.toString(consolePort)),
                output);
        ProcessCluster.untilTrue("the console's address", () -> {
            if (!console.isAlive()) {
                throw new AssertionError(read(output));
            }
            final Matcher found = ADDRESS.matcher(read(output));
            address = found.find() ? found.group() : null;
            return address != null;
        });
    }

    private static String read(final Path file) {
        try {
            return Files.readString(file);
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Kills a node while the paused console waits for its reply, to a read or to a change. */
    void killDuringRequest(final int member) throws IOException {
        final Path pid = directory.resolve("data/node-" + member + "/pid");
        final ProcessHandle node =
                ProcessHandle.of(Long.parseLong(read(pid).strip())).orElseThrow();
        signal(node.pid(), "kill -STOP $0");
        try {
            stepConsole();
        } finally {
            node.destroyForcibly();
            node.onExit().join();
        }
    }

    void pauseConsole() throws IOException {
        signal(console.pid(), "kill -STOP $0");
    }

    /** Lets the paused console run for a moment. The timer starts first, because starting a process can take long. */
    void stepConsole() throws IOException {
        signal(console.pid(), "sleep 0.01 & kill -CONT $0; wait; kill -STOP $0");
    }

    void resumeConsole() throws IOException {
        signal(console.pid(), "kill -CONT $0");
    }

    private static void signal(final long pid, final String script) throws IOException {
        final Process shell = new ProcessBuilder("sh", "-c", script, Long.toString(pid)).start();
        if (shell.onExit().join().exitValue() != 0) {
            throw new AssertionError(script + " has failed");
        }
    }

    void killConsole() {
        console.destroyForcibly().onExit().join();
    }

    /** What the console says that a person should open. */
    String address() {
        return address;
    }

    String servers() {
        return IntStream.range(0, members)
                .mapToObj(i -> "127.0.0.1:" + (clientPort + i))
                .collect(Collectors.joining(","));
    }

    @Override
    public void close() throws IOException {
        if (console != null) {
            killConsole();
        }
        if (Files.exists(directory.resolve("data/cluster"))) {
            for (int id = 1; id <= members; id++) {
                final Path pid = directory.resolve("data/node-" + id + "/pid");
                if (Files.exists(pid)) {
                    ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
                            .ifPresent(node -> {
                                node.destroyForcibly();
                                node.onExit().join();
                            });
                }
            }
        }
        FileTree.delete(directory);
    }
}
