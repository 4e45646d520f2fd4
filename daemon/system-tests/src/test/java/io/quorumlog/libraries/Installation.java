package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.process.Version;
import io.quorumlog.processes.FileTree;
import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** A version of the job libraries, with the programs that drive them. They are installed outside the checkout on first use. */
enum Installation {
    CURRENT,

    /** The libraries and drivers of {@link Version#previous}. */
    PREVIOUS;

    private record Key(Installation installation, Language language) {}

    private static final Path ROOT = Version.ROOT.toAbsolutePath().normalize();
    private static final Path RESOURCES = ROOT.resolve("daemon/system-tests/src/test/resources/libraries");
    private static final Path SOURCES = ROOT.resolve("daemon/system-tests/src/test/java/io/quorumlog/libraries");
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final Map<Key, Path> DIRECTORIES = new ConcurrentHashMap<>();

    /** These programs of the checkout run on the previous release's libraries, so they may use no later API. */
    private static final List<Class<?>> PROGRAMS_FOR_PREVIOUS = List.of(OldOutboxSender.class, MachineLoad.class);

    String classPath() {
        return this == CURRENT ? CLASS_PATH : directory(Language.JAVA) + ":" + previousClassPath();
    }

    /** The release's classes and the programs' other dependencies, without any class of the current version. */
    private static String previousClassPath() {
        return Version.previous().apiJar() + ":"
                + Stream.of(CLASS_PATH.split(":", -1))
                        .filter(entry -> entry.matches(".*/(jackson|jspecify|opentelemetry|postgresql)-[^/]*[.]jar"))
                        .collect(Collectors.joining(":"));
    }

    Path directory(final Language language) {
        return DIRECTORIES.computeIfAbsent(new Key(this, language), key -> assertDoesNotThrow(() -> install(language)));
    }

    private Path install(final Language language) throws IOException {
        final Path directory = Files.createTempDirectory("quorumlog-library");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> assertDoesNotThrow(() -> FileTree.delete(directory))));
        if (this == CURRENT) {
            installPackage(language, ROOT.resolve("client"), RESOURCES, directory);
            return directory;
        }
        final Path released = directory.resolve("released");
        final Path programs = released.resolve("programs");
        Version.previous().unpackJobLibraries(released);
        if (language == Language.JAVA) {
            compileAgainstPrevious(programs, directory);
        } else {
            installPackage(language, released, programs, directory);
        }
        return directory;
    }

    private static void compileAgainstPrevious(final Path programs, final Path directory) {
        final List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-cp", previousClassPath(), "-d", directory.toString()));
        arguments.add(programs + "/JavaDriver.java");
        PROGRAMS_FOR_PREVIOUS.forEach(program -> arguments.add(SOURCES + "/" + program.getSimpleName() + ".java"));
        final String[] words = arguments.toArray(String[]::new);
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(System.in, System.out, System.err, words));
    }

    private static void installPackage(
            final Language language, final Path libraries, final Path programs, final Path directory) {
        final Path output = directory.resolve("output");
        final ProcessBuilder builder = new ProcessBuilder(
                        "sh",
                        RESOURCES + "/install.sh",
                        ROOT.toString(),
                        language.name(),
                        libraries.toString(),
                        programs.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        try (NodeProcess process = NodeProcess.start(output, builder)) {
            assertEquals(0, process.awaitExit(), process::output);
        }
    }
}
