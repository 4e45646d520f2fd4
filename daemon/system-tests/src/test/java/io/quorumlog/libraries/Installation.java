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
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * A version of the programs with a version of the job libraries. They are installed outside the checkout on first use.
 *
 * @param release that of the drivers and examples, or empty for the current ones
 */
record Installation(Optional<Release> release, boolean hasCurrentLibraries) {
    static final Installation CURRENT = new Installation(Optional.empty(), true);

    private record Key(Installation installation, Language language) {}

    private static final Path ROOT = Version.ROOT.toAbsolutePath().normalize();
    private static final Path RESOURCES = ROOT.resolve("daemon/system-tests/src/test/resources/libraries");
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final Map<Key, Path> DIRECTORIES = new ConcurrentHashMap<>();

    /** The drivers, examples and libraries of a release. */
    static Installation released(final Release release) {
        return new Installation(Optional.of(release), false);
    }

    /** The drivers and examples of a release, on the current libraries. */
    static Installation upgraded(final Release release) {
        return new Installation(Optional.of(release), true);
    }

    /** The released driver comes first, and so hides the current one of the same name. */
    String classPath() {
        if (release.isEmpty()) {
            return CLASS_PATH;
        }
        final Path programs = released(release.get()).directory(Language.JAVA);
        return programs + ":" + (hasCurrentLibraries ? CLASS_PATH : releasedClassPath());
    }

    /** The release's classes and the programs' other dependencies, without any class of the current version. */
    private String releasedClassPath() {
        return version().apiJar() + ":"
                + Stream.of(CLASS_PATH.split(":", -1))
                        .filter(entry -> entry.matches(".*/(jackson|opentelemetry|postgresql)-[^/]*[.]jar"))
                        .collect(Collectors.joining(":"));
    }

    private Version version() {
        return release.orElseThrow().version();
    }

    @Override
    public String toString() {
        return release.map(name -> name + (hasCurrentLibraries ? "-upgraded" : "-released"))
                .orElse("current");
    }

    /** The directory of a program that has several files. A release's examples are among these. */
    Path application(final Language language, final String name) {
        final Path programs =
                release.isEmpty() ? RESOURCES : directory(language).resolve("released/programs");
        return programs.resolve(name);
    }

    Path directory(final Language language) {
        return DIRECTORIES.computeIfAbsent(new Key(this, language), key -> assertDoesNotThrow(() -> install(language)));
    }

    private Path install(final Language language) throws IOException {
        final Path directory = Files.createTempDirectory("quorumlog-library");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> assertDoesNotThrow(() -> FileTree.delete(directory))));
        if (release.isEmpty()) {
            installPackage(language, ROOT.resolve("client"), RESOURCES, directory);
            return directory;
        }
        final Path released = directory.resolve("released");
        final Path programs = released.resolve("programs");
        version().unpackJobLibraries(released);
        addReleasedExamples(programs);
        if (language == Language.JAVA) {
            compileAgainstRelease(programs, directory);
        } else {
            final Path libraries = hasCurrentLibraries ? ROOT.resolve("client") : released;
            installPackage(language, libraries, programs, directory);
        }
        return directory;
    }

    private void addReleasedExamples(final Path programs) throws IOException {
        version().unpackJobs(programs);
        Files.move(programs.resolve("java/Billing.java"), programs.resolve("Billing.java"));
        Files.move(programs.resolve("python/billing.py"), programs.resolve("billing.py"));
        Files.move(programs.resolve("javascript/billing.mjs"), programs.resolve("billing.mjs"));
    }

    private void compileAgainstRelease(final Path programs, final Path directory) throws IOException {
        final List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-cp", releasedClassPath(), "-d", directory.toString()));
        arguments.add(programs + "/JavaDriver.java");
        arguments.add(programs + "/Billing.java");
        if (release.orElseThrow() != Release.V0_7) {
            try (Stream<Path> sources = Files.list(programs.resolve("java-mailer/src/main/java/example"))) {
                sources.map(Path::toString).forEach(arguments::add);
            }
            arguments.add(ROOT + "/daemon/system-tests/src/test/java/io/quorumlog/libraries/ReleasedOutboxSender.java");
        }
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
