package io.quorumlog.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.quorumlog.log.PathListing;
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
            assertEquals(List.of(), await(log.opened.disk().findRemnants()));

            final List<Path> remnants = List.of(
                    Files.createDirectory(directory.resolve("damaged-1")),
                    Files.createDirectory(directory.resolve("damaged-2.partial")),
                    Files.createFile(directory.resolve("hs_err_pid7.log")),
                    Files.createFile(directory.resolve("java_pid7.hprof")));

            assertEquals(
                    remnants.stream().map(Path::toString).toList(),
                    await(log.opened.disk().findRemnants()));
        }
    }

    private static List<String> await(final PathListing listing) throws InterruptedException {
        PathListing.Result result = listing.poll();
        while (result == null) {
            Thread.sleep(1);
            result = listing.poll();
        }
        assertNull(result.failure());
        return result.paths();
    }
}
