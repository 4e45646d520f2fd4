package io.quorumlog.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemoryLimitTest {
    @ParameterizedTest
    @CsvSource({
        "0::/, 900",
        "0::/slice/service, 500",
        "0::/slice/small, 100",
        "0::/of/the/host, 900",
        "0::/../outside, 9223372036854775807",
        "4:memory:/slice/small, 9223372036854775807"
    })
    void lowestLimitOfTheCgroupAndItsAncestorsCounts(final String line, final long expected, @TempDir final Path root)
            throws IOException {
        final Path mount = root.resolve("cgroup");
        for (final String limit : new String[] {".=900", "slice=500", "slice/service=max", "slice/small=100"}) {
            final String[] parts = limit.split("=", -1);
            Files.writeString(Files.createDirectories(mount.resolve(parts[0])).resolve("memory.max"), parts[1] + "\n");
        }
        assertEquals(
                expected,
                MemoryLimit.ofCgroup(Files.writeString(root.resolve("self"), "1:cpu:/\n" + line + "\n"), mount));
    }
}
