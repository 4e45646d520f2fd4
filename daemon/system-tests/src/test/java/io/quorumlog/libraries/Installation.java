package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.process.Version;
import io.quorumlog.processes.FileTree;
import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.tools.ToolProvider;

/** A version of the programs with a version of the job libraries. They are installed outside the checkout on first use. */
enum Installation {
    CURRENT,
    /** The drivers, examples and libraries of release 0.7. */
    RELEASED,
    /** The drivers and examples of release 0.7, on the current libraries. */
    UPGRADED;

    private record Key(Installation installation, Language language) {}

    private static final Path ROOT = Version.ROOT.toAbsolutePath().normalize();
    private static final Path RESOURCES = ROOT.resolve("daemon/system-tests/src/test/resources/libraries");
    private static final Map<Key, Path> DIRECTORIES = new ConcurrentHashMap<>();

    static Version release() {
        return Version.released("6f96e1b");
    }

    /** The released driver comes first, and so hides the current one of the same name. */
    String classPath() {
        final String current = System.getProperty("java.class.path");
        return switch (this) {
            case CURRENT -> current;
            case RELEASED -> directory(Language.JAVA) + ":" + release().apiJar();
            case UPGRADED -> RELEASED.directory(Language.JAVA) + ":" + current;
        };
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
        release().unpackJobLibraries(released);
        addReleasedExamples(programs);
        if (language == Language.JAVA) {
            compileAgainstRelease(programs, directory);
        } else {
            final Path libraries = this == RELEASED ? released : ROOT.resolve("client");
            installPackage(language, libraries, programs, directory);
        }
        return directory;
    }

    private static void addReleasedExamples(final Path programs) throws IOException {
        release().unpackJobs(programs);
        Files.move(programs.resolve("java/Billing.java"), programs.resolve("Billing.java"));
        Files.move(programs.resolve("python/billing.py"), programs.resolve("billing.py"));
        Files.move(programs.resolve("javascript/billing.mjs"), programs.resolve("billing.mjs"));
    }

    private static void compileAgainstRelease(final Path programs, final Path directory) {
        final String[] arguments = {
            "-proc:none",
            "-cp",
            release().apiJar().toString(),
            "-d",
            directory.toString(),
            programs + "/JavaDriver.java",
            programs + "/Billing.java"
        };
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(System.in, System.out, System.err, arguments));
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
