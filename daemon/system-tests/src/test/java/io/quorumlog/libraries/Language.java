package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.process.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The language of a job library, and how its programs start. */
enum Language {
    JAVA,
    PYTHON,
    JAVASCRIPT;

    private static final Path TOOLS = Version.ROOT.toAbsolutePath().normalize().resolve("target/libraries");

    static List<Language> selected() {
        return Stream.of(System.getProperty("languages", "java,python,javascript")
                        .toUpperCase(Locale.ROOT)
                        .split(",", -1))
                .map(Language::valueOf)
                .toList();
    }

    ProcessBuilder driver() {
        return driver(Installation.CURRENT);
    }

    ProcessBuilder driver(final Installation installation) {
        return program(installation, this == JAVA ? JavaDriver.class.getName() : "driver");
    }

    /** The name is that of a class, or of a file without its extension. */
    ProcessBuilder program(final Installation installation, final String name) {
        return switch (this) {
            case JAVA ->
                new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        Version.QUICK_COMPILER,
                        "-XX:+UseSerialGC",
                        "-cp",
                        installation.classPath(),
                        name);
            case PYTHON -> installed(installation, "python/bin/python", name + ".py");
            case JAVASCRIPT -> node(installation, name + ".mjs");
        };
    }

    ProcessBuilder installed(final String tool, final String file) {
        return installed(Installation.CURRENT, tool, file);
    }

    ProcessBuilder installed(final Installation installation, final String tool, final String file) {
        assumeTrue(Files.exists(TOOLS.resolve(tool)), tool + " is missing; run .ci/install");
        final Path program = installation.directory(this).resolve(file);
        return new ProcessBuilder(TOOLS.resolve(tool).toString(), program.toString());
    }

    static ProcessBuilder node(final String file) {
        return node(Installation.CURRENT, file);
    }

    static ProcessBuilder node(final Installation installation, final String file) {
        assumeTrue(Files.exists(TOOLS.resolve("node")), "node-redis is missing; run .ci/install");
        return new ProcessBuilder(
                "node", installation.directory(JAVASCRIPT).resolve(file).toString());
    }
}
