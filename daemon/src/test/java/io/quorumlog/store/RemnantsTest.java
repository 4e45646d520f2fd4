package io.quorumlog.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class RemnantsTest {
    @Test
    void runningLogListsWhatMayHoldMessagesBesideIt(@TempDir final Path directory) throws Exception {
        try (TrimmedLog log = new TrimmedLog(directory)) {
            assertEquals(List.of(), log.opened.disk().findRemnants().get());

            final List<Path> remnants = List.of(
                    Files.createDirectory(directory.resolve("damaged-1")),
                    Files.createDirectory(directory.resolve("damaged-2.partial")),
                    Files.createFile(directory.resolve("hs_err_pid7.log")),
                    Files.createFile(directory.resolve("java_pid7.hprof")));

            assertEquals(
                    remnants.stream().map(Path::toString).toList(),
                    log.opened.disk().findRemnants().get());
        }
    }
}
