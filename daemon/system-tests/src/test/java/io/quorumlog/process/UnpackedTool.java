package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/** A program from the path, or from where {@code .ci/run} unpacks its package. */
enum UnpackedTool {
    HAPROXY,
    PROMETHEUS,
    PROMTOOL;

    private static final Path UNPACKED = Version.ROOT.resolve("target/libraries/unpacked/usr");

    /** Its file. Where it is missing, a person's test is skipped; the build's own may not be. */
    String path() {
        final String name = name().toLowerCase(Locale.ROOT);
        return Stream.concat(
                        Arrays.stream(System.getenv("PATH").split(":")).map(Path::of),
                        Stream.of(UNPACKED.resolve("bin"), UNPACKED.resolve("sbin")))
                .map(directory -> directory.resolve(name).toAbsolutePath().normalize())
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> {
                    final String problem = name + " is not installed";
                    assertNotEquals("true", System.getenv("CI"), problem);
                    return new TestAbortedException(problem);
                })
                .toString();
    }
}
