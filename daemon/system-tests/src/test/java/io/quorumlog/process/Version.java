package io.quorumlog.process;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.processes.FileTree;
import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URL;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * A version of quorumlog whose programs tests start: today's, or the previous release as {@code scripts/old-version} has made it,
 * with its own scripts and the libraries that it was released with. {@link ProcessCluster#giveVersion} makes a node run it.
 */
public final class Version {
    /** The repository. */
    public static final Path ROOT = Path.of(System.getProperty("quorumlog.root", "../.."));

    /** What the build has just made. */
    public static final Version TODAY = new Version("today", ROOT, todaysLibrary());

    /** For JAVA_OPTS: a short-lived node does not repay the work of the optimizing compiler. */
    public static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";

    /** Where the build puts the libraries of the previous release, and this class its programs. */
    private static final Path UNPACKED = ROOT.resolve("daemon/system-tests/target/old");

    private final String name;
    private final Path root;
    private final Path library;

    private Version(final String name, final Path root, final Path library) {
        this.name = name;
        this.root = root;
        this.library = library;
    }

    private static Path todaysLibrary() {
        final URL location =
                QuorumLogClient.class.getProtectionDomain().getCodeSource().getLocation();
        return Path.of(URI.create(location.toString()));
    }

    /**
     * Copies today's scripts and the jars that they start into a directory, which then is like a clone that was built. The
     * daemon's jar and class archive are links, because Java rejects the archive for a copy of the jar. Do not write to them.
     */
    public static void copyToday(final Path clone) throws IOException {
        for (final String part : List.of("scripts", "daemon/target", "client/cli/target")) {
            Files.createDirectories(clone.resolve(part));
        }
        try (Stream<Path> scripts = Files.list(ROOT.resolve("scripts"))) {
            for (final Path script : scripts.filter(Files::isRegularFile).toList()) {
                Files.copy(script, clone.resolve("scripts").resolve(script.getFileName()));
            }
        }
        final String client = "client/cli/target/quorumlog-client.jar";
        Files.copy(ROOT.resolve(client), clone.resolve(client));
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(ROOT.resolve("daemon/target"), "quorumlog-daemon{.jar,-java*.jsa}")) {
            for (final Path file : files) {
                Files.createSymbolicLink(clone.resolve("daemon/target").resolve(file.getFileName()), file.toRealPath());
            }
        }
    }

    /** The previous release. */
    public static Version previous() {
        final String commit = StoredRelease.V0_11.commit;
        try {
            final Path home = UNPACKED.resolve(commit);
            if (!Files.isDirectory(home.resolve("lib"))) {
                throw new IllegalStateException(
                        home.resolve("lib") + " is missing; mvn process-test-resources makes it");
            }
            final Path root = unpackOnce(StoredData.file(commit, "program.zip"), home);
            if (Boolean.getBoolean("quorumlog.test.archives")) {
                archiveClassesOnce(root);
            }
            try (Stream<Path> files = Files.walk(root)) {
                final Path library = files.filter(file -> file.endsWith("quorumlog-client.jar"))
                        .findFirst()
                        .orElseThrow();
                return new Version(commit, root, library);
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes the class-data archive that the release's own build would have left for its {@code scripts/node}. */
    private static synchronized void archiveClassesOnce(final Path root) throws IOException {
        final Path jar = root.resolve("daemon/target/quorumlog-daemon.jar");
        final Path archive =
                jar.resolveSibling("quorumlog-daemon-java" + Runtime.version().feature() + ".jsa");
        try (FileChannel lock =
                FileChannel.open(root.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            if (!Files.exists(archive)) {
                final Process tool = new ProcessBuilder(
                                System.getProperty("java.home") + "/bin/java",
                                ROOT.resolve("daemon/src/build/ArchiveClasses.java")
                                        .toString(),
                                root.resolve("scripts/node").toString(),
                                jar.toString(),
                                archive.toString())
                        .redirectErrorStream(true)
                        .start();
                tool.getInputStream().transferTo(System.out);
            }
        }
    }

    /** Another test's process may do the same at the same time, or run from what is there: so it appears as a whole. */
    private static Path unpackOnce(final Path archive, final Path home) throws IOException {
        final CRC32 sum = new CRC32();
        sum.update(Files.readAllBytes(archive));
        final Path root = home.resolve("program-" + Long.toHexString(sum.getValue()));
        if (!Files.exists(root)) {
            final Path unfinished = Files.createTempDirectory(home, "unfinished");
            StoredData.unpack(archive, unfinished);
            try (Stream<Path> scripts = Files.list(unfinished.resolve("scripts"))) {
                scripts.forEach(script -> script.toFile().setExecutable(true)); // an archive doesn't say
            }
            try {
                Files.move(unfinished, root, StandardCopyOption.ATOMIC_MOVE);
            } catch (final FileSystemException e) {
                FileTree.delete(unfinished);
                if (!Files.exists(root)) {
                    throw e;
                }
            }
        }
        return root;
    }

    /** Unpacks the release's job libraries for Python and JavaScript, and the programs of their tests, into a directory. */
    public void unpackJobLibraries(final Path directory) throws IOException {
        StoredData.unpack(StoredData.file(name, "libraries.zip"), directory);
    }

    /** The classes of all Java libraries of the release. */
    public Path apiJar() {
        return StoredData.file(name, "api.jar");
    }

    /** One of its scripts, such as {@code node} or {@code client}, to be started with the Java of the tests. */
    public ProcessBuilder script(final String script, final List<String> arguments) {
        final List<String> command = new ArrayList<>();
        command.add(root.resolve("scripts").resolve(script).toString());
        command.addAll(arguments);
        final ProcessBuilder builder = new ProcessBuilder(command);
        setJava(builder.environment());
        builder.environment().keySet().removeIf(variable -> variable.startsWith("QUORUMLOG_"));
        return builder;
    }

    /**
     * A node by {@code scripts/node}, of which more can be said before it starts.
     *
     * @param output takes what it prints, and need not exist
     */
    ProcessBuilder node(final Path output, final List<String> arguments) {
        final ProcessBuilder builder = script("node", arguments);
        if (this == TODAY) {
            builder.environment().put("QUORUMLOG_WARM_UP", "off");
        }
        builder.redirectErrorStream(true);
        builder.redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
        builder.redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
        return builder;
    }

    /** Starts a node with these flags. */
    public NodeProcess startNode(final Path output, final String... arguments) {
        return NodeProcess.start(output, node(output, List.of(arguments)));
    }

    /**
     * Makes the scripts use the Java of the tests, or the one in the system property {@code quorumlog.test.java.home}.
     */
    public static void setJava(final Map<String, String> environment) {
        environment.put("JAVA_HOME", System.getProperty("quorumlog.test.java.home", System.getProperty("java.home")));
        environment.remove("JAVA_TOOL_OPTIONS");
        environment.remove("JDK_JAVA_OPTIONS");
    }

    /** The jar or directory of its Java library, to be put on a class path. */
    public Path library() {
        return library;
    }

    /** A program that uses its Java library, to be started in a JVM of its own. */
    public ProcessBuilder program(final Path classes, final Class<?> main, final String... arguments) {
        final List<String> command = new ArrayList<>();
        command.add(System.getProperty("quorumlog.test.java.home", System.getProperty("java.home")) + "/bin/java");
        command.addAll(List.of("-Xmx256m", "-cp", library + ":" + classes, main.getName()));
        command.addAll(List.of(arguments));
        final ProcessBuilder builder = new ProcessBuilder(command);
        setJava(builder.environment());
        return builder;
    }

    @Override
    public String toString() {
        return name;
    }
}
