package io.quorumlog.bench.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProcessGuardTest {
    @Test
    void itDeletesAllOfItsDirectoriesAndNoOther(@TempDir final Path parent) throws IOException {
        final ProcessGuard guard = new ProcessGuard(parent.resolve("data"), parent.resolve("shared memory"));
        for (final String name : new String[] {"data", "shared memory", "shared"}) {
            Files.createDirectories(parent.resolve(name).resolve("node-1"));
        }

        guard.close();

        assertArrayEquals(new String[] {"shared"}, parent.toFile().list());
    }
}
