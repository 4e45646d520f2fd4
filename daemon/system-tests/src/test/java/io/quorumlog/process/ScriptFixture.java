package io.quorumlog.process;

import io.quorumlog.processes.FileTree;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scripts in a copy of the built clone, at a place whose name holds whatever a name may hold. */
abstract class ScriptFixture {
    private static final long TIMEOUT_S = 200;

    @TempDir
    Path directory;

    Path clone;
    Path elsewhere;
    final Map<String, String> environment = new HashMap<>();

    record Outcome(int status, String output) {}

    @BeforeEach
    void copyClone() throws IOException {
        clone = directory.resolve("a b'\u00fc$x");
        elsewhere = Files.createDirectories(directory.resolve("elsewhere"));
        Version.copyToday(clone);
        environment.put("JAVA_OPTS", Version.QUICK_COMPILER);
        environment.put("CLIENT_PORT", Integer.toString(FreePorts.nextRun(3)));
        environment.put("PEER_PORT", Integer.toString(FreePorts.nextRun(3)));
    }

    @AfterEach
    void killNodes() throws IOException {
        // Not by scripts/cluster, which would start a JVM for each. Tests overwrite the pid files.
        final String argument = "\0--data-dir\0" + directory.toRealPath() + "/";
        final List<ProcessHandle> nodes = ProcessHandle.allProcesses()
                .filter(process -> commandLine(process.pid()).contains(argument))
                .toList();
        nodes.forEach(ProcessHandle::destroyForcibly);
        ProcessCluster.untilTrue("the nodes to end", () -> nodes.stream().allMatch(ScriptFixture::hasEnded));
        // JUnit warns about each link that leads out of its directory.
        FileTree.delete(clone.resolve("daemon"));
    }

    private static String commandLine(final long pid) {
        try {
            return new String(Files.readAllBytes(Path.of("/proc/" + pid + "/cmdline")), StandardCharsets.UTF_8);
        } catch (final IOException ended) {
            return "";
        }
    }

    /** A process that has ended keeps one thread until it is waited for. */
    private static boolean hasEnded(final ProcessHandle process) {
        final String[] threads =
                Path.of("/proc/" + process.pid() + "/task").toFile().list();
        return threads == null || threads.length <= 1;
    }

    /** Replaces the links to the build's files with a copy of the jar, and no class archive. */
    void copyDaemonJar() throws IOException {
        final String jar = "daemon/target/quorumlog-daemon.jar";
        for (final Path link : list(clone.resolve("daemon/target"))) {
            Files.delete(link);
        }
        Files.copy(Version.ROOT.resolve(jar), clone.resolve(jar));
    }

    List<String> states() {
        return run(List.of("cluster", "status"))
                .output()
                .lines()
                .map(line -> line.split(" ")[1])
                .toList();
    }

    String field(final int id, final String name) {
        for (final String word : run(List.of("cluster", "status"))
                .output()
                .lines()
                .toList()
                .get(id - 1)
                .split(" ")) {
            if (word.startsWith(name + "=")) {
                return word.substring(name.length() + 1);
            }
        }
        throw new AssertionError(name);
    }

    Outcome run(final List<String> command) {
        return runBy(List.of(), command);
    }

    Outcome runBy(final List<String> shell, final List<String> command) {
        final List<String> words = new ArrayList<>(shell);
        words.add(clone.resolve("scripts").resolve(command.get(0)).toString());
        words.addAll(command.subList(1, command.size()));
        return execute(words);
    }

    Outcome execute(final List<String> words) {
        try {
            final Path output = Files.createTempFile(directory, "command", ".out");
            final ProcessBuilder builder = new ProcessBuilder(words)
                    .directory(elsewhere.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .redirectInput(Path.of("/dev/null").toFile());
            Version.setJava(builder.environment());
            builder.environment().put("QUORUMLOG_WARM_UP", "off");
            environment.forEach((name, value) -> {
                builder.environment().remove(name);
                if (value != null) {
                    builder.environment().put(name, value);
                }
            });
            final Process process = builder.start();
            if (!process.waitFor(TIMEOUT_S, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new AssertionError(words + " does not end: " + Files.readString(output));
            }
            final String text = new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
            Files.delete(output);
            return new Outcome(process.exitValue(), text);
        } catch (final IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    static boolean isInstalled(final String command) {
        return Stream.of(System.getenv("PATH").split(":")).anyMatch(part -> Files.isExecutable(Path.of(part, command)));
    }

    static void directory(final Path path) {
        try {
            Files.createDirectories(path);
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }

    static void delete(final Path path) {
        try {
            Files.delete(path);
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }

    static List<Path> list(final Path path) {
        try (Stream<Path> paths = Files.list(path)) {
            return paths.toList();
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }
}
