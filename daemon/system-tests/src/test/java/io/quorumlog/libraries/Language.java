package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.process.Version;
import io.quorumlog.processes.FileTree;
import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** A job library. Its package is built and installed outside the checkout on first use. */
enum Language {
    JAVA,
    PYTHON,
    JAVASCRIPT;

    private static final Path ROOT = Version.ROOT.toAbsolutePath().normalize();
    private static final Path TOOLS = ROOT.resolve("target/libraries");
    private static final Map<Language, Path> INSTALLED = new ConcurrentHashMap<>();

    static List<Language> selected() {
        return Stream.of(System.getProperty("languages", "java,python,javascript")
                        .toUpperCase(Locale.ROOT)
                        .split(",", -1))
                .map(Language::valueOf)
                .toList();
    }

    ProcessBuilder driver() {
        return switch (this) {
            case JAVA ->
                new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        Version.QUICK_COMPILER,
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        JavaDriver.class.getName());
            case PYTHON -> installed("python/bin/python", "driver.py");
            case JAVASCRIPT -> installed("nodejs/bin/node", "driver.mjs");
        };
    }

    ProcessBuilder installed(final String tool, final String driver) {
        assumeTrue(Files.exists(TOOLS.resolve(tool)), tool + " is missing; run .ci/install");
        return new ProcessBuilder(
                TOOLS.resolve(tool).toString(),
                INSTALLED
                        .computeIfAbsent(this, Language::install)
                        .resolve(driver)
                        .toString());
    }

    private Path install() {
        try {
            final Path directory = Files.createTempDirectory("quorumlog-library");
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(() -> assertDoesNotThrow(() -> FileTree.delete(directory))));
            final Path output = directory.resolve("output");
            final ProcessBuilder builder = new ProcessBuilder(
                            "sh",
                            ROOT + "/daemon/system-tests/src/test/resources/libraries/install.sh",
                            ROOT.toString(),
                            name())
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile());
            try (NodeProcess process = NodeProcess.start(output, builder)) {
                assertEquals(0, process.awaitExit(), process::output);
            }
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
