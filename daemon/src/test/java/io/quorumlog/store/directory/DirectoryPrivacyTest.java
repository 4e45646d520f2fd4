package io.quorumlog.store.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.store.FileCycle;
import io.quorumlog.store.TrimmedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Other users can't read a node's data, and the group keeps the access that it was given. */
@NullMarked
class DirectoryPrivacyTest {
    private static void chmod(final Path path, final String mode) throws IOException {
        Files.setAttribute(path, "unix:mode", Integer.parseInt(mode, 8));
    }

    private static String mode(final Path path) throws IOException {
        return Integer.toOctalString((Integer) Files.getAttribute(path, "unix:mode") & 0xfff);
    }

    private static void assertNewLogFilesArePrivate(final Path directory) throws IOException {
        try (TrimmedLog log = new TrimmedLog(directory)) {
            log.fillTo(2);
        }
        for (int file = 1; file <= 2; file++) {
            final String mode = mode(directory.resolve(FileCycle.fileName(file)));
            assertEquals('0', mode.charAt(2), mode);
        }
    }

    @ParameterizedTest
    @CsvSource({"755, 750", "2775, 2770", "711, 710", "700, 700", "1777, 1777"})
    void existingDirectoryIsClosedUnlessItIsSticky(
            final String before, final String after, @TempDir final Path directory) throws IOException {
        chmod(directory, before);

        assertNewLogFilesArePrivate(directory);
        assertEquals(after, mode(directory));
    }

    @Test
    void directoryThatOtherProgramsUseStaysOpen(@TempDir final Path directory) throws IOException {
        chmod(directory, "755");
        final Path foreign = Files.createDirectory(directory.resolve("www"));
        chmod(foreign, "755");

        assertNewLogFilesArePrivate(directory);
        assertEquals("755", mode(directory));
        assertEquals("755", mode(foreign));
    }

    @Test
    void filesOfAnEarlierReleaseAreClosed(@TempDir final Path directory) throws IOException {
        new TrimmedLog(directory).close();
        final Path log = directory.resolve(FileCycle.fileName(1));
        final Path damaged = Files.createDirectory(directory.resolve("damaged-1"));
        chmod(log, "644");
        chmod(damaged, "755");
        chmod(directory, "755");

        new TrimmedLog(directory).close();

        assertEquals("640", mode(log));
        assertEquals("750", mode(damaged));
        assertEquals("750", mode(directory));
    }

    @Test
    void restoreClosesItsDirectory(@TempDir final Path directory) throws IOException {
        chmod(directory, "755");

        RestoreMarker.begin(directory);

        assertEquals("750", mode(directory));
    }
}
