package io.quorumlog.test;

import io.quorumlog.processes.FileTree;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A temporary directory with the node's program, and the data and output of each node. */
final class NodeFiles {
    private static final String PROGRAM = "quorumlog-daemon.jar";

    private final Path directory;

    private NodeFiles(final Path directory) {
        this.directory = directory;
    }

    static NodeFiles make() {
        try (InputStream program = NodeFiles.class.getResourceAsStream(PROGRAM)) {
            if (program == null) {
                throw new FileNotFoundException(
                        PROGRAM + " was not found on the class path next to " + NodeFiles.class);
            }
            final Path directory = Files.createTempDirectory("quorumlog-test");
            Files.copy(program, directory.resolve(PROGRAM));
            return new NodeFiles(directory);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes a file for all nodes; its path. */
    Path write(final String name, final List<String> lines) {
        try {
            return Files.write(directory.resolve(name), lines);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes a certificate for all nodes. */
    NodeCertificate certificate() {
        return NodeCertificate.make(directory);
    }

    /** What a node prints. */
    Path output(final int id) {
        return directory.resolve("node-" + id + ".log");
    }

    /** The command of a node, with the Java of the tests. */
    ProcessBuilder node(final int id, final String members, final Map<String, String> settings) {
        final List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("--sun-misc-unsafe-memory-access=allow");
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx80m", "-Dfile.encoding=UTF-8"));
        command.addAll(List.of("-jar", directory.resolve(PROGRAM).toString()));
        command.addAll(List.of("--node-id", Integer.toString(id), "--cluster", members));
        command.addAll(List.of("--data-dir", directory.resolve("node-" + id).toString()));
        settings.forEach((name, value) -> command.addAll(List.of("--" + name, value)));
        final ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(variable -> variable.startsWith("QUORUMLOG_"));
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"));
        builder.redirectErrorStream(true);
        builder.redirectOutput(ProcessBuilder.Redirect.appendTo(output(id).toFile()));
        return builder;
    }

    /** Deletes all of it. */
    void close() {
        FileTree.delete(directory);
    }
}
